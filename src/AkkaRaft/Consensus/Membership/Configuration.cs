using System.IO.Hashing;

namespace AkkaRaft.Consensus;

/// <summary>
/// Voters and learners (Raft 6, thesis 4). A joint configuration, between two others, needs a majority of the voters
/// before and one of the voters after.
/// </summary>
internal sealed class Configuration : IEquatable<Configuration>
{
    /// <summary>A configuration must always fit into one message.</summary>
    public const int MaxMembers = 64;

    /// <summary>This many removals are remembered, in 8 bytes each.</summary>
    public const int MaxRemoved = 1024;

    const int BootstrapBits = 40;
    const ulong BootstrapPrefix = 0xB00757;

    public static readonly Configuration Empty = new([]);

    /// <summary>
    /// A joint configuration has the <paramref name="voters"/> and <paramref name="learners"/> after it, the
    /// <paramref name="outgoing"/> voters before it, which vote until it is left, and the <paramref name="leaving"/>
    /// members. All are sorted, so that equal configurations are equal bytes.
    /// </summary>
    public Configuration(
        IEnumerable<Member> voters, IEnumerable<Member>? learners = null, IEnumerable<Member>? leaving = null,
        IEnumerable<NodeId>? outgoing = null)
    {
        Voters = Sorted(voters);
        Learners = Sorted(learners ?? []);
        Leaving = Sorted(leaving ?? []);
        Outgoing = [.. (outgoing ?? []).Order()];
        Members = Sorted([.. Voters, .. Learners, .. Leaving]);
        for (var i = 1; i < Members.Length; i++)
        {
            if (Members[i].Id == Members[i - 1].Id)
                throw new ArgumentException($"Node \"{Members[i].Id}\" is in the configuration twice. Each member has "
                    + "an id of its own.", nameof(voters));
        }

        if (Outgoing.Distinct().Count() != Outgoing.Length || Outgoing.Any(id => Find(id) is null)
            || Leaving.Any(member => !Outgoing.Contains(member.Id)))
            throw new ArgumentException(
                "Each leaving member voted before, and each earlier voter is still a member of a joint configuration.",
                nameof(outgoing));
        var incoming = new MajorityQuorum([.. Voters.Select(voter => voter.Id)]);
        Quorum = new Quorum(IsJoint ? [incoming, new MajorityQuorum(Outgoing)] : [incoming]);
    }

    public ImmutableArray<Member> Voters { get; }

    public ImmutableArray<Member> Learners { get; }

    public ImmutableArray<Member> Leaving { get; }

    public ImmutableArray<NodeId> Outgoing { get; }

    public ImmutableArray<Member> Members { get; }

    public bool IsJoint => !Outgoing.IsEmpty;

    /// <summary>Whether this joint configuration is left only on request.</summary>
    public bool StaysJoint { get; init; }

    /// <summary>
    /// The fencing epoch: 0 after a bootstrap from fixed members, and a new number after a forced recovery, a restore
    /// from a backup or a bootstrap by auto-join. Later configurations keep it, and nodes with another epoch are
    /// ignored.
    /// </summary>
    public ulong RecoveryEpoch { get; init; }

    /// <summary>
    /// From log format 5 on: hashes of the storage ids (disk identities) of former members, oldest first. Auto-join
    /// does not add them again. They affect neither quorums nor equality.
    /// </summary>
    public ImmutableArray<ulong> Removed { get; init; } = [];

    public Quorum Quorum { get; }

    public int Size => Members.Sum(member => member.Size) + Outgoing.Sum(id => id.Value.Length + 2) + 13
        + (Removed.IsEmpty ? 0 : 3 + (Removed.Length * sizeof(ulong)));

    public static ulong BootstrapEpoch(ulong random) =>
        (BootstrapPrefix << BootstrapBits) | (random >> (64 - BootstrapBits));

