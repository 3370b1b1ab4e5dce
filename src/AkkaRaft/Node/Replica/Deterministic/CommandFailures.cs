using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Makes a command's failure permanent, when its handler has thrown and the machine continues.</summary>
/// <remarks>
/// <para>The next build will fix the handler, and its replay must not apply a command whose caller was told that it
/// failed. So the leader appends a <see cref="FailureRecord"/>, and answers only when that is committed.</para>
/// <para>It records only entries of its own term, for which no other node has answered. An earlier leader with another
/// build may have acknowledged its own entries, and a record would revoke that.</para>
/// <para>Only failures that <see cref="FailureConfirmations"/> accepts get here. Replay could not skip one that stays
/// without a record. So the node takes a snapshot that covers the entry, and asks for a state check.</para>
/// </remarks>
internal sealed class CommandFailures(NodeContext context, ActiveNode node, ProposalQueue proposals,
    CheckSchedule checks)
{
    /// <summary>Half of the smallest frame that Akka.Remote allows.</summary>
    const int MaxRecordBytes = 16_000;

    readonly Queue<FailedCommand> _toRecord = [];

    // The results that wait for a command's record: its own, and those of retries.
    readonly Dictionary<LogIndex, List<EntryResult>> _answers = [];

    readonly HashSet<LogIndex> _unrecorded = [];
    readonly Queue<(LogIndex Index, TimeSpan Since)> _byAge = [];

    // A round of replication costs as much as fifty entries. So under load a record waits for the next commands, but
    // only until the next tick.
    bool _awaitsCommands;

    readonly Throttle _reports = new(TimeSpan.FromSeconds(10));
    long _unreported;

    /// <summary>The last failure that has no record yet, or zero.</summary>
    public LogIndex LastUnrecorded => _unrecorded.Count == 0 ? LogIndex.Zero : _unrecorded.Max();

    /// <summary>The last failure that will get no record, so that a snapshot must cover it; or zero.</summary>
    public LogIndex NeedsSnapshot { get; private set; }

    /// <summary>Holds back the results of failed commands until their record is applied.</summary>
    /// <returns>The results that may be sent now.</returns>
    public IReadOnlyList<EntryResult> ReleaseResults(EntriesApplied applied)
    {
        if (applied.Output is not { Commands: var report } output) return applied.Results;
        if (report.IsInDoubt) checks.RequestCheck();
        if (!report.Thrown.IsEmpty) _awaitsCommands = applied.Results.Count > report.Thrown.Count;
        // The records must precede the result of a state check, whose digest lacks those commands.
        if (output.Captured is not null) _awaitsCommands = false;
        if (_answers.Count == 0 && report.Recorded.IsEmpty) return applied.Results;

        List<EntryResult> ready = new(applied.Results.Count);
        foreach (var result in applied.Results)
        {
            if (result.Failure is { Effect: FailureEffect.Unrecorded }
                && _answers.TryGetValue(result.AppliedAt ?? result.Entry.Index, out var held)) held.Add(result);
            else ready.Add(result);
        }

        foreach (var failed in report.Recorded)
        {
            _unrecorded.Remove(failed.Index);
            if (!_answers.Remove(failed.Index, out var held)) continue;
            foreach (var result in held) ready.Add(result with { Failure = failed.Failure });
        }

        return ready;
    }

    public void RecordIfDue()
    {
        if (_awaitsCommands || _toRecord.Count == 0) return;
        AddRecords();
        proposals.Submit();
    }

    /// <summary>Adds the pending failure records to the next batch of proposals.</summary>
    public void AddRecords()
    {
        _awaitsCommands = false;
        while (_toRecord.Count > 0 && proposals.MayPropose)
        {
            List<FailedCommand> some = [];
            for (var bytes = 0; _toRecord.TryPeek(out var next) && (bytes += next.Size) <= MaxRecordBytes;)
                some.Add(_toRecord.Dequeue());
            proposals.Add(new Proposal { Note = new FailureRecord(some) });
        }
    }

    /// <summary>Callers get an unknown outcome, and those with a session retry at the next leader.</summary>
    public void OnLeadershipLost()
    {
        _toRecord.Clear();
        _answers.Clear();
    }

    public void OnTick()
    {
        _awaitsCommands = false;
        while (_byAge.TryPeek(out var oldest)
            && context.Now.Monotonic - oldest.Since >= context.Settings.ElectionTimeoutMax)
        {
            if (!_unrecorded.Remove(_byAge.Dequeue().Index)) continue;
            NeedsSnapshot = LogIndex.Max(NeedsSnapshot, oldest.Index);
            checks.RequestCheck();
        }
    }

    public bool CanRecord(ThrownCommand thrown) => node.State.Role == RaftRole.Leader
        && thrown.Failure.Effect != FailureEffect.Partial && thrown.Entry.Term == node.State.Term;

    /// <summary>The failure is the command's outcome. Called in log order, before it counts as applied.</summary>
    public void Accept(ThrownCommand thrown)
    {
        var (entry, _, _, failure) = thrown;
        if (failure.Effect == FailureEffect.Partial)
        {
            NeedsSnapshot = LogIndex.Max(NeedsSnapshot, entry.Index);
            return;
        }

        _unrecorded.Add(entry.Index);
        _byAge.Enqueue((entry.Index, context.Now.Monotonic));
        if (!CanRecord(thrown)) return;
        _toRecord.Enqueue(
            new FailedCommand(entry.Index, entry.Stamp, failure with { Effect = FailureEffect.RolledBack }));
        _answers.Add(entry.Index, []);
    }

    /// <summary>Logs and counts commands that threw, whether or not they failed on other replicas.</summary>
    public void Report(ImmutableList<ThrownCommand> thrown)
    {
        thrown = thrown.RemoveAll(command => command.Cause is RequestRefusedException);
        if (thrown.IsEmpty) return;
        context.Metrics.Failed(thrown.Count);
        _unreported += thrown.Count;
        if (_reports.TryPass(context.Now.Monotonic)) Log(thrown[0]);
    }

    void Log(ThrownCommand thrown)
    {
        var others = _unreported - 1;
        _unreported = 0;
        context.Log.Error(thrown.Cause, "node {0}: command {1} at index {2} threw. If only on this node, a warning "
            + "follows, and the node replays it. Otherwise it failed, and the group continues: {3}{4}",
            context.Id, thrown.Type, thrown.Entry.Index, thrown.Failure.Effect == FailureEffect.Partial
                ? "what its handler changed before it threw stays. Register any fix of the handler for a new Version."
                : "its writes were rolled back. A fix that refuses such a command by its result needs nothing more. "
                + "Register a fix that makes it succeed for a new Version.",
            others == 0 ? "" : $" {others} other commands have failed since the last report.");
        context.Publish(new Events.CommandFailed(thrown.Entry.Id, thrown.Type.ToString(),
            UserErrors.Restore(thrown.Cause), others));
    }
}
