namespace AkkaRaft.TestKit.Checking;

/// <summary>
/// A point of the linearizability <see cref="Search"/> (Lowe's configuration, not Raft's): the calls that are placed in
/// an order so far, and the model's state after them. A required call has a known answer, and must be placed. An
/// optional call has an unknown outcome, and may be left out.
/// </summary>
/// <remarks>
/// Required calls are numbered in the order of their invocation, and are placed roughly in that order. So the placed
/// ones are stored as <see cref="First"/> and a short <see cref="Window"/>. For example, if the calls 0, 1, 2 and 5 are
/// placed, <c>First</c> is 3, and only bit 2 of the window is set.
/// </remarks>
internal sealed class Configuration
{
    /// <summary>The previous point; null at the start.</summary>
    public Configuration? Parent { get; init; }

    /// <summary>The calls placed since <see cref="Parent"/>, in order.</summary>
    public required Call[] Placed { get; init; }

    /// <summary>The model's state after all placed calls, as its number in the <see cref="StateSpace"/>.</summary>
    public required int State { get; init; }

    /// <summary>The first required call that is not placed.</summary>
    public required int First { get; init; }

    /// <summary>Bit i is set if the required call <see cref="First"/> + i is placed.</summary>
    public required ulong[] Window { get; init; }

    /// <summary>A hash of the placed required calls.</summary>
    public required ulong Hash { get; init; }

    /// <summary>The number of placed required calls.</summary>
    public required int Done { get; init; }

    /// <summary>The placed optional calls.</summary>
    public required OptionalCalls Used { get; init; }

    /// <summary>The next in a linked list of the configurations that differ only in <see cref="Used"/>.</summary>
    public Configuration? NextAlike { get; set; }

    /// <summary>
    /// Whether another configuration gets here with only some of these optional calls. That one can continue in every
    /// way that this one can, so the search skips this one.
    /// </summary>
    public bool IsSuperseded { get; set; }

    /// <summary>
    /// The smallest <see cref="Done"/> from which one step has led to this or an equal configuration. A failed search
    /// uses it to find the last point that all attempts passed (<see cref="SearchResult.Bottleneck"/>).
    /// </summary>
    public int ReachedFrom { get; set; }

    /// <summary>All placed calls, from the start of the search to this point.</summary>
    public List<Call> Order()
    {
        var path = new Stack<Configuration>();
        for (var at = this; at is not null; at = at.Parent) path.Push(at);
        return [.. path.SelectMany(step => step.Placed)];
    }

    bool HasRequiredCallsOf(Configuration other)
    {
        // The hash and the count only spare most comparisons of windows.
        if (Hash != other.Hash || Done != other.Done) return false;
        return First == other.First && Window.AsSpan().SequenceEqual(other.Window);
    }

    /// <summary>Configurations are alike if they have the same state and the same required calls.</summary>
    public sealed class AlikeComparer : IEqualityComparer<Configuration>
    {
        public bool Equals(Configuration? x, Configuration? y) => x!.State == y!.State && x.HasRequiredCallsOf(y);

        public int GetHashCode(Configuration configuration) =>
            (int)StableHash.Mix(configuration.Hash, (ulong)configuration.State);
    }
}
