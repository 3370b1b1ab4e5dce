namespace AkkaRaft;

/// <summary>The role of a Raft node (Raft 5.1): the states of its FSM.</summary>
public enum RaftRole
{
    /// <summary>Reads its journals, or waits until a failed one opens; takes no part in the protocol.</summary>
    Recovering,

    /// <summary>Follows a leader, or waits for one (Raft 5.2).</summary>
    Follower,

    /// <summary>Asks whether it could win an election, without disturbing other nodes (thesis 9.6).</summary>
    PreCandidate,

    /// <summary>Has started an election in a new term (Raft 5.2).</summary>
    Candidate,

    /// <summary>Takes proposals and replicates them (Raft 5.3).</summary>
    Leader,

    /// <summary>Finishes its journal writes before it stops; takes no part in the protocol.</summary>
    Stopping,

    /// <summary>Gets a leader's snapshot, or restores its state machine from one (Raft 7); does not campaign.</summary>
    InstallingSnapshot,
}
