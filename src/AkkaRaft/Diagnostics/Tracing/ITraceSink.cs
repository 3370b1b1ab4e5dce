namespace AkkaRaft.Diagnostics;

/// <summary>
/// Receives the events of the protocol trace (docs/internals/trace.md) in order, and timestamps them.
/// </summary>
internal interface ITraceSink
{
    /// <summary>Returns when the event is written, or the sink has given up. A real node's sink never throws.</summary>
    void Write(NodeId node, TraceEvent @event);
}
