namespace AkkaRaft.Node;

/// <summary>Without a step, the reason says what the policy waits for.</summary>
internal sealed record AutopilotDecision(AutopilotStep? Step, string Reason);

/// <summary>One membership change, also in words.</summary>
internal sealed record AutopilotStep(AutopilotStepKind Kind, string What, RaftMembershipChange Change);

/// <summary>As the public <c>RaftAutopilotActionKind</c>.</summary>
internal enum AutopilotStepKind
{
    Move,
    Replace,
    Promote,
    Add,
    Remove,
}
