namespace AkkaRaft;

/// <summary>
/// Whether a replica's state machine can serve. A node whose machine is not healthy still votes and stores entries,
/// and leads only if no other node can.
/// </summary>
public enum RaftMachineCondition
{
    /// <summary>Nothing is known to be wrong.</summary>
    Healthy,

    /// <summary>The application's code has not returned for <c>akka.raft.stall-timeout</c>.</summary>
    Stalled,

    /// <summary>A command threw here that may have succeeded on other replicas. The node replays its log.</summary>
    InDoubt,

    /// <summary>A comparison of the replicas' states has found this one in the minority.</summary>
    Diverged,
}
