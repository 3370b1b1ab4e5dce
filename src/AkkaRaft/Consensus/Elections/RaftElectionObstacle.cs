namespace AkkaRaft;

/// <summary>Why a node does not start an election.</summary>
internal enum RaftElectionObstacle
{
    /// <summary>No obstacle: it asks for votes, or will with its next tick.</summary>
    None,

    /// <summary>It leads.</summary>
    Leads,

    /// <summary>It has a live leader (Raft 5.2).</summary>
    LeaderAlive,

    /// <summary>
    /// Its election timer has been running since it heard a leader, voted or started an election (Raft 5.2).
    /// </summary>
    TimerRunning,

    /// <summary>It is a voter in neither the current configuration nor the last committed one (Raft 6).</summary>
    NotAVoter,

    /// <summary>It receives or restores a snapshot (Raft 7).</summary>
    InstallingSnapshot,

    /// <summary>Its log is not durable yet; a candidate's must be.</summary>
    LogBeingWritten,

    /// <summary>Its own vote is not durable yet (Raft 5.2).</summary>
    VoteBeingWritten,

    /// <summary>It reads its journals, stops, or has stopped.</summary>
    TakesNoPart,

    /// <summary>It may have acknowledged entries that it has lost (<see cref="RaftStatus.Repair"/>).</summary>
    Repairing,

    /// <summary>Its log is empty, and its cluster exists already (<see cref="RaftStatus.Bootstrap"/>).</summary>
    ClusterExists,
}
