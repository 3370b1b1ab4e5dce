using Akka.Persistence;
using Akka.Persistence.Journal;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Plugins;

/// <summary>Stores one actor's batch of atomic writes in as few state machine operations as size allows.</summary>
internal sealed class AppendBatch(PluginSerializer serializer, GroupLink link, Writer writer)
{
    /// <summary>The most bytes to merge: operations commit one by one, but a larger one would delay others.</summary>
    const int MergedBytes = 2 * 1024 * 1024;

    readonly long _now = TimeProvider.System.GetUtcNow().UtcTicks;
    readonly List<(ByteWriter Bytes, long Highest)> _operations = [];

    /// <summary>Adds all of the write, or if it throws, nothing.</summary>
    public void Add(AtomicWrite write)
    {
        var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
        var bodies = new EventBody[events.Count];
        var payloadBytes = 0L;
        for (var ordinal = 0; ordinal < bodies.Length; ordinal++)
        {
            bodies[ordinal] = BodyOf(events[ordinal]);
            payloadBytes += bodies[ordinal].Payload.Bytes.Length;
        }

        if (payloadBytes > link.MaxOperationBytes) throw TooLarge(write, payloadBytes);
        var append =
            Operation.Append(writer.Id, new Fence(writer.Seen, writer.Token), (int)payloadBytes + 128 * bodies.Length);
        var (eventsAt, previous) = (append.Length, 0L);
        var body = new ByteWriter(bodies[0].Payload.Bytes.Length + 128);
        for (var ordinal = 0; ordinal < bodies.Length; ordinal++)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(events[ordinal].SequenceNr, previous);
            bodies[ordinal].Write(body.Clear());
            Operation.AddEvent(append, previous = events[ordinal].SequenceNr, body.Written.Span);
        }

        if (append.Length > link.MaxOperationBytes) throw TooLarge(write, append.Length);
        if (_operations is [.., var (open, highest)] && write.LowestSequenceNr > highest
            && open.Length + append.Length <= Math.Min(MergedBytes, link.MaxOperationBytes))
            _operations[^1] = (open.Raw(append.Written.Span[eventsAt..]), previous);
        else _operations.Add((append, previous));
        writer.Seen = new LastEvent(previous, writer.Token);
    }

    /// <returns><c>rejections</c>: for each write, the error that kept it out of the batch, if any.</returns>
    public async Task<IImmutableList<Exception?>?> Send(Batcher batcher, long since, Exception?[]? rejections)
    {
        for (var ordinal = 0; ordinal < _operations.Count; ordinal++)
        {
            // A later operation's timeout starts now: waiting for its predecessors is no sign of overload.
            var (bytes, highest) = _operations[ordinal];
            await batcher.Send(writer.Id, bytes.Written, ordinal == 0 ? since : batcher.Now).NoContext();
            writer.Confirm(highest);
        }

        return rejections?.ToImmutableList();
    }

    EventBody BodyOf(IPersistentRepresentation one)
    {
        var (payload, tags) =
            one.Payload is Tagged tagged ? (tagged.Payload, tagged.Tags.ToArray()) : (one.Payload, []);
        return new EventBody(tags, _now, one.WriterGuid ?? "", one.Manifest ?? "", serializer.WriteChecked(payload));
    }

    CommandRejectedException TooLarge(AtomicWrite write, long bytes) =>
        link.TooLarge($"An atomic write of \"{write.PersistenceId}\"", bytes);
}
