using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Storage;

/// <summary>Reads the events of a stream for its actor. Writes may go on meanwhile.</summary>
internal sealed class EventReplay
{
    readonly string _persistenceId;
    readonly IActorRef _receiver;
    readonly EventLocation[] _events;
    readonly long _first;
    readonly long _highest;
    readonly EntryId? _lastEntry;
    readonly string? _damage;
    readonly string? _lost;
    volatile Exception? _failure;
    bool _hasEnded;

    EventReplay(ReplayMessages request, EventLocation[] events, EventStream stream, string? lost)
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

    public void Run(ActorSystem system, IActorRef journal) => Read(step => step(), system, journal);

    /// <summary>Reads and verifies the events. <paramref name="inOrder"/> runs the steps that deliver them.</summary>
    void Read(Action<Action> inOrder, ActorSystem system, IActorRef journal)
    {
        DiskWait.Begin();
        try
        {
            var buffer = Array.Empty<byte>();
            var next = _first;
            foreach (var place in _events.TakeWhile(_ => _failure is null))
            {
                if (place.Sequence > next) Then(() => TellMissing(place.Sequence - 1, _damage!));
                if (buffer.Length < place.Length) buffer = new byte[Math.Max(place.Length, 2 * buffer.Length)];
                Then(Read(place, buffer, system));
                next = place.Sequence + 1;
            }

            if (_damage is not null && next <= _highest) Then(() => TellMissing(_highest, _damage));
            if (_lost is not null) Then(() => Tell(new MissingEvents(_lost, null, null), _highest, ""));
        }
        catch (Exception unreadable)
        {
            inOrder(() => _failure ??= unreadable);
        }
        finally
        {
            DiskWait.End();
            foreach (var segment in Segments) segment.Release();
        }

        inOrder(() => End(journal));

        void Then(Action step) => inOrder(() => Deliver(step));
    }

    void End(IActorRef journal)
    {
        _hasEnded = true;
        _receiver.Tell(_failure is { } failure ? new ReplayMessagesFailure(failure) : new RecoverySuccess(_highest),
            journal);
    }

    // Nothing is delivered after a failure: the receiver would see a gap.
    void Deliver(Action step)
    {
        try
        {
            if (_failure is null) step();
        }
        catch (Exception unreadable)
        {
            // Whatever a serializer throws.
            _failure = unreadable;
        }
    }

    /// <returns>The step that delivers the event.</returns>
    Action Read(EventLocation place, Span<byte> buffer, ActorSystem system)
    {
        try
        {
            if (!place.TryRead(buffer, out var record))
                return () => TellMissing(place.Sequence,
                    $"event {place.Sequence} of {_persistenceId} is corrupt: {place}");

            var stored = EventRecord.Read(record);
            if (stored.Serializer == EventWriter.Rejected) return () => { };
            var (serializer, manifest, writer) = (stored.Serializer, stored.Manifest, stored.Writer);
            var bytes = stored.Payload.ToArray();
            return () => Tell(system.Serialization.Deserialize(bytes, serializer, manifest), place.Sequence, writer);
        }
        catch (ReadErrorException failure)
        {
            return () => TellMissing(place.Sequence, $"event {place.Sequence} of {_persistenceId} cannot be read",
                failure);
        }
    }

    void TellMissing(long upTo, string what, ReadErrorException? cause = null) =>
        Tell(new MissingEvents(what, _lastEntry, cause), upTo, "");

    void Tell(object payload, long sequence, string writer) => _receiver.Tell(
        new ReplayedMessage(new Persistent(payload, sequence, _persistenceId, null, false, ActorRefs.NoSender, writer)),
        ActorRefs.NoSender);

    /// <summary>
    /// Runs one replay and ends. A child reads while this actor deserializes, so two cores share the work.
    /// </summary>
    public sealed class Actor(EventReplay replay) : UntypedActor
    {
        public static Props Props(EventReplay replay) => Akka.Actor.Props.Create(typeof(Actor), replay);

        protected override void PreStart() => Context.Watch(Context.ActorOf(
            Akka.Actor.Props.Create(typeof(Reader), replay, Context.Parent).WithDispatcher(Context.Props.Dispatcher)));

        protected override void PostStop()
        {
            if (replay._hasEnded) return;
            replay._failure ??= new IOException("The journal plug-in stopped during the replay.");
            replay.End(Context.Parent);
        }

        // Terminated follows the child's last step.
        protected override void OnReceive(object message)
        {
            if (message is Step step) step.Run();
            else Context.Stop(Self);
        }
    }

    sealed class Reader(EventReplay replay, IActorRef journal) : UntypedActor
    {
        protected override void PreStart()
        {
            var parent = Context.Parent;
            replay.Read(step => parent.Tell(new Step(step)), Context.System, journal);
            Context.Stop(Self);
        }

        protected override void OnReceive(object message) => Unhandled(message);
    }

    sealed record Step(Action Run) : INoSerializationVerificationNeeded;
}

/// <summary>Replayed in place of events that are corrupt or gone, under the last of their numbers.</summary>
/// <param name="What">With file and offset.</param>
/// <param name="Last">Where the Raft log ended after the journal's newest event; null if that is not known.</param>
/// <param name="Cause">Null if the bytes were read.</param>
internal sealed record MissingEvents(string What, EntryId? Last, ReadErrorException? Cause)
    : INoSerializationVerificationNeeded;
