namespace AkkaRaft.Consensus;

/// <summary>The one place that counts majorities (Raft 5.2, 5.3; B46): any two of them share a voter.</summary>
internal sealed class MajorityQuorum(ImmutableArray<NodeId> voters)
{
    public ImmutableArray<NodeId> Voters { get; } = voters;

    /// <summary>The size of a majority: more than half. Without voters there is never one.</summary>
    public int Size => Voters.Length / 2 + 1;

    public bool Contains(NodeId node) => Voters.Contains(node);

    /// <summary>The outcome of an election so far. Only votes of voters count.</summary>
    public VoteOutcome Count(IReadOnlySet<NodeId> granted, IReadOnlySet<NodeId> refused)
    {
        var yes = Voters.Count(granted.Contains);
        if (yes >= Size) return VoteOutcome.Won;
        var no = Voters.Count(voter => refused.Contains(voter) && !granted.Contains(voter));
        return Voters.Length - no < Size ? VoteOutcome.Lost : VoteOutcome.Pending;
    }

    /// <summary>
    /// The highest value that a majority has reached, such as a match index (Raft 5.3). A voter of which nothing is
    /// known must have the lowest value.
    /// </summary>
    public T ReachedByMajority<T>(Func<NodeId, T> valueOf, T none) where T : IComparable<T>
    {
        if (Voters.IsEmpty) return none;
        var values = new T[Voters.Length];
        for (var i = 0; i < values.Length; i++) values[i] = valueOf(Voters[i]);
        Array.Sort(values);
        return values[Voters.Length - Size];
    }
}
