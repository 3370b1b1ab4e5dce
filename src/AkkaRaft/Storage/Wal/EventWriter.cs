using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Storage;

/// <summary>Serializes events into the WAL's next batch.</summary>
internal sealed class EventWriter(ActorSystem system)
{
    /// <summary>
    /// The serializer id of a rejected event. Its sequence number is used up, because the actor continues after it.
    /// </summary>
    public const int Rejected = -1;

    readonly List<(int Serializer, string Manifest, ReadOnlyMemory<byte> Payload)> _events = [];
    readonly List<PooledBytes> _pooled = [];

    /// <summary>
    /// Adds all events of an atomic write, or rejects them all. Returns the request's rejections so far, by ordinal;
    /// null while there are none.
    /// </summary>
    public List<Exception?>? Add(AtomicWrite write, int ordinal, EventStream stream, SegmentLog log,
        List<Exception?>? rejections)
    {
        var events = (IEnumerable<IPersistentRepresentation>)write.Payload;
        Exception? rejection = null;
        _events.Clear();
        try
        {
            foreach (var one in events) _events.Add(Serialize(one.Payload));
        }
        catch (Exception unwritable)
        {
            rejection = unwritable;
        }

        var next = 0;
        foreach (var one in events)
        {
            if (rejection is not null) log.Add(stream, one.SequenceNr, Rejected, "", "", default);
            else log.Add(stream, one.SequenceNr, _events[next].Serializer, _events[next].Manifest,
                one.WriterGuid ?? "", _events[next++].Payload.Span, LastEntryAfter(one.Payload));
        }

        _pooled.ForEach(bytes => bytes.Dispose());
        _pooled.Clear();
        if (rejection is null && rejections is null) return null;
        rejections ??= [.. Enumerable.Repeat<Exception?>(null, ordinal)];
        rejections.Add(rejection);
        return rejections;
    }

    static EntryId? LastEntryAfter(object stored) => stored switch
    {
        EntriesAppended appended => appended.Entries[^1].Id,
        LogRestarted restarted => restarted.Base,
        _ => null,
    };

    (int Serializer, string Manifest, ReadOnlyMemory<byte> Payload) Serialize(object payload)
    {
        if (payload is SerializedEvent moved) return (moved.Serializer, moved.Manifest, moved.Payload);
        var serializer = system.Serialization.FindSerializerFor(payload);
        if (serializer is RaftJournalSerializer ours && payload is EntriesAppended appended)
        {
            // Under load, an array per event would go to the large object heap and cause full garbage collections.
            _pooled.Add(RaftJournalSerializer.ToPooled(appended));
            return (ours.Identifier, ours.Manifest(appended), _pooled[^1].Bytes);
        }

        return (serializer.Identifier, AkkaSerialization.ManifestFor(serializer, payload),
            AkkaSerialization.WithTransport((ExtendedActorSystem)system, () => serializer.ToBinary(payload)));
    }
}

/// <summary>An event in its stored form.</summary>
internal sealed record SerializedEvent(int Serializer, string Manifest, byte[] Payload)
    : INoSerializationVerificationNeeded;
