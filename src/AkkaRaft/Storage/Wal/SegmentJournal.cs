using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.Persistence;
using AkkaRaft.Dispatch;
using AkkaRaft.Storage;
using EventStream = AkkaRaft.Storage.EventStream;

namespace AkkaRaft.Journals;

/// <summary>
/// The journal plug-in for the WAL. It batches all requests in its mailbox into one write. It implements the protocol
/// of Akka.Persistence itself, because AsyncWriteJournal's tasks and circuit breaker cost more than the write.
/// </summary>
internal sealed class SegmentJournal : ActorBase, IWithTimers
{
    /// <summary>A larger replay runs in a child actor, so that it does not block the writes of other groups.</summary>
    const int MaxInlineReplayBytes = 64 * 1024;

    /// <summary>After this idle time, an empty closing batch proves that the last batch was synced.</summary>
    static readonly TimeSpan QuietBeforeClosing = TimeSpan.FromMilliseconds(20);

    readonly string _folder;
    readonly EventWriter _writer = new(Context.System);
    readonly bool _publishes;
    readonly ActionRunnable _requestWrite;

    // Requests that wait until the log is open.
    readonly List<object> _waiting = [];

    WalStore? _store;
    Exception? _failure;
    bool _isOpening;
    bool _isWriteRequested;
    bool _waitsForQuiet;

