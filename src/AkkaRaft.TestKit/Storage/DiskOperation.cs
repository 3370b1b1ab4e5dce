namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A disk request. It is answered once, when it completes or times out; after a timeout it still takes effect.
/// </summary>
internal abstract class DiskOperation(DiskSession session, string lane)
{
    /// <summary>The name of its queue. Within a lane, operations take effect in order.</summary>
    public string Lane { get; } = lane;

    public TimeSpan Started { get; } = session.Disk.Now;

    /// <summary>Whether its latency has passed. Earlier operations of its lane may still delay it.</summary>
    public bool IsReady { get; set; }

    public bool IsAnswered { get; private set; }

    protected SimulatedDisk Disk => session.Disk;

    /// <summary>Takes effect, and answers unless the request has timed out.</summary>
    public void End()
    {
        var answer = TakeEffect();
        if (IsAnswered || session.IsDead) return;
        IsAnswered = true;
        answer();
    }

    public void TimeOut(TimeSpan after)
    {
        IsAnswered = true;
        Disk.Counters.TimedOut++;
        AnswerFailure(new TimeoutException(
            $"The simulated disk did not end the call within {after} (circuit-breaker.call-timeout). Whether it takes "
            + "effect is not known."));
    }

    /// <summary>Returns whether a crash keeps all of it. If not, all later ones of its lane are lost.</summary>
    public virtual bool Crash(bool mayBeKept) => mayBeKept;

    protected abstract Action TakeEffect();

    protected abstract void AnswerFailure(Exception cause);
}

/// <summary>
/// The result of a batch, whose outcome is unknown after a failure. <c>Rejections</c> has null for each stored write,
/// and is null without any.
/// </summary>
internal sealed record WriteResult(Exception? Failure, IReadOnlyList<Exception?>? Rejections)
{
    public static readonly WriteResult Stored = new(null, null);

    public static WriteResult Failed(Exception cause) => new(cause, null);
}

internal readonly record struct NewEvent(StoredEvent Stored, object Payload);

/// <summary>Events that are stored all or not at all.</summary>
internal sealed record NewAtomicWrite(IReadOnlyList<NewEvent> Events, Exception? Rejection);

internal sealed class WriteOperation(
    DiskSession session, string persistenceId, IReadOnlyList<NewAtomicWrite> writes, (bool Fails, int Stored) fate,
    Action<WriteResult> answer)
    : DiskOperation(session, JournalLane(persistenceId))
{
    // Rejected writes never reach the disk.
    readonly List<NewAtomicWrite> _accepted = [.. writes.Where(write => write.Rejection is null)];

    public static string JournalLane(string persistenceId) => "journal " + persistenceId;

    public override bool Crash(bool mayBeKept)
    {
        var drawn = Disk.Random.KeptByCrash(Disk.Faults, _accepted.Count);
        if (_accepted.Count == 0) return mayBeKept;
        var kept = mayBeKept && Conflict() is null ? drawn : 0;
        Store(kept);
        if (kept == _accepted.Count) Disk.Counters.KeptWhole++;
        else if (kept > 0) Disk.Counters.KeptPrefix++;
        else Disk.Counters.Lost++;
        return kept == _accepted.Count;
    }

    protected override Action TakeEffect()
    {
        var result = Write();
        return () => answer(result);
    }

    protected override void AnswerFailure(Exception cause) => answer(WriteResult.Failed(cause));

    WriteResult Write()
    {
        if (Conflict() is { } conflict)
        {
            Disk.Counters.Conflicts++;
            return WriteResult.Failed(conflict);
        }

        if (!fate.Fails)
        {
            Store(_accepted.Count);
            return _accepted.Count == writes.Count
                ? WriteResult.Stored
                : new WriteResult(null, [.. writes.Select(write => write.Rejection)]);
        }

        var stored = Math.Min(fate.Stored, _accepted.Count);
        Store(stored);
        Disk.Counters.Failed++;
        if (stored > 0) Disk.Counters.FailedButStored++;
        return WriteResult.Failed(new IOException($"The simulated disk failed to write events of {persistenceId}. "
            + "They may be on disk anyway."));
    }

    // Databases have a unique index on id and number, and refuse the second writer's whole batch.
    IOException? Conflict()
    {
        foreach (var added in _accepted.SelectMany(write => write.Events))
        {
            if (Disk.Contents.Holds(persistenceId, added.Stored.SequenceNr))
                return new IOException($"Event {added.Stored.SequenceNr} of {persistenceId} is on disk already: "
                    + "another writer wrote it. Nothing of this write was stored.");
        }

        return null;
    }

    void Store(int count)
    {
        foreach (var added in _accepted.Take(count).SelectMany(write => write.Events))
        {
            Disk.Contents.Add(persistenceId, added.Stored);
            Disk.Counters.Events++;
            Disk.Counters.Bytes += added.Stored.Payload.Size;
            Disk.EventStored?.Invoke(persistenceId, added.Stored.SequenceNr, added.Payload);
        }
    }
}

