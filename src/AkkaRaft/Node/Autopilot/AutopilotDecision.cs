namespace AkkaRaft.Node;

/// <summary>The next change and its reason. Without a step, the reason says what the policy waits for.</summary>
internal sealed record AutopilotDecision(AutopilotStep? Step, string Reason);

/// <summary>One membership change, with its description.</summary>
internal sealed record AutopilotStep(AutopilotStepKind Kind, string What, RaftMembershipChange Change);

/// <summary>Has the same names as the public <c>RaftAutopilotActionKind</c>.</summary>
internal enum AutopilotStepKind
{
    Move,
    Replace,
    Promote,
    Add,
    Remove,
}
