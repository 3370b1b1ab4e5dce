using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Journals;

/// <summary>Reads the events of a stream for its actor. Writes may go on meanwhile.</summary>
internal sealed class EventReplay
{
    readonly string _persistenceId;
    readonly IActorRef _receiver;
    readonly EventPlace[] _events;
    readonly long _first;
    readonly long _highest;
    readonly EntryId? _lastEntry;
    readonly string? _damage;
    readonly string? _lost;

    EventReplay(ReplayMessages request, EventPlace[] events, EventStream stream, string? lost)
    {
        _persistenceId = request.PersistenceId;
        _receiver = request.PersistentActor;
        _events = events;
        _first = Math.Max(request.FromSequenceNr, stream.DeletedTo + 1);
        _highest = stream.Highest;
        _lastEntry = stream.LastEntryAfter(_highest);
        _damage = stream.Damage;
        _lost = lost;
        foreach (var segment in Segments) Invariant.Holds(segment.TryHold());
    }

    public long Bytes => _events.Sum(place => (long)place.Length);

    IEnumerable<LogSegment> Segments => _events.Select(place => place.Segment).Distinct();

    /// <summary>If <paramref name="lost"/> says why, any number of events may be missing at the end.</summary>
    public static EventReplay Of(ReplayMessages request, EventStream stream, string? lost)
    {
        var from = stream.IndexFrom(request.FromSequenceNr);
        var to = stream.IndexFrom(Math.Min(request.ToSequenceNr, stream.Highest) + 1);
        var count = (int)Math.Clamp(Math.Min(request.Max, to - from), 0, int.MaxValue);
        return new EventReplay(request, stream.Events.Slice(Math.Min(from, stream.Events.Length), count).ToArray(),
            stream, lost);
    }

    public void Run(ActorSystem system, IActorRef journal)
    {
        object outcome = new RecoverySuccess(_highest);
        DiskWait.Begin();
        try
        {
            var buffer = Array.Empty<byte>();
            var next = _first;
            foreach (var place in _events)
            {
                if (place.Sequence > next) TellMissing(place.Sequence - 1, _damage!);
                if (buffer.Length < place.Length) buffer = new byte[Math.Max(place.Length, 2 * buffer.Length)];
                Replay(place, buffer, system);
                next = place.Sequence + 1;
            }

            if (_damage is not null && next <= _highest) TellMissing(_highest, _damage);
            if (_lost is not null) Tell(new MissingEvents(_lost, null, null), _highest, "");
        }
        catch (Exception unreadable)
        {
            // Whatever a serializer throws.
            outcome = new ReplayMessagesFailure(unreadable);
        }
        finally
        {
            DiskWait.End();
            foreach (var segment in Segments) segment.Release();
        }

        _receiver.Tell(outcome, journal);
    }

    void Replay(EventPlace place, Span<byte> buffer, ActorSystem system)
    {
        try
        {
            if (!place.TryRead(buffer, out var record))
            {
                TellMissing(place.Sequence, $"event {place.Sequence} of {_persistenceId} is corrupt: {place}");
                return;
            }

            var stored = EventRecord.Read(record);
            if (stored.Serializer == EventWriter.Rejected) return;
            Tell(system.Serialization.Deserialize(stored.Payload.ToArray(), stored.Serializer, stored.Manifest),
                place.Sequence, stored.Writer);
        }
        catch (ReadErrorException failure)
        {
            TellMissing(place.Sequence, $"event {place.Sequence} of {_persistenceId} cannot be read", failure);
        }
    }

    void TellMissing(long upTo, string what, ReadErrorException? cause = null) =>
        Tell(new MissingEvents(what, _lastEntry, cause), upTo, "");

    void Tell(object payload, long sequence, string writer) => _receiver.Tell(
        new ReplayedMessage(new Persistent(payload, sequence, _persistenceId, null, false, ActorRefs.NoSender, writer)),
        ActorRefs.NoSender);

    /// <summary>Runs one replay and ends.</summary>
    public sealed class Actor(EventReplay replay) : UntypedActor
    {
        public static Props Props(EventReplay replay) => Akka.Actor.Props.Create(typeof(Actor), replay);

        protected override void PreStart()
        {
            replay.Run(Context.System, Context.Parent);
            Context.Stop(Self);
        }

        protected override void OnReceive(object message) => Unhandled(message);
    }
}

/// <summary>Replayed in place of events that are corrupt or gone, under the last of their numbers.</summary>
/// <param name="What">With file and offset.</param>
/// <param name="Last">Where the Raft log ended after the journal's newest event; null if that is not known.</param>
/// <param name="Cause">Null if the bytes were read.</param>
internal sealed record MissingEvents(string What, EntryId? Last, ReadErrorException? Cause)
    : INoSerializationVerificationNeeded;
