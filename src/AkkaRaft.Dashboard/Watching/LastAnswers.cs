namespace AkkaRaft.Dashboard.Watching;

/// <summary>Remembers the last error of each silent node, because a process usually ends soon after its node has
/// stopped.</summary>
internal sealed class LastAnswers
{
    Dictionary<string, NodeData> _last = [];

    public IReadOnlyList<NodeData> Add(IReadOnlyList<NodeData> nodes)
    {
        List<NodeData> all = [.. nodes.Select(node => node.Answers || !_last.TryGetValue(node.Node, out var last)
            ? node
            : node with
            {
                LastTrouble = node.LastTrouble ?? last.LastTrouble ?? last.WhyStopped ?? last.Disk?.Trouble,
            })];
        _last = all.DistinctBy(node => node.Node).ToDictionary(node => node.Node);
        return all;
    }
}