    // It must not throw: Akka would wait forever for a plug-in whose constructor has failed.
    public SegmentJournal(Config config)
    {
        var self = Self;
        _requestWrite = new ActionRunnable(() => self.Tell(WriteNow.Instance, self));
        _folder = config.GetString("folder", "");
        _publishes = Context.System.Settings.Config.GetBoolean("akka.persistence.publish-plugin-commands", false);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override bool Receive(object message)
    {
        _store ??= WalStores.Of(Context.System)[_folder];
        lock (_store.Gate)
        {
            if (!Handle(message)) return false;
            _store.RemoveLeavers();
            if (_store.Log is { HasWork: true } && !_isWriteRequested)
            {
                // After all other queued work, so that more writes share the sync and no thread is woken for the rest.
                _isWriteRequested = true;
                WorkerPool.RunLast(_requestWrite);
            }

            if (_store.Log is { Failure: null, Unclosed: { } last } && !_waitsForQuiet)
            {
                _waitsForQuiet = true;
                Timers.StartSingleTimer(nameof(CloseAfter), new CloseAfter(last), QuietBeforeClosing);
            }
        }

        return true;
    }

    protected override void PostStop() => _store?.Abandon();

    bool Handle(object message)
    {
        switch (message)
        {
            case WriteNow:
                _isWriteRequested = false;
                _store!.Log?.Write();
                return true;
            case CloseAfter quiet:
                _waitsForQuiet = false;
                if (_store!.Log?.Unclosed == quiet.Batch) _store.Log.Close();
                return true;
            case Continuation continuation:
                continuation.Action();
                return true;
            case WriteMessages or ReplayMessages or DeleteMessagesTo:
                Take(message);
                return true;
            case PurgeSegments purge:
                purge.Node.Tell(WalPurge.Advance(_store!, purge), Sender);
                return true;
            case CheckJournalHealth:
                Sender.Tell(new JournalHealthCheckResponse(Health));
                return true;
            default:
                return false;
        }
    }

    PersistenceHealthCheckResult Health => _failure is { } failure
        ? new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy,
            "The WAL has failed. The log has the error.", failure)
        : new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy, "The WAL works.");

    void Take(object request)
    {
        if (_store!.Log is { Failure: null } log)
        {
            Serve(request, log);
            return;
        }

        // Only a replay finds out what a failed write has left.
        if (!_isOpening && _failure is null) _failure = _store.Log?.Failure;
        if (!_isOpening && _failure is { } failure && request is not ReplayMessages)
        {
            Refuse(request, failure);
            return;
        }

        _waiting.Add(request);
        if (!_isOpening) Open();
    }

    void Open()
    {
        _isOpening = true;
        var self = Self;
        _store!.Open(continuation => self.Tell(new Continuation(continuation)), failure =>
        {
            _isOpening = false;
            _failure = failure;
            if (_store.Log?.TornAt is { } torn)
                Context.GetLogger().Warning("The last write to the write-ahead log is incomplete and is discarded: "
                    + "{0}. After a crash or power failure, none of it was acknowledged; otherwise have the disk "
                    + "checked.", torn);
            var waiting = _waiting.ToArray();
            _waiting.Clear();
            foreach (var request in waiting)
            {
                if (failure is null) Serve(request, _store.Log!);
                else Refuse(request, failure);
            }
        });
    }

    void Serve(object request, SegmentLog log)
    {
        try
        {
            if (request is WriteMessages write) Write(write, log);
            else if (request is ReplayMessages replay) Replay(replay, log);
            else Delete((DeleteMessagesTo)request, log);
        }
        catch (RaftInvariantException refused)
        {
            // The part of a write that was already added is still stored; the actor's next replay finds it.
            Refuse(request, refused);
        }
    }

    void Refuse(object request, Exception failure)
    {
        switch (request)
        {
            case WriteMessages write:
                JournalReplies.Tell(write, failure, null, Self);
                break;
            case ReplayMessages replay:
                replay.PersistentActor.Tell(new ReplayMessagesFailure(failure), Self);
                break;
            case DeleteMessagesTo delete:
                delete.PersistentActor.Tell(new DeleteMessagesFailure(failure, delete.ToSequenceNr), Self);
                break;
        }
    }

    void Write(WriteMessages request, SegmentLog log)
    {
        var self = Self;
        List<Exception?>? rejections = null;
        WalGroup? beginning = null;
        var ordinal = 0;
        foreach (var write in request.Messages.OfType<AtomicWrite>())
        {
            var group = Find(write.PersistenceId, log, out var stream);
            if (!group.HasMarker || !log.Contents.Groups.ContainsKey(group.Number))
            {
                log.Name(group.Number, group.Owner);
                beginning = group;
            }

            rejections = _writer.Add(write, ordinal++, stream, log, rejections);
        }

        log.WhenStored(failure => JournalReplies.Tell(request, failure ?? Begin(beginning), rejections, self));
    }

    static Exception? Begin(WalGroup? group)
    {
        if (group is null || group.HasMarker) return null;
        if (FileErrors.Try(group.WhenBegun) is { } failure) return failure;
        group.HasBegun = group.HasMarker = true;
        return null;
    }

    void Replay(ReplayMessages request, SegmentLog log)
    {
        var group = Find(request.PersistenceId, log, out var stream);
        if (stream.Requested > stream.Highest)
        {
            // A write of the actor's previous incarnation is still in flight.
            var self = Self;
            log.WhenStored(_ => self.Tell(request));
            return;
        }

        var replay = new EventReplay(request, stream, _store!.WhyLost(group, log.Contents));
        if (replay.Bytes <= MaxInlineReplayBytes) replay.Run(Context.System, Self);
        else Context.ActorOf(Props.Create(typeof(EventReplay.Actor), replay).WithDispatcher(Context.Props.Dispatcher));
    }

    void Delete(DeleteMessagesTo request, SegmentLog log)
    {
        Find(request.PersistenceId, log, out var stream);
        log.Delete(stream, request.ToSequenceNr);
        var (self, system) = (Self, Context.System);
        log.WhenStored(failure =>
        {
            request.PersistentActor.Tell(failure is null ? new DeleteMessagesSuccess(request.ToSequenceNr)
                : new DeleteMessagesFailure(failure, request.ToSequenceNr), self);
            if (failure is null && _publishes) system.EventStream.Publish(request);
        });
    }

    WalGroup Find(string persistenceId, SegmentLog log, out EventStream stream)
    {
        if (!_store!.TryFind(persistenceId, out var group, out var name))
            throw new RaftInvariantException($"{persistenceId} belongs to no node that runs here.");
        stream = log.Contents.Stream(group.Number, name);
        return group;
    }

    sealed record WriteNow : INoSerializationVerificationNeeded
    {
        public static readonly WriteNow Instance = new();
    }

    sealed record CloseAfter(long Batch) : INoSerializationVerificationNeeded;

    sealed record Continuation(Action Action) : INoSerializationVerificationNeeded;
}
