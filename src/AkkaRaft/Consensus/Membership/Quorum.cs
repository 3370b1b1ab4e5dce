namespace AkkaRaft.Consensus;

internal enum VoteOutcome
{
    Pending,

    Won,

    Lost,
}

/// <summary>A majority of the voters; in a joint configuration one of each of its two sets (Raft 6; B67).</summary>
internal sealed class Quorum
{
    public Quorum(ImmutableArray<MajorityQuorum> majorities)
    {
        Invariant.Holds(majorities.Length > 0);
        Majorities = majorities;
        Voters = majorities.Length == 1
            ? majorities[0].Voters
            : [.. majorities.SelectMany(majority => majority.Voters).Distinct().Order()];
    }

    /// <summary>The voter sets: one, or in a joint configuration the new and then the old one.</summary>
    public ImmutableArray<MajorityQuorum> Majorities { get; }

    public ImmutableArray<NodeId> Voters { get; }

    public bool Contains(NodeId node) => Voters.Contains(node);

    public bool Holds(Func<NodeId, bool> agrees) => Lacking(agrees) is null;

    /// <summary>The first set in which no majority agrees; null if there is none.</summary>
    public MajorityQuorum? Lacking(Func<NodeId, bool> agrees)
    {
        foreach (var majority in Majorities)
        {
            if (majority.Voters.Count(agrees) < majority.Size) return majority;
        }

        return null;
    }

    /// <summary>The outcome of an election so far. Only votes of voters count.</summary>
    public VoteOutcome Count(IReadOnlySet<NodeId> granted, IReadOnlySet<NodeId> refused)
    {
        var outcome = VoteOutcome.Won;
        foreach (var majority in Majorities)
        {
            var one = majority.Count(granted, refused);
            if (one == VoteOutcome.Lost) return VoteOutcome.Lost;
            if (one == VoteOutcome.Pending) outcome = VoteOutcome.Pending;
        }

        return outcome;
    }

    /// <summary>The highest value that a majority of each set has reached.</summary>
    public T ReachedByMajority<T>(Func<NodeId, T> valueOf, T none) where T : IComparable<T>
    {
        var reached = Majorities[0].ReachedByMajority(valueOf, none);
        for (var i = 1; i < Majorities.Length; i++)
        {
            var other = Majorities[i].ReachedByMajority(valueOf, none);
            if (other.CompareTo(reached) < 0) reached = other;
        }

        return reached;
    }
}
