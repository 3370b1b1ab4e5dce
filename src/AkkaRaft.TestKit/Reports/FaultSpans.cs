using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Reports;

/// <summary>Derives when lasting faults start and end, for the HTML page: scripts only set current states.</summary>
internal sealed class FaultSpans(SimulatedCluster cluster, RunRecord record,
    IReadOnlyDictionary<string, List<Lane>> lanes)
{
    readonly Dictionary<string, int> _open = [];
    readonly List<(SimulatedNode Node, FaultKind Kind, TimeSpan Until, int Fault)> _hangs = [];
    readonly List<int> _cuts = [];
    readonly HashSet<(string, string)> _cutLinks = [];

    TimeSpan Now => cluster.Now;

    /// <summary>Ends the hangs whose time is over.</summary>
    public void Pass()
    {
        for (var i = _hangs.Count - 1; i >= 0; i--)
        {
            if (_hangs[i].Until <= Now) EndHang(i, _hangs[i].Until);
        }
    }

    /// <summary>New cuts are one fault. After a repair the remaining cuts are another.</summary>
    public void CutsChanged(string what)
    {
        var now = cluster.World.Network.CutLinks.ToList();
        if (_cutLinks.Except(now).Any())
        {
            foreach (var cut in _cuts) record.Ended(cut, Now);
            _cuts.Clear();
            _cutLinks.Clear();
        }

        var added = now.Where(_cutLinks.Add).ToList();
        if (added.Count == 0) return;
        var links = added.SelectMany(link => lanes[link.From]
            .SelectMany(from => lanes[link.To].Select(to => new LaneLink(from, to))));
        _cuts.Add(record.Cut(Now, [.. links], what));
    }

    public void NetworkChanged() => Change("network", FaultKind.Network, null, FaultText.Of(cluster.NetworkFaults));

    public void DiskChanged(SimulatedNode node) =>
        Change($"disk {node.Number}", FaultKind.Disk, node,
            FaultText.Of(node.Disk.Faults) is { Length: > 0 } words ? $"disk: {words}" : "");

    public void ClockChanged(SimulatedNode node) =>
        Change($"clock {node.Number}", FaultKind.Clock, node, FaultText.Of(node.Clock));

    /// <summary>A crash ends the hang of its disk.</summary>
    public void DiskFree(SimulatedNode node)
    {
        for (var i = _hangs.Count - 1; i >= 0; i--)
        {
            if (_hangs[i].Node == node && _hangs[i].Kind == FaultKind.Disk) EndHang(i, Now);
        }
    }

    public void End()
    {
        record.Healed(Now);
        _open.Clear();
        _cuts.Clear();
        _cutLinks.Clear();
        _hangs.Clear();
    }

    public void Hang(SimulatedNode node, TimeSpan duration, FaultKind kind, string what) =>
        _hangs.Add((node, kind, Now + duration,
            record.Begin(Now, kind, record.NodeLane(node.Id), $"{what} for {FaultText.Of(duration)}")));

    void EndHang(int position, TimeSpan at)
    {
        record.Ended(_hangs[position].Fault, at);
        _hangs.RemoveAt(position);
    }

    void Change(string what, FaultKind kind, SimulatedNode? node, string text)
    {
        if (_open.Remove(what, out var before)) record.Ended(before, Now);
        if (text.Length > 0)
            _open[what] = record.Begin(Now, kind, node is null ? null : record.NodeLane(node.Id), text);
    }
}
