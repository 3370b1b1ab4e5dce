using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Dispatch;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// The base of the term journal and the log journal. These persistent actors acknowledge only what the plug-in has
/// confirmed, and stop at the first failure: a failed write may still be on disk, and only a new replay can tell.
/// </summary>
internal abstract class NodeJournal : UntypedPersistentActor, IWithTimers
{
    /// <summary>Disables Akka's snapshots: its default store would create a folder on disk.</summary>
    const string NoSnapshotStore = "akka.persistence.no-snapshot-store";

    readonly JournalKind _kind;
    readonly JournalClaim _claim;
    readonly TimeSpan _openedAt;

    // The time of a poll that saw an event with the number of our write in flight. It may be another process's event,
    // so the poll counts only once our write succeeds.
    TimeSpan? _unproven;
    long _lastReplayed;
    bool _ended;

    protected NodeJournal(JournalKind kind, string persistenceId, JournalOptions options)
    {
        _kind = kind;
        _claim = options.Claim;
        _openedAt = _claim.Now;
        PersistenceId = persistenceId;
        JournalPluginId = options.JournalPluginId;
        SnapshotPluginId = NoSnapshotStore;
    }

    public override string PersistenceId { get; }

    public ITimerScheduler Timers { get; set; } = null!;

    public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

    protected bool IsWriting { get; private set; }

    protected bool IsFinishing { get; private set; }

    /// <summary>Applies a replayed event. Throws if it contradicts earlier ones.</summary>
    protected abstract void Replay(JournalEvent stored);

    /// <summary>Handles a gap of corrupt or missing events; the replay continues after it.</summary>
    protected abstract void Miss(MissingEvents missing);

    /// <summary>Ends the replay, and returns the message that reports the recovered state to the node.</summary>
    protected abstract object Recovered();

    /// <summary>The last writer's start id: a random number per process start, which reveals a second writer.</summary>
    protected abstract ulong LastStart { get; }

    /// <summary>Writes the journal's state again with this process's start id.</summary>
    protected abstract void WriteStartId(Action then);

    protected ulong ThisStart => _claim.Start;

    /// <summary>Queues or handles a request; false if it is not for this journal.</summary>
    protected abstract bool Request(object message);

    /// <summary>Begins the next write, if there is one. Called only while none is in flight.</summary>
    protected abstract void WriteNext();

    protected abstract void DropQueue();

    /// <summary>
    /// Writes one event, acknowledges it when it is durable, and continues with the queue. The acknowledgement also
    /// waits for the <paramref name="parallel" /> write.
    /// </summary>
    protected void Write(JournalEvent stored, object? acknowledgement, Action? then = null, OtherWrite? parallel = null)
    {
        Invariant.Holds(!IsWriting);
        _claim.Try(_kind, LastSequenceNr + 1);
        var pending = parallel is null ? 1 : 2;
        // In a later message: Akka sends the event only when this handler returns, and the other write may block.
        if (parallel is not null) Self.Tell(new Continuation(() => Begin(parallel, Confirm)));
        IsWriting = true;
        PersistAsync(stored, _ =>
        {
            if (_ended) return;
            if (_unproven is { } asked) _claim.Saw(_kind, asked);
            _unproven = null;
            Confirm();
        });

        void Confirm()
        {
            if (--pending > 0) return;
            IsWriting = false;
            _claim.Confirm(_kind, LastSequenceNr, stored);
            then?.Invoke();
            if (acknowledgement is not null)
                Context.Parent.Tell(acknowledgement is Input input ? new Written(input) : acknowledgement, Self);
            if (IsFinishing) End();
            else WriteNext();
        }
    }

    /// <summary>Writes only outside the journal, and continues with the queue.</summary>
    protected void Write(OtherWrite other)
    {
        Invariant.Holds(!IsWriting);
        IsWriting = true;
        Begin(other, () =>
        {
            IsWriting = false;
            if (IsFinishing) End();
            else WriteNext();
        });
    }

    protected sealed override void OnRecover(object message)
    {
        switch (message)
        {
            case JournalEvent stored:
                ReplayInOrder(stored);
                break;
            case MissingEvents missing:
                _lastReplayed = LastSequenceNr;
                Miss(missing);
                break;
            case RecoveryCompleted:
                OnRecoveryCompleted();
                break;
            default:
                throw Unreadable($"an event of type {message.GetType()}, which no node writes");
        }
    }

    protected sealed override void OnCommand(object message)
    {
        if (_ended) return;
        if (message is Continuation continuation) continuation.Run();
        else if (message is FinishJournal) Finish();
        else if (IsFinishing) return;
        else if (message is EndPolled seen) OnEndPolled(seen);
        else OnRequest(message);
    }

    void OnRequest(object message)
    {
        try
        {
            if (!Request(message is Write write ? write.Effect : message)) Unhandled(message);
            else if (!IsWriting) WriteNext();
        }
        catch (RaftInvariantException broken)
        {
            Fail($"The {Name} of {PersistenceId} refused an invalid write, and stored nothing of it", broken);
        }
    }

    // The write may still reach the disk; only a new replay can tell (B95).
    protected sealed override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Fail($"Writing event {sequenceNr} of {PersistenceId} failed; whether it is stored is not known", cause);

    // By default Akka continues after a rejection, which would leave a hole in the log (B95).
    protected sealed override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Fail($"The journal plug-in \"{JournalPluginId}\" rejected event {sequenceNr} of {PersistenceId}", cause);

