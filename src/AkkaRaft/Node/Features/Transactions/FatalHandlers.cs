namespace AkkaRaft.Node;

/// <summary>The runs of handlers in which leaders have died or hung.</summary>
internal sealed class FatalHandlers
{
    public ImmutableHashSet<long> Runs { get; } = [];
}
