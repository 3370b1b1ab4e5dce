using Akka.Actor;
using AkkaRaft.Journals;
using AkkaRaft.Node;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// The parent of a stopped node's journal actors and snapshot store. It runs one request at a time; after the first
/// failure, every request fails.
/// </summary>
internal sealed class OfflineJournals(NodeStores stores, OfflineRequest read) : UntypedActor
{
    const int VerifyStepBytes = 1024 * 1024;

    readonly Dictionary<IActorRef, JournalKind> _children = [];
    readonly StopStrategy _strategy = new();

    TermJournalRecovered? _term;
    LogJournalRecovered? _log;
    SnapshotsRecovered? _snapshots;
    SnapshotUnreadable? _unreadable;
    bool _isVerifying;
    OfflineRequest? _current = read;
    OfflineRequest? _close;
    Exception? _failure;

    protected override SupervisorStrategy SupervisorStrategy() => _strategy;

    protected override void PreStart()
    {
        Start(JournalKind.Term, stores.TermJournal);
        Start(JournalKind.Log, stores.LogJournal);
        if (stores.SnapshotStore is { } snapshots) Start(JournalKind.Snapshots, snapshots);
        else _snapshots = new SnapshotsRecovered(null);
    }

    protected override void PostStop()
    {
        Fail(new RaftStorageException($"The journals of {stores.DataPath} were closed before they had finished their "
            + "work. Check the stored data before you continue."));
        _close?.Done.TrySetResult(FinishJournal.Instance);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case TermJournalRecovered term:
                _term = term;
                break;
            case LogJournalRecovered log:
                _log = log;
                break;
            case SnapshotsRecovered snapshots:
                (_snapshots, _isVerifying) = (snapshots, snapshots.Newest is not null);
                if (_isVerifying) Sender.Tell(new VerifySnapshot(0, VerifyStepBytes));
                break;
            case SnapshotVerified { Next: { } offset }:
                Sender.Tell(new VerifySnapshot(offset, VerifyStepBytes));
                break;
            case SnapshotVerified:
                _isVerifying = false;
                break;
            case OfflineRequest { Message: FinishJournal } close:
                _close = close;
                foreach (var child in _children.Keys) child.Tell(FinishJournal.Instance);
                if (_children.Count == 0) Context.Stop(Self);
                break;
            case OfflineRequest request:
                Begin(request);
                break;
            case StorageFailed failed:
                Fail(new RaftStorageException($"{failed.What} ({stores.DataPath}): {failed.Cause.Message}",
                    failed.Cause));
                break;
            case SnapshotUnreadable { Fault.Kind: FaultType.Corrupt, Snapshot: null } directory:
                (_snapshots, _unreadable) = (new SnapshotsRecovered(null), directory);
                break;
            case SnapshotUnreadable { Fault.Kind: FaultType.Corrupt } newest when _isVerifying:
                _unreadable = newest;
                break;
            case SnapshotUnreadable unreadable:
                Fail(new RaftStorageException($"{unreadable.What} {SnapshotErrors.Remedies}", unreadable.Cause));
                break;
            case SnapshotWarning { Snapshot: not null } failure:
                Fail(new RaftStorageException($"In {stores.DataPath} "
                    + $"{failure.What}{(failure.Cause is { } cause ? $": {cause.Message}" : ".")}", failure.Cause));
                break;
            case Terminated terminated:
                OnTerminated(terminated.ActorRef);
                break;
            default:
                End(message is Written written ? written.Input : message);
                break;
        }

        if (_term is not null && _log is not null && _snapshots is not null && !_isVerifying)
            End(new OfflineContents(_term, _log, _snapshots, _unreadable));
    }

    void Start(JournalKind kind, Props props) =>
        _children.Add(Context.Watch(Context.ActorOf(props, kind.ToString().ToLowerInvariant())), kind);

    void Begin(OfflineRequest request)
    {
        if (_failure is not null)
        {
            request.Done.TrySetException(_failure);
            return;
        }

        Invariant.Holds(_current is null);
        _current = request;
        _children.First(child => child.Value == request.Store).Key.Tell(request.Message);
    }

    void End(object answer)
    {
        if (_current is not { } current || answer.GetType() != current.Answer) return;
        _current = null;
        current.Done.TrySetResult(answer);
    }

    void OnTerminated(IActorRef child)
    {
        _children.Remove(child, out var kind);
        if (_close is null)
            Fail(new RaftStorageException($"The {kind} journal of {stores.DataPath} ended: "
                + $"{_strategy.TakeCause(child)?.Message ?? "the cause is unknown"}."));
        else if (_children.Count == 0) Context.Stop(Self);
    }

    void Fail(Exception failure)
    {
        _failure ??= failure;
        _current?.Done.TrySetException(_failure);
        _current = null;
    }
}

internal sealed record OfflineContents(TermJournalRecovered Term, LogJournalRecovered Log,
    SnapshotsRecovered Snapshots, SnapshotUnreadable? Unreadable);

/// <summary>A message for one store. The first reply of type <paramref name="Answer"/> completes it.</summary>
internal sealed record OfflineRequest(JournalKind Store, object? Message, Type Answer)
    : INoSerializationVerificationNeeded
{
    public TaskCompletionSource<object> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
