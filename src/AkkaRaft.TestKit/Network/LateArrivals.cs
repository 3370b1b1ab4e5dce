namespace AkkaRaft.TestKit.Network;

/// <summary>How long messages were in the network. Time in the socket of a paused process does not count.</summary>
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

    /// <summary>An upper bound for all messages that have arrived since then.</summary>
    public TimeSpan LongestSince(TimeSpan since) =>
        _late.FindIndex(late => late.At >= since) is >= 0 and var first ? _late[first].Transit : Usual;
}
