using System.ComponentModel;

namespace AkkaRaft;

/// <summary>The role of a member.</summary>
public enum RaftMemberRole
{
    /// <summary>Votes (Raft 5.2).</summary>
    Voter,

    /// <summary>Gets the log but does not vote (thesis 4.2.1).</summary>
    Learner,

    /// <summary>Votes until the joint configuration ends, and then leaves the group (Raft 6).</summary>
    Leaving,
}

/// <summary>A member of a group.</summary>
/// <param name="Id">The node's id, which never changes.</param>
/// <param name="Address">Its <c>host:port</c>.</param>
/// <param name="Role">Its role; in a joint configuration, the role after the change.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftConfigurationMember(NodeId Id, string Address, RaftMemberRole Role)
{
    /// <summary>The id of its disk; null until a leader has met it. A node with another one is refused.</summary>
    public StorageId? Storage { get; init; }

    /// <summary>Whether a learner becomes a voter when it has caught up.</summary>
    public bool PromoteWhenCaughtUp { get; init; }

    /// <summary>Whether it votes in the old half of a joint configuration.</summary>
    public bool VotedBefore { get; init; }
}

/// <summary>The members of a group (Raft 6, thesis 4), as in a node's log.</summary>
/// <param name="Index">The index of its entry; 0 for the first one. A change names it, so that no other change is
/// undone.</param>
/// <param name="IsCommitted">Whether its entry is committed. It is in force as soon as it is in the log.</param>
/// <param name="Members">Ordered by id.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftConfiguration(LogIndex Index, bool IsCommitted, IReadOnlyList<RaftConfigurationMember> Members)
    : IPortableData
{
    /// <summary>The recovery epoch: 0 until <see cref="RaftOfflineNode.Recover"/> or a restored backup.</summary>
    /// <remarks>This is a fencing epoch: nodes with another one have another history, and are refused.</remarks>
    public ulong RecoveryMark { get; init; }

    /// <summary>Whether decisions need a majority of the old and one of the new voters.</summary>
    public bool IsJoint => Members.Any(member => member.VotedBefore);

    /// <summary>The voters; in a joint configuration, the new ones.</summary>
    public IEnumerable<RaftConfigurationMember> Voters => Members.Where(member => member.Role == RaftMemberRole.Voter);

    /// <summary>The members that only learn.</summary>
    public IEnumerable<RaftConfigurationMember> Learners =>
        Members.Where(member => member.Role == RaftMemberRole.Learner);

    /// <summary>The member with this id, or null.</summary>
    public RaftConfigurationMember? Find(NodeId node) => Members.FirstOrDefault(member => member.Id == node);

    /// <summary>Compares the members too.</summary>
    public bool Equals(RaftConfiguration? other) =>
        other is not null && Index == other.Index && IsCommitted == other.IsCommitted
        && RecoveryMark == other.RecoveryMark && Members.SequenceEqual(other.Members);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Index, IsCommitted, Members.Count);

    /// <summary>As in <c>voters 1=a:1, 2=b:1; learner 3=c:1</c>.</summary>
    public override string ToString()
    {
        var text = string.Join("; ", Members.GroupBy(member => member.Role).OrderBy(role => role.Key).Select(role =>
            role.Key.ToString().ToLowerInvariant()
            + (role.Key != RaftMemberRole.Leaving && role.Count() > 1 ? "s " : " ")
            + string.Join(", ", role.Select(member => $"{member.Id}={member.Address}"))));
        return text.Length == 0 ? "no members"
            : IsJoint
            ? $"{text} (joint with voters "
            + $"{string.Join(", ", Members.Where(member => member.VotedBefore).Select(member => member.Id))})"
            : text;
    }

    internal static RaftConfiguration Of(LogIndex index, Consensus.Configuration configuration, LogIndex commitIndex) =>
        new(index, index <= commitIndex,
    [
        .. configuration.Members.Select(member => new RaftConfigurationMember(member.Id, member.Address,
            configuration.VotesAfter(member.Id) ? RaftMemberRole.Voter
                : configuration.Leaving.Contains(member) ? RaftMemberRole.Leaving : RaftMemberRole.Learner)
        {
            Storage = member.Storage,
            PromoteWhenCaughtUp = member.PromoteWhenCaughtUp,
            VotedBefore = configuration.Outgoing.Contains(member.Id),
        }),
    ])
    {
        RecoveryMark =
            Consensus.Configuration.IsRecovery(configuration.RecoveryEpoch) ? configuration.RecoveryEpoch : 0,
    };
}
