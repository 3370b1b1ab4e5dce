using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Storage;

/// <summary>Serializes events into the log.</summary>
internal sealed class EventWriter(ActorSystem system)
{
    /// <summary>
    /// In place of the serializer: the event was rejected. Its number counts all the same, for the actor goes on behind
    /// it.
    /// </summary>
    public const int Rejected = -1;

    readonly List<(int Serializer, string Manifest, ReadOnlyMemory<byte> Payload)> _events = [];
    readonly List<PooledBytes> _pooled = [];

    /// <summary>
    /// Adds all events of an atomic write or none of them. Returns the reasons for those that were rejected, this one
    /// included; null while there are none.
    /// </summary>
    public List<Exception?>? Add(AtomicWrite write, int place, EventStream stream, SegmentLog log,
        List<Exception?>? rejections)
    {
        var events = (IEnumerable<IPersistentRepresentation>)write.Payload;
        Exception? rejection = null;
        _events.Clear();
        try
        {
            foreach (var one in events) _events.Add(Written(one.Payload));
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
        rejections ??= [.. Enumerable.Repeat<Exception?>(null, place)];
        rejections.Add(rejection);
        return rejections;
    }

    static EntryId? LastEntryAfter(object stored) => stored switch
    {
        EntriesAppended appended => appended.Entries[^1].Id,
        LogRestarted restarted => restarted.Base,
        _ => null,
    };

    (int Serializer, string Manifest, ReadOnlyMemory<byte> Payload) Written(object payload)
    {
        if (payload is MovedEvent moved) return (moved.Serializer, moved.Manifest, moved.Payload);
        var serializer = system.Serialization.FindSerializerFor(payload);
        if (serializer is RaftJournalSerializer ours && payload is EntriesAppended appended)
        {
            // Under load an array for each would be a large object, and these bring full garbage collections.
            _pooled.Add(RaftJournalSerializer.ToPooled(appended));
            return (ours.Identifier, ours.Manifest(appended), _pooled[^1].Bytes);
        }

        return (serializer.Identifier, AkkaSerialization.ManifestFor(serializer, payload),
            AkkaSerialization.WithTransport((ExtendedActorSystem)system, () => serializer.ToBinary(payload)));
    }
}

/// <summary>An event as another journal has stored it.</summary>
internal sealed record MovedEvent(int Serializer, string Manifest, byte[] Payload) : INoSerializationVerificationNeeded;
