using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Storage;

/// <summary>Replays a persistent actor's events (its stream) from the WAL, which may be written meanwhile.</summary>
internal sealed class EventReplay
{
    readonly ReplayMessages _request;
    readonly EventReader _reader;
    readonly string? _lost;
    volatile Exception? _failure;
    bool _hasEnded;

    /// <summary>Prepares a replay. <paramref name="lost"/>, if set, says why final events may be missing.</summary>
    public EventReplay(ReplayMessages request, EventStream stream, string? lost)
    {
        (_request, _lost) = (request, lost);
        _reader = new(stream, request.PersistenceId, request.FromSequenceNr, request.ToSequenceNr, request.Max);
        foreach (var segment in Segments) Invariant.Holds(segment.TryHold());
    }

    public long Bytes => _reader.Locations.Sum(location => (long)location.Length);

    IEnumerable<WalSegment> Segments => _reader.Locations.Select(location => location.Segment).Distinct();

    public void Run(ActorSystem system, IActorRef journal) => Read(step => step(), system, journal);

    /// <summary>Reads the events, and passes the steps that deliver them to <paramref name="inOrder"/>.</summary>
    void Read(Action<Action> inOrder, ActorSystem system, IActorRef journal)
    {
        DiskWait.Begin();
        try
        {
            foreach (var (stored, sequence, writer) in _reader.Read().TakeWhile(_ => _failure is null))
                inOrder(() => Deliver(stored, sequence, writer, system));
            if (_lost is not null)
                inOrder(() => Deliver(new MissingEvents(_lost, null, null), _reader.Highest, "", system));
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
    }

    void End(IActorRef journal)
    {
        _hasEnded = true;
        object end = _failure is { } cause ? new ReplayMessagesFailure(cause) : new RecoverySuccess(_reader.Highest);
        _request.PersistentActor.Tell(end, journal);
    }

    void Deliver(object stored, long sequence, string writer, ActorSystem system)
    {
        // Nothing is delivered after a failure: the receiver would see a gap.
        if (_failure is not null) return;
        try
        {
            if (stored is SerializedEvent (var serializer, var manifest, var payload))
                stored = system.Serialization.Deserialize(payload, serializer, manifest);
            var replayed = new Persistent(stored, sequence, _request.PersistenceId, null, false, null, writer);
            _request.PersistentActor.Tell(new ReplayedMessage(replayed), ActorRefs.NoSender);
        }
        catch (Exception unreadable)
        {
            // A serializer may throw anything.
            _failure = unreadable;
        }
    }

    /// <summary>
    /// Runs one replay and ends. A child reads while this actor deserializes, so two cores share the work.
    /// </summary>
    public sealed class Actor(EventReplay replay) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(Context.ActorOf(
            Props.Create(typeof(Reader), replay, Context.Parent).WithDispatcher(Context.Props.Dispatcher)));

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

/// <summary>Replayed in place of corrupt or missing events, with the last of their sequence numbers.</summary>
/// <param name="What">A description, with file and offset.</param>
/// <param name="Last">Where the Raft log ended after the journal's newest event; null if that is not known.</param>
/// <param name="Cause">The read error; null if the bytes are corrupt or missing instead.</param>
internal sealed record MissingEvents(string What, EntryId? Last, ReadErrorException? Cause)
    : INoSerializationVerificationNeeded;
