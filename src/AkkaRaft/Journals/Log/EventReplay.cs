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
    readonly long _highest;

    EventReplay(ReplayMessages request, EventPlace[] events, long highest)
    {
        _persistenceId = request.PersistenceId;
        _receiver = request.PersistentActor;
        _events = events;
        _highest = highest;
        foreach (var segment in Segments) Invariant.Holds(segment.TryHold());
    }

    public long Bytes => _events.Sum(place => (long)place.Length);

    IEnumerable<LogSegment> Segments => _events.Select(place => place.Segment).Distinct();

    public static EventReplay Of(ReplayMessages request, EventStream stream)
    {
        var from = stream.IndexFrom(request.FromSequenceNr);
        var to = stream.IndexFrom(Math.Min(request.ToSequenceNr, stream.Highest) + 1);
        var count = (int)Math.Clamp(Math.Min(request.Max, to - from), 0, int.MaxValue);
        return new EventReplay(request, stream.Events.Slice(Math.Min(from, stream.Events.Length), count).ToArray(),
            stream.Highest);
    }

    public void Run(ActorSystem system, IActorRef journal)
    {
        object outcome = new RecoverySuccess(_highest);
        DiskWait.Begin();
        try
        {
            var buffer = Array.Empty<byte>();
            foreach (var place in _events)
            {
                if (buffer.Length < place.Length) buffer = new byte[Math.Max(place.Length, 2 * buffer.Length)];
                if (Read(place, buffer.AsSpan(0, place.Length), system) is { } replayed)
                    _receiver.Tell(new ReplayedMessage(replayed), ActorRefs.NoSender);
            }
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

    Persistent? Read(EventPlace place, Span<byte> bytes, ActorSystem system)
    {
        var read = place.Segment.File.Read(bytes, place.Offset);
        if (read < place.Length || !LogRecord.TryRead(bytes, out var record))
            throw new RaftInvariantException($"event {place.Sequence} of {_persistenceId} is damaged: "
                + $"{place.Segment.Name} at byte {place.Offset}");
        var stored = EventRecord.Read(record);
        if (stored.Serializer == EventWriter.Rejected) return null;
        var payload = system.Serialization.Deserialize(stored.Payload.ToArray(), stored.Serializer, stored.Manifest);
        return new Persistent(payload, place.Sequence, _persistenceId, null, false, ActorRefs.NoSender, stored.Writer);
    }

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
