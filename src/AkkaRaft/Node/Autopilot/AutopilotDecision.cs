namespace AkkaRaft.Node;

/// <summary>The next automatic membership change and its reason; without a step, what it waits for.</summary>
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
