namespace AkkaRaft.TestKit.Checking;

/// <summary>
/// A point of the linearizability search (Lowe's configuration, not Raft's). Required calls, those with a known answer,
/// are placed (linearized) if they are before <see cref="First"/> or in <see cref="Window"/>.
/// </summary>
internal sealed class Configuration
{
    /// <summary>The previous point; null at the start.</summary>
    public Configuration? Parent { get; init; }

    /// <summary>The calls placed since <see cref="Parent"/>, in order.</summary>
    public required Call[] Placed { get; init; }

    public required int State { get; init; }

    /// <summary>The first required call that is not linearized.</summary>
    public required int First { get; init; }

    /// <summary>One bit per required call from <see cref="First"/> to the last placed one.</summary>
    public required ulong[] Window { get; init; }

    /// <summary>A hash of the placed required calls.</summary>
    public required ulong Hash { get; init; }

    /// <summary>The number of placed required calls.</summary>
    public required int Done { get; init; }

    public required OptionalCalls Used { get; init; }

    /// <summary>The next configuration that differs only in its optional calls (unknown outcome).</summary>
    public Configuration? NextAlike { get; set; }

    /// <summary>Whether another configuration gets here with fewer optional calls.</summary>
    public bool IsSuperseded { get; set; }

    /// <summary>The smallest <see cref="Done"/> one step before this or an equal configuration.</summary>
    public int ReachedFrom { get; set; }

    public List<Call> Order()
    {
        var order = new List<Call>();
        for (var at = this; at is not null; at = at.Parent) order.AddRange(at.Placed.AsEnumerable().Reverse());
        order.Reverse();
        return order;
    }

    /// <summary>Same required calls, same state.</summary>
    public sealed class AlikeComparer : IEqualityComparer<Configuration>
    {
        public bool Equals(Configuration? x, Configuration? y) =>
            x!.State == y!.State && x.Hash == y.Hash && x.First == y.First && x.Done == y.Done
            && x.Window.AsSpan().SequenceEqual(y.Window);

        public int GetHashCode(Configuration configuration) =>
            (int)StableHash.Mix(configuration.Hash, (ulong)configuration.State);
    }
}

/// <summary>How many optional calls an order has used from each group of calls with equal input.</summary>
internal readonly struct OptionalCalls
{
    readonly int[]? _pairs;

    OptionalCalls(int[] pairs, int count) => (_pairs, Count) = (pairs, count);

    public int Count { get; }

    ReadOnlySpan<int> Pairs => _pairs;

    public int Of(int group)
    {
        var pairs = Pairs;
        for (var i = 0; i < pairs.Length; i += 2)
        {
            if (pairs[i] == group) return pairs[i + 1];
        }

        return 0;
    }

    public OptionalCalls With(int group)
    {
        var pairs = Pairs;
        var at = 0;
        while (at < pairs.Length && pairs[at] < group) at += 2;
        if (at < pairs.Length && pairs[at] == group)
        {
            var more = pairs.ToArray();
            more[at + 1]++;
            return new OptionalCalls(more, Count + 1);
        }

        return new OptionalCalls([.. pairs[..at], group, 1, .. pairs[at..]], Count + 1);
    }

    public bool AreWithin(OptionalCalls other)
    {
        if (Count > other.Count) return false;
        var mine = Pairs;
        var theirs = other.Pairs;
        var j = 0;
        for (var i = 0; i < mine.Length; i += 2)
        {
            while (j < theirs.Length && theirs[j] < mine[i]) j += 2;
            if (j >= theirs.Length || theirs[j] != mine[i] || theirs[j + 1] < mine[i + 1]) return false;
        }

        return true;
    }
}
