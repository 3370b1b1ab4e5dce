using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Plugins;

/// <summary>Serializes a batch of one actor's atomic writes into as few operations as their size allows.</summary>
internal sealed class AppendBuilder(ExtendedActorSystem system, GroupLink link)
{
    readonly long _now = TimeProvider.System.GetUtcNow().UtcTicks;

    ulong _writerHash;

    public List<ByteWriter> Operations { get; } = [];

    /// <summary>Adds all of the write, or if it throws, nothing.</summary>
    public void Add(AtomicWrite write, Writer writer)
    {
        var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
        var bodies = new EventBody[events.Count];
        var payloadBytes = 0L;
        for (var place = 0; place < bodies.Length; place++)
        {
            bodies[place] = BodyOf(events[place]);
            payloadBytes += bodies[place].Payload.Bytes.Length;
        }

        if (payloadBytes > link.MaxOperationBytes) throw TooLarge(write, payloadBytes);
        var hash = Names.Hash(bodies[^1].Writer);
        var append = Operation.Append(writer.Id, writer.Seen, hash, (int)payloadBytes + 128 * bodies.Length);
        var (eventsAt, previous) = (append.Length, 0L);
        var body = new ByteWriter(bodies[0].Payload.Bytes.Length + 128);
        for (var place = 0; place < bodies.Length; place++)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(events[place].SequenceNr, previous);
            bodies[place].Write(body.Clear());
            Operation.AddEvent(append, previous = events[place].SequenceNr, body.Written.Span);
        }

        if (append.Length > link.MaxOperationBytes) throw TooLarge(write, append.Length);
        if (Operations is [.., var open] && open.Length + append.Length <= link.BatchBytes && hash == _writerHash
            && write.LowestSequenceNr > writer.Seen?.Highest) open.Raw(append.Written.Span[eventsAt..]);
        else Operations.Add(append);
        writer.Seen = new LastEvent(write.HighestSequenceNr, _writerHash = hash);
    }

    EventBody BodyOf(IPersistentRepresentation one)
    {
        var (payload, tags) =
            one.Payload is Tagged tagged ? (tagged.Payload, tagged.Tags.ToArray()) : (one.Payload, []);
        return new EventBody(tags, _now, one.WriterGuid ?? "", one.Manifest ?? "", Payload.Of(system, payload));
    }

    CommandRejectedException TooLarge(AtomicWrite write, long bytes) =>
        link.TooLarge($"An atomic write of \"{write.PersistenceId}\"", bytes);
}
