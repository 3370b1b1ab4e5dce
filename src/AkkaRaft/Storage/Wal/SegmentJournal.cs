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
/// The journal plug-in over a <see cref="LogStore"/>. What waits in its mailbox is written together. It answers the
/// messages of Akka.Persistence itself: AsyncWriteJournal's tasks and circuit breaker cost more than the write.
/// </summary>
internal sealed class SegmentJournal : ActorBase, IWithTimers
{
    /// <summary>A longer replay reads beside the writes of others.</summary>
    const int MostReadAtOnce = 64 * 1024;

    /// <summary>After so long without a write, the log gets a closing batch. A busy log needs none.</summary>
    static readonly TimeSpan QuietBeforeClosing = TimeSpan.FromMilliseconds(20);

    readonly string _folder;
    readonly EventWriter _writer = new(Context.System);
    readonly bool _publishes;
    readonly ActionRunnable _askToWrite;

    // Requests that wait until the log is open.
    readonly List<(object Request, IActorRef Sender)> _waiting = [];

    LogStore? _store;
    Exception? _failure;
    bool _isOpening;
    bool _isAsked;
    bool _waitsForQuiet;

    // Akka would wait for ever for a plug-in whose constructor has failed.
    public SegmentJournal(Config config)
    {
        var self = Self;
        _askToWrite = new ActionRunnable(() => self.Tell(WriteNow.Instance, self));
        _folder = config.GetString("folder", "");
        _publishes = Context.System.Settings.Config.GetBoolean("akka.persistence.publish-plugin-commands", false);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override bool Receive(object message)
    {
        _store ??= LogStores.Of(Context.System)[_folder];
        lock (_store.Gate)
        {
            if (!Handle(message)) return false;
            _store.LetGo();
            if (_store.Log is { HasWork: true } && !_isAsked)
            {
                // Behind all other work: more writes share the sync, and no thread is woken for what is left.
                _isAsked = true;
                WorkerPool.RunLast(_askToWrite);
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
                _isAsked = false;
                _store!.Log?.Write();
                return true;
            case CloseAfter quiet:
                _waitsForQuiet = false;
                if (_store!.Log?.Unclosed == quiet.Batch) _store.Log.Close();
                return true;
            case Rest rest:
                rest.Action();
                return true;
            case WriteMessages or ReplayMessages or DeleteMessagesTo:
                Take(message, Sender);
                return true;
            case CheckJournalHealth:
                Sender.Tell(new JournalHealthCheckResponse(Health));
                return true;
            default:
                return false;
        }
    }

    PersistenceHealthCheckResult Health => _failure is { } failure
        ? new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, failure.Message, failure)
        : new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy, $"The WAL in {_store!.Path} works.");

    void Take(object request, IActorRef sender)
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

        _waiting.Add((request, sender));
        if (!_isOpening) Open();
    }

    void Open()
    {
        _isOpening = true;
        var self = Self;
        _store!.Open(rest => self.Tell(new Rest(rest)), failure =>
        {
            _isOpening = false;
            _failure = failure;
            if (_store.Log?.CutAt is { } cut)
                Context.GetLogger().Warning("The last write to the write-ahead log is incomplete and is discarded: "
                    + "{0}. After a crash or power failure, none of it was acknowledged; otherwise have the disk "
                    + "checked.", cut);
            var waiting = _waiting.ToArray();
            _waiting.Clear();
            foreach (var (request, _) in waiting)
            {
                if (failure is null) Serve(request, _store.Log!);
                else Refuse(request, failure);
            }
        });
    }

    void Serve(object request, SegmentLog log)
    {
        switch (request)
        {
            case WriteMessages write:
                Write(write, log);
                break;
            case ReplayMessages replay:
                Replay(replay, log);
                break;
            case DeleteMessagesTo delete:
                Delete(delete, log);
                break;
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
        LogGroup? beginning = null;
        try
        {
            var place = 0;
            foreach (var write in request.Messages.OfType<AtomicWrite>())
            {
                var group = Find(write.PersistenceId, log, out var stream);
                if (!group.IsMarked || !log.Contents.Groups.ContainsKey(group.Number))
                {
                    log.Name(group.Number, group.Owner);
                    beginning = group;
                }

                rejections = _writer.Add(write, place++, stream, log, rejections);
            }
        }
        catch (RaftInvariantException refused)
        {
            // What was added of it before is written all the same: the actor's next replay tells.
            JournalReplies.Tell(request, refused, null, self);
            return;
        }

        log.WhenStored(failure => JournalReplies.Tell(request, failure ?? Begin(beginning), rejections, self));
    }

    static Exception? Begin(LogGroup? group)
    {
        if (group is null || group.IsMarked) return null;
        try
        {
            group.WhenBegun();
            group.HasBegun = group.IsMarked = true;
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure;
        }
    }

    void Replay(ReplayMessages request, SegmentLog log)
    {
        try
        {
            var group = Find(request.PersistenceId, log, out var stream);
            if (stream.Requested > stream.Highest)
            {
                // A write of the actor's last life is under way.
                var self = Self;
                log.WhenStored(_ => self.Tell(request));
                return;
            }

            var replay = EventReplay.Of(request, stream, _store!.WhyLost(group, log.Contents));
            if (replay.Bytes <= MostReadAtOnce) replay.Run(Context.System, Self);
            else Context.ActorOf(EventReplay.Actor.Props(replay).WithDispatcher(Context.Props.Dispatcher));
        }
        catch (RaftInvariantException refused)
        {
            Refuse(request, refused);
        }
    }

    void Delete(DeleteMessagesTo request, SegmentLog log)
    {
        try
        {
            Find(request.PersistenceId, log, out var stream);
            log.Delete(stream, request.ToSequenceNr);
        }
        catch (RaftInvariantException refused)
        {
            Refuse(request, refused);
            return;
        }

        var (self, system) = (Self, Context.System);
        log.WhenStored(failure =>
        {
            request.PersistentActor.Tell(failure is null ? new DeleteMessagesSuccess(request.ToSequenceNr)
                : new DeleteMessagesFailure(failure, request.ToSequenceNr), self);
            if (failure is null && _publishes) system.EventStream.Publish(request);
        });
    }

    LogGroup Find(string persistenceId, SegmentLog log, out EventStream stream)
    {
        if (!_store!.TryFind(persistenceId, out var group, out var name))
            throw new RaftInvariantException($"{persistenceId} is no journal of a node that runs here.");
        stream = log.Contents.Stream(group.Number, name);
        return group;
    }

    sealed record WriteNow : INoSerializationVerificationNeeded
    {
        public static readonly WriteNow Instance = new();
    }

    sealed record CloseAfter(long Batch) : INoSerializationVerificationNeeded;

    sealed record Rest(Action Action) : INoSerializationVerificationNeeded;
}
