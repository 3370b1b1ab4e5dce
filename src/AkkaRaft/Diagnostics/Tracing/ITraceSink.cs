namespace AkkaRaft.Diagnostics;

/// <summary>Takes events in order, and adds the time.</summary>
internal interface ITraceSink
{
    /// <summary>Returns when the event is written, or the sink has given up. A real node's sink never throws.</summary>
    void Write(NodeId node, TraceEvent @event);
}
