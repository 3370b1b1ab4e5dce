using System.Text;
using AkkaRaft.Diagnostics;

namespace AkkaRaft.Tests.Diagnostics.Tracing;

internal sealed class Recorder(TimeProvider? time = null) : ITraceSink
{
    readonly TraceLines _lines = new(time ?? new FrozenTime());

    public List<string> Lines { get; } = [];

    public Action<TraceEvent> OnEvent { get; set; } = _ => { };

    public ProtocolTrace Observer() => new(this);

    public void Write(NodeId node, TraceEvent happened)
    {
        OnEvent(happened);
        Lines.Add(Encoding.UTF8.GetString(_lines.Next(node, happened)).TrimEnd('\n'));
    }

    /// <summary>Without stamps and the node's name: <c>"e":"term","term":1</c>.</summary>
    public IReadOnlyList<string> News(int node)
    {
        var start = $"{{\"ts\":0,\"n\":\"{node}\",";
        var mine = Lines.Where(line => line.StartsWith(start, StringComparison.Ordinal)).ToList();
        Lines.RemoveAll(mine.Contains);
        return [.. mine.Select(line => line[start.Length..^1])];
    }

    sealed class FrozenTime : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
