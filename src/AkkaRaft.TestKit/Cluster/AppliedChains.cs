namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// The hash of all results up to each index, so that a machine restored from a snapshot can continue the hash.
/// </summary>
internal sealed class AppliedChains
{
    readonly List<ulong> _chains = [];

    public void Add(LogIndex index, ulong chain)
    {
        if (index.Value == _chains.Count + 1) _chains.Add(chain);
    }

    /// <summary>A copy up to an index, for the log that continues after a forced recovery.</summary>
    public AppliedChains UpTo(LogIndex last)
    {
        var shared = new AppliedChains();
        shared._chains.AddRange(_chains.Take((int)last.Value));
        return shared;
    }

    /// <summary>The hash up to an index; 0 if no machine has applied it.</summary>
    public ulong At(LogIndex index) =>
        index.Value > 0 && index.Value <= _chains.Count ? _chains[(int)index.Value - 1] : 0;
}
