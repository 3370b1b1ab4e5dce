namespace AkkaRaft.TestKit.Network;

/// <summary>
/// Records the delays of slow messages, which the check of a read's maximum staleness must allow for. Time in a paused
/// process's socket does not count.
/// </summary>
internal sealed class LateArrivals
{
    /// <summary>Faster messages are not recorded.</summary>
    static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(10);

    readonly List<(TimeSpan At, TimeSpan Transit)> _late = [];

    public void Add(TimeSpan at, TimeSpan transit)
    {
        if (transit <= Usual) return;
        // A later arrival that took longer hides these from every query.
        while (_late.Count > 0 && _late[^1].Transit <= transit) _late.RemoveAt(_late.Count - 1);
        _late.Add((at, transit));
    }

    /// <summary>The longest delay of the messages that have arrived since then, as an upper bound.</summary>
    public TimeSpan LongestSince(TimeSpan since) =>
        _late.FindIndex(late => late.At >= since) is >= 0 and var first ? _late[first].Transit : Usual;
}
