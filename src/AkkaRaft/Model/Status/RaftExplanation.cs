using System.ComponentModel;

namespace AkkaRaft;

/// <summary>What one node knows of why there is no leader, or why nothing is committed.</summary>
/// <remarks><see cref="RaftDiagnosis"/> combines all nodes.</remarks>
/// <param name="Status">The node's status.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftExplanation(RaftStatus Status) : IPortableData
{
    /// <summary>The voters, ordered; in a joint configuration the new ones. Empty unless the node takes part.</summary>
    public IReadOnlyList<NodeId> Voters { get; init; } = [];

    /// <summary>The old voters of a joint configuration, ordered; their majority is needed too (Raft 6).</summary>
    public IReadOnlyList<NodeId> Outgoing { get; init; } = [];

    internal Quorum Quorum => QuorumOf(Voters, Outgoing);

    internal static Quorum QuorumOf(IReadOnlyList<NodeId> voters, IReadOnlyList<NodeId> outgoing) =>
        new(outgoing.Count == 0
            ? [new MajorityQuorum([.. voters])]
            : [new MajorityQuorum([.. voters]), new MajorityQuorum([.. outgoing])]);

    /// <summary>Why the node does not start an election now.</summary>
    internal RaftElectionObstacle Obstacle { get; init; } = RaftElectionObstacle.TakesNoPart;

    /// <summary>Its last campaign since it joined, won or not, or null.</summary>
    internal RaftCampaign? LastCampaign { get; init; }

    /// <summary>The voters' logs, from a leader; else null.</summary>
    internal RaftCommitEvidence? Commit { get; init; }

    /// <summary>The node's setting. Shorter waits are normal.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; }

    /// <summary>The node's setting; also how long a leader leads without a majority.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; }

    /// <summary>Why the node has stopped, or null. At most 2,000 characters.</summary>
    public string? WhyStopped { get; init; }

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>A node's requests for votes, and the replies (Raft 5.2; pre-votes: thesis 9.6).</summary>
/// <param name="IsRehearsal">Whether it was a pre-vote.</param>
/// <param name="Term">The term in which it would lead.</param>
/// <param name="BeganAgo">The time since the requests.</param>
/// <param name="Answers">One per other voter, ordered.</param>
internal sealed record RaftCampaign(bool IsRehearsal, Term Term, TimeSpan BeganAgo,
    IReadOnlyList<RaftVoterAnswer> Answers) : IPortableData
{
    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>A voter's reply to a candidate.</summary>
/// <param name="Voter">The voter.</param>
/// <param name="Answer">Its answer.</param>
/// <param name="Term">The voter's term; zero without a reply.</param>
/// <param name="Ago">The time since the reply, or null.</param>
internal sealed record RaftVoterAnswer(NodeId Voter, RaftVoteAnswer Answer, Term Term, TimeSpan? Ago);

/// <summary>A voter's answer.</summary>
internal enum RaftVoteAnswer
{
    /// <summary>No reply yet.</summary>
    NoAnswer,

    /// <summary>Yes.</summary>
    Granted,

    /// <summary>No: the voter is in a later term (Raft 5.1).</summary>
    StaleTerm,

    /// <summary>No: it has voted for another candidate in this term (Raft 5.2).</summary>
    AlreadyVoted,

    /// <summary>No: its log is ahead (Raft 5.4.1).</summary>
    LogBehind,

    /// <summary>No: it hears a leader (thesis 4.2.3).</summary>
    LeaderAlive,

    /// <summary>No: the voter may have lost its log, or the candidate's storage id has changed.</summary>
    NotAdmitted,
}

/// <summary>A leader's knowledge of its uncommitted entries (Raft 5.3, 5.4.2).</summary>
/// <param name="NoOp">The first entry of its term; nothing is committed before it.</param>
/// <param name="Stored">The durable part of each voter's log, with the leader's own, ordered by voter.</param>
/// <param name="OnMajority">The last entry that a majority stores; zero if there is none or it is compacted.</param>
/// <param name="MajorityHeardAgo">The time since the leader heard a majority, itself included.</param>
internal sealed record RaftCommitEvidence(LogIndex NoOp, IReadOnlyList<RaftVoterLog> Stored, EntryId OnMajority,
    TimeSpan MajorityHeardAgo) : IPortableData
{
    /// <summary>The first uncommitted entry, or null.</summary>
    public EntryId? FirstUncommitted { get; init; }

    /// <summary>The longest time that <see cref="FirstUncommitted"/> can have waited, or null.</summary>
    /// <remarks>By the leader's monotonic clock; never more than <see cref="CommitRoseAgo"/>.</remarks>
    public TimeSpan? WaitingFor { get; init; }

    /// <summary>The time since the commit index rose; null if it has not since the node joined.</summary>
    public TimeSpan? CommitRoseAgo { get; init; }

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}

/// <summary>The durable part of a voter's log, as the leader knows it.</summary>
/// <param name="Voter">The voter.</param>
/// <param name="Index">Its last entry.</param>
internal sealed record RaftVoterLog(NodeId Voter, LogIndex Index);