    // Also called after recovery-event-timeout (default 30 s).
    protected sealed override void OnRecoveryFailure(Exception reason, object? message = null) =>
        Fail($"The {Name} of {PersistenceId} could not be read from the journal plug-in \"{JournalPluginId}\"", reason);

    // The first actor that asks for a plug-in creates it, and must report a failure.
    public sealed override void AroundPreStart()
    {
        try
        {
            base.AroundPreStart();
        }
        catch (Exception cause)
        {
            Fail($"The journal plug-in \"{JournalPluginId}\" of {PersistenceId} could not be started", cause);
        }
    }

    protected static RaftInvariantException Unreadable(string what) =>
        new($"The stored journal is corrupt or was written by two nodes: {what}. Nothing was changed. Restore it, or "
            + "remove the node and add it again empty.");

    string Name => $"{PersistenceIds.NameOf(_kind)} journal";

    void Begin(OtherWrite other, Action then)
    {
        var self = Self;
        DiskWait.Begin();
        try
        {
            other.Run(failure => self.Tell(
                new Continuation(failure is null ? then : () => Fail($"Writing {other.Path} failed", failure))));
        }
        finally
        {
            DiskWait.End();
        }
    }

    void ReplayInOrder(JournalEvent stored)
    {
        // Only a prefix is ever deleted: a gap means a lost vote or lost entries.
        if (_lastReplayed != 0 && LastSequenceNr != _lastReplayed + 1)
            throw Unreadable($"event {LastSequenceNr} follows event {_lastReplayed}");
        _lastReplayed = LastSequenceNr;
        Replay(stored);
    }

    void OnRecoveryCompleted()
    {
        if (_ended) return;
        if (LastSequenceNr != _lastReplayed)
        {
            OnRecoveryFailure(Unreadable($"the last event is {LastSequenceNr}, but the replay ended at event "
                + $"{_lastReplayed}"));
            return;
        }

        try
        {
            var found = Recovered();
            _claim.Find(_kind, LastSequenceNr, found);
            if (_claim.IsWatched) Claim(found);
            else Context.Parent.Tell(found, Self);
        }
        catch (Exception failure) when (failure is RaftInvariantException or JournalRefusedException or IOException
            or UnauthorizedAccessException or SerializationException)
        {
            OnRecoveryFailure(failure);
        }
    }

    /// <summary>Reports the recovery only once the journal has this process's start id, or is empty.</summary>
    void Claim(object found)
    {
        if (_claim.WhyNot(_kind, LastSequenceNr, LastStart) is { } refused)
        {
            GiveUp(refused);
            return;
        }

        if (LastSequenceNr == 0 || LastStart == _claim.Start)
        {
            Begin(_openedAt);
            return;
        }

        var asked = _claim.Now;
        WriteStartId(() => Begin(asked));

        void Begin(TimeSpan seenAt)
        {
            _claim.Begin(_kind, seenAt, isEmpty: LastSequenceNr == 0);
            var monitor = Props.Create(typeof(JournalMonitor), _kind, PersistenceId, JournalPluginId, _claim);
            Context.ActorOf(monitor.WithDispatcher(Context.Props.Dispatcher), "lookout");
            Context.Parent.Tell(found, Self);
        }
    }

    void OnEndPolled(EndPolled seen)
    {
        if (seen.Failure is { } cause)
        {
            // After a failover, the next poll may reach a server that lacks the newest rows. Only a replay compares
            // them.
            Fail($"The end of {PersistenceId} could not be read", cause);
        }
        else if (seen.Last < seen.Confirmed)
        {
            // No leadership transfer: another node's write would hide that its rows are gone, too.
            _claim.End(_kind);
            Fail($"Event {seen.Confirmed} of {PersistenceId} was confirmed, and is gone",
                new RaftStorageException("The database lost rows."));
        }
        else if (seen.Last <= LastSequenceNr)
        {
            _claim.Saw(_kind, seen.Asked);
        }
        else if (seen.Last > _claim.Tried(_kind))
        {
            GiveUp(JournalClaim.TakenOver);
        }
        else if (IsWriting)
        {
            // If it is another process's event, our write fails.
            _unproven = seen.Asked;
        }
        else
        {
            // A failed write may arrive late. Only a new replay tells whose event it is.
            _claim.End(_kind);
            Fail($"{PersistenceId} holds event {seen.Last}, and event {LastSequenceNr} is the last one that was "
                + "confirmed",
                new RaftStorageException("A write that had failed was stored after all, or another process wrote."));
        }
    }

    void GiveUp(JournalRefusedException taken)
    {
        _claim.End(_kind);
        Fail($"The {Name} of {PersistenceId} belongs to another process now", taken);
    }

    void Finish()
    {
        IsFinishing = true;
        DropQueue();
        if (!IsWriting) End();
    }

    void Fail(string what, Exception cause)
    {
        if (_ended) return;
        DropQueue();
        Context.Parent.Tell(new StorageFailed(_kind, what, cause), Self);
        End();
    }

    void End()
    {
        _ended = true;
        Context.Stop(Self);
    }

    /// <summary>A write to the vote file. If it fails, the journal fails.</summary>
    protected sealed record OtherWrite(string Path, Action<Action<Exception?>> Run);

    sealed record Continuation(Action Run) : INoSerializationVerificationNeeded;
}
