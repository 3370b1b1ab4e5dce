using AkkaRaft.Diagnostics;

namespace AkkaRaft.Tests.Diagnostics.Tracing;

/// <summary>A trace in a stream, written at once.</summary>
internal sealed class TraceStream(Stream stream, TimeProvider time) : ITraceSink
{
    readonly TraceLines _lines = new(time);

    /// <inheritdoc />
    public void Write(NodeId node, TraceEvent happened) => stream.Write(_lines.Next(node, happened));
}
