using System.ComponentModel;
using System.Runtime.Serialization;

namespace AkkaRaft;

/// <summary>When a membership change goes through a joint configuration (Raft 6).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RaftJointUse
{
    /// <summary>When more than one voter changes.</summary>
    WhenNeeded,

    /// <summary>Always.</summary>
    Always,

    /// <summary>Always. The group stays joint until another change asks for the same members.</summary>
    AlwaysAndStay,
}

/// <summary>A member of the desired configuration.</summary>
/// <param name="Member">Its id and canonical address.</param>
/// <param name="Role">A voter or a learner.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftWantedMember(RaftMember Member, RaftMemberRole Role)
{
    /// <summary>Whether the leader makes a learner a voter when it has caught up (thesis 4.2.1).</summary>
    public bool PromoteWhenCaughtUp { get; init; }
}

/// <summary>The desired membership of a group.</summary>
/// <param name="Members">1 to 64, each id and address once, and at least one voter.</param>
/// <param name="ExpectedIndex">
/// The <see cref="RaftConfiguration.Index"/> of the configuration to change. If another one is in force, nothing
/// changes, so two operators cannot undo each other's changes.
/// </param>
public sealed record RaftMembershipChange(IReadOnlyList<RaftWantedMember> Members, LogIndex ExpectedIndex)
    : IPortableData
{
    /// <summary>Default <see cref="RaftJointUse.WhenNeeded"/>.</summary>
    public RaftJointUse Joint { get; init; }

    /// <summary>
    /// Makes the change even if most voters are unreachable or lack the log, or no leader has heard a new voter. Start
    /// those nodes first: until they have the log, nothing is committed, and if the leader fails, no other can be
    /// elected.
    /// </summary>
    public bool Force { get; init; }

    /// <summary>For a line of a log.</summary>
    public override string ToString() => LogText.Of(this);

    internal IReadOnlyList<Member> Voters => [.. OfRole(RaftMemberRole.Voter)];

    internal IReadOnlyList<Member> Learners => [.. OfRole(RaftMemberRole.Learner)];

    /// <exception cref="ArgumentException">No group can have these members.</exception>
    internal void Check()
    {
        foreach (var wanted in Members)
        {
            ArgumentNullException.ThrowIfNull(wanted.Member);
            _ = NodeId.Parse(wanted.Member.Id.Value);
            if (!RaftMember.IsAddress(wanted.Member.Address))
                throw Wrong($"\"{wanted.Member.Address}\" is not an address of a member; an address is host:port");
            if (wanted.Role is not (RaftMemberRole.Voter or RaftMemberRole.Learner))
                throw Wrong($"node {wanted.Member.Id} can be wanted as a voter or as a learner");
        }

        if (Members.All(wanted => wanted.Role != RaftMemberRole.Voter))
            throw Wrong("without voters nothing would ever be committed again");
        if (Members.Count > Configuration.MaxMembers)
            throw Wrong($"{Members.Count} members are more than the {Configuration.MaxMembers} that a group can have");
        if (Members.GroupBy(wanted => wanted.Member.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw Wrong($"node {twice.Key} is named twice");
        if (Members.GroupBy(wanted => wanted.Member.Address, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1) is { } shared)
            throw Wrong($"nodes {string.Join(" and ", shared.Select(wanted => wanted.Member.Id))} cannot both be at "
                + $"{shared.Key}");
    }

    IEnumerable<Member> OfRole(RaftMemberRole role) => Members.Where(wanted => wanted.Role == role)
        .Select(wanted => new Member(wanted.Member.Id, wanted.Member.Address)
            { PromoteWhenCaughtUp = role == RaftMemberRole.Learner && wanted.PromoteWhenCaughtUp });

    static ArgumentException Wrong(string why) => new($"The members cannot be changed so: {why}. Nothing was changed.");
}

/// <summary>Why the members were not changed.</summary>
public enum MembershipChangeFailure
{
    /// <summary>Another change, or a leadership transfer, was in progress until the timeout.</summary>
    Busy,

    /// <summary>Another configuration is in force than was expected.</summary>
    ConfigurationChanged,

    /// <summary>The leader refused, most often because a majority would be unreachable.</summary>
    Refused,
}

/// <summary>The members of a group were not changed.</summary>
[Serializable]
public sealed class MembershipChangeException : RaftException
{
    /// <summary>Makes the exception.</summary>
    public MembershipChangeException(string message, MembershipChangeFailure failure)
        : base(RaftOutcome.NotApplied, message) => Failure = failure;

    MembershipChangeException(SerializationInfo info, StreamingContext context) : base(info, context) =>
        Failure = info.Read<MembershipChangeFailure>(nameof(Failure));

    /// <summary>Why.</summary>
    public MembershipChangeFailure Failure { get; }
}

/// <summary>How far a node is on its way to be a voter.</summary>
/// <param name="Node">The node.</param>
/// <param name="Role">The node's role; null if it is not a member.</param>
/// <param name="Lag">How many of the leader's entries it is not known to store.</param>
/// <param name="Transfer">The snapshot that the leader sends it, if any.</param>
public sealed record RaftMemberProgress(NodeId Node, RaftMemberRole? Role, long Lag, RaftSnapshotTransfer? Transfer)
{
    /// <summary>Why the node makes no progress, and what to do; null if the leader knows of no trouble.</summary>
    public string? Trouble { get; init; }
}
