namespace AkkaRaft.Node;

/// <summary>What keeps a running node from serving. <c>MachineHealth</c> computes it in each turn.</summary>
/// <remarks>
/// Several can hold at once, and none may hide another: a suspect node in standby must still leave no trace of its
/// build. Where a caller is told one reason, the suspect state comes first.
/// </remarks>
/// <param name="IsSuspect">Its state may lack acknowledged writes, so nothing may be derived from it.</param>
/// <param name="WhyStandby">Why its build runs no handler; null if it does.</param>
/// <param name="IsStalled">Its state machine is stuck, or is likely to get stuck.</param>
/// <param name="IsDisplaced">Another process may have taken over its journal, so its answers may be stale.</param>
internal readonly record struct NodeCondition(bool IsSuspect, string? WhyStandby, bool IsStalled, bool IsDisplaced)
{
    public bool IsStandby => WhyStandby is not null;

    public bool IsServing => !IsSuspect && !IsStandby && !IsStalled && !IsDisplaced;
}