    /// <summary>Whether the epoch comes from a forced recovery or a restore, and not from a bootstrap.</summary>
    public static bool IsRecovery(ulong epoch) => epoch != 0 && epoch >> BootstrapBits != BootstrapPrefix;

    public bool IsVoter(NodeId node) => Quorum.Contains(node);

    public Member? Find(NodeId node)
    {
        // Called several times a step: a lambda would allocate each time.
        foreach (var member in Members)
        {
            if (member.Id == node) return member;
        }

        return null;
    }

    /// <summary>The joint configuration before <paramref name="target"/>. Old voters vote until it is left.</summary>
    public Configuration Enter(Configuration target, bool stay = false)
    {
        Invariant.Holds(!IsJoint && !target.IsJoint);
        return new Configuration(target.Voters, target.Learners, Voters.Where(voter => target.Find(voter.Id) is null),
            Voters.Select(voter => voter.Id))
        {
            StaysJoint = stay, RecoveryEpoch = RecoveryEpoch,
        };
    }

    public Configuration Leave()
    {
        Invariant.Holds(IsJoint);
        return new Configuration(Voters, Learners) { RecoveryEpoch = RecoveryEpoch };
    }

    public Configuration With(Func<Member, Member> changed) =>
        new(Voters.Select(changed), Learners.Select(changed), Leaving.Select(changed), Outgoing)
            { StaysJoint = StaysJoint, RecoveryEpoch = RecoveryEpoch, Removed = Removed };

    public bool Names(NodeId node, StorageId? storage) => storage is not null && Find(node)?.Storage == storage;

    public bool HasRemoved(StorageId storage) => Removed.Contains(HashOf(storage));

    /// <summary>A copy that remembers the removals up to <paramref name="before"/>, and those since.</summary>
    public Configuration After(Configuration before) => new(Voters, Learners, Leaving, Outgoing)
    {
        StaysJoint = StaysJoint,
        RecoveryEpoch = RecoveryEpoch,
        Removed = [.. before.Removed.Concat(before.Hashes).Except(Hashes).TakeLast(MaxRemoved)],
    };

    public int VotersUnlike(Configuration other) =>
        Voters.Count(voter => !other.VotesAfter(voter.Id)) + other.Voters.Count(voter => !VotesAfter(voter.Id));

    /// <summary>Whether the node votes once a joint configuration is left.</summary>
    public bool VotesAfter(NodeId node) => Voters.Any(voter => voter.Id == node);

    public bool Equals(Configuration? other) =>
        other is not null && Voters.SequenceEqual(other.Voters) && Learners.SequenceEqual(other.Learners)
        && Leaving.SequenceEqual(other.Leaving) && Outgoing.SequenceEqual(other.Outgoing)
        && StaysJoint == other.StaysJoint && RecoveryEpoch == other.RecoveryEpoch;

    public override bool Equals(object? obj) => Equals(obj as Configuration);

    public override int GetHashCode() =>
        Members.Aggregate(HashCode.Combine(Voters.Length, Outgoing.Length),
            (hash, member) => HashCode.Combine(hash, member));

    /// <summary>A checksum that distinguishes initial configurations; never 0.</summary>
    public uint Fingerprint => Math.Max(1, Crc32.HashToUInt32(Encoding.UTF8.GetBytes(ToString())));

    public override string ToString() =>
        string.Join(",", Voters) + (Learners.IsEmpty ? "" : $" learners {string.Join(",", Learners)}")
        + (IsJoint ? $" joint with voters {string.Join(",", Outgoing.Select(Find))}" : "")
        + (RecoveryEpoch == 0 ? "" : $" recovery {RecoveryEpoch:x16}");

    IEnumerable<ulong> Hashes => Members.Select(member => member.Storage).OfType<StorageId>().Select(HashOf);

    static ulong HashOf(StorageId storage) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(storage.Value));

    static ImmutableArray<Member> Sorted(IEnumerable<Member> members) => [.. members.OrderBy(member => member.Id)];
}