/// <summary>The result of a replay. After a failure it has the events read until then.</summary>
internal sealed record ReadResult(IReadOnlyList<StoredEvent> Events, long HighestSequenceNr, Exception? Failure);

/// <summary>Reads events. It waits for unfinished writes of the same id, like Akka.Persistence.Sql.</summary>
internal sealed class ReadOperation(
    DiskSession session, string persistenceId, long from, long to, long max, (bool Fails, double After) fate,
    Action<ReadResult> answer)
    : DiskOperation(session, WriteOperation.JournalLane(persistenceId))
{
    protected override Action TakeEffect()
    {
        var result = Read();
        return () => answer(result);
    }

    protected override void AnswerFailure(Exception cause) => answer(new ReadResult([], 0, cause));

    ReadResult Read()
    {
        var events = Disk.Contents.Read(persistenceId, from, to, max);
        var highest = Disk.Contents.HighestSequenceNr(persistenceId);
        if (!fate.Fails) return new ReadResult(events, highest, null);
        Disk.Counters.ReadErrors++;
        var read = (int)(fate.After * (events.Count + 1));
        return new ReadResult([.. events.Take(read)], highest,
            new IOException($"The simulated disk failed to read {persistenceId} after {read} events."));
    }
}

internal sealed class LoadOperation(
    DiskSession session, string persistenceId, Predicate<Akka.Persistence.SnapshotMetadata> fits, bool fails,
    Action<StoredSnapshot?, Exception?> answer)
    : DiskOperation(session, ChangeOperation.SnapshotLane(persistenceId))
{
    protected override Action TakeEffect()
    {
        if (fails)
        {
            Disk.Counters.ReadErrors++;
            return () =>
                AnswerFailure(new IOException($"The simulated disk failed to read a snapshot of {persistenceId}."));
        }

        var found = Disk.Contents.Load(persistenceId, fits);
        return () => answer(found, null);
    }

    protected override void AnswerFailure(Exception cause) => answer(null, cause);
}

/// <summary>An atomic change: a deletion, or the saving of a snapshot.</summary>
internal sealed class ChangeOperation(
    DiskSession session, string lane, string what, Action change, (bool Fails, int Stored) fate,
    Action<Exception?> answer) : DiskOperation(session, lane)
{
    public static string SnapshotLane(string persistenceId) => "snapshots " + persistenceId;

    public override bool Crash(bool mayBeKept)
    {
        var drawn = Disk.Random.KeptByCrash(Disk.Faults, 1) > 0;
        var kept = mayBeKept && drawn;
        if (kept) change();
        if (kept) Disk.Counters.KeptWhole++;
        else Disk.Counters.Lost++;
        return kept;
    }

    protected override Action TakeEffect()
    {
        if (!fate.Fails || fate.Stored > 0) change();
        if (!fate.Fails) return () => answer(null);
        Disk.Counters.Failed++;
        if (fate.Stored > 0) Disk.Counters.FailedButStored++;
        return () =>
            AnswerFailure(new IOException($"The simulated disk failed to {what}. It may have happened anyway."));
    }

    protected override void AnswerFailure(Exception cause) => answer(cause);
}

/// <summary>A request of a <see cref="SimulatedFolder"/>, which itself knows what a crash keeps.</summary>
internal sealed class FileOperation(SimulatedDisk disk, string folder, Action what)
    : DiskOperation(new DiskSession(disk, TimeSpan.MaxValue), folder)
{
    protected override Action TakeEffect()
    {
        what();
        return () => { };
    }

    protected override void AnswerFailure(Exception cause)
    {
    }
}
