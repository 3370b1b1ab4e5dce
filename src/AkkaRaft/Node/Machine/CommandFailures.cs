using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// What follows when a handler throws and the machine goes on.
/// </summary>
/// <remarks>
/// <para>The next build will fix the handler, and its replay must not apply a command whose caller heard that it
/// failed. So the leader appends a <see cref="FailureRecord"/>, and answers only when that is committed.</para>
/// <para>It records only entries of its own term. It is the only node that has answered for those. An earlier leader
/// with another build may have acknowledged its own entries, and a record would take that back.</para>
/// <para>Only failures that <see cref="FailureConfirmations"/> accepts get here. Replay could not skip one that stays
/// without a record. So the node takes a snapshot that covers the entry, and asks for a state check.</para>
/// </remarks>
internal sealed class CommandFailures(NodeContext context, ActiveNode node)
{
    /// <summary>Half of the smallest frame that Akka.Remote allows.</summary>
    const int MaxRecordBytes = 16_000;

    static readonly TimeSpan BetweenReports = TimeSpan.FromSeconds(10);

    readonly Queue<FailedCommand> _toRecord = [];

    // The results that wait for a command's record: its own, and those of retries.
    readonly Dictionary<LogIndex, List<EntryResult>> _answers = [];

    readonly HashSet<LogIndex> _unrecorded = [];
    readonly Queue<(LogIndex Index, TimeSpan Since)> _byAge = [];

    // A round of replication costs as much as fifty entries. So under load a record waits for the next commands, but
    // only until the next tick.
    bool _awaitsCommands;

    TimeSpan? _reportedAt;
    long _unreported;

    /// <summary>The last failure that has no record yet, or zero.</summary>
    public LogIndex LastUnrecorded => _unrecorded.Count == 0 ? LogIndex.Zero : _unrecorded.Max();

    /// <returns>The results that may be sent now.</returns>
    public IReadOnlyList<EntryResult> OnApplied(EntriesApplied applied)
    {
        if (applied.Output is not { } output) return applied.Results;
        if (output.IsInDoubt) node.Checks.AskForCheck();
        if (!output.Thrown.IsEmpty) _awaitsCommands = applied.Results.Count > output.Thrown.Count;
        if (_answers.Count == 0 && output.Recorded.IsEmpty) return applied.Results;

        List<EntryResult> ready = new(applied.Results.Count);
        foreach (var result in applied.Results)
        {
            if (result.Failure is { Effect: FailureEffect.Unrecorded }
                && _answers.TryGetValue(result.AppliedAt ?? result.Entry.Index, out var held)) held.Add(result);
            else ready.Add(result);
        }

        foreach (var failed in output.Recorded)
        {
            _unrecorded.Remove(failed.Index);
            if (!_answers.Remove(failed.Index, out var held)) continue;
            foreach (var result in held) ready.Add(result with { Failure = failed.Failure });
        }

        return ready;
    }

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        if (!_awaitsCommands) Record([]);
    }

    /// <summary>Proposes the records that wait, in one write with these commands.</summary>
    public void Record(IReadOnlyList<Proposal> commands)
    {
        _awaitsCommands = false;
        if (_toRecord.Count > 0 && node.MayPropose)
        {
            List<Proposal> all = [];
            while (_toRecord.Count > 0)
            {
                List<FailedCommand> some = [];
                for (var bytes = 0; _toRecord.TryPeek(out var next) && (bytes += next.Size) <= MaxRecordBytes;)
                    some.Add(_toRecord.Dequeue());
                all.Add(new Proposal { Note = new FailureRecord(some), ProposalId = node.Own.Add(null) });
            }

            commands = [.. all, .. commands];
        }

        if (commands.Count > 0) node.Step(new Propose(commands));
    }

    /// <summary>The callers hear that the outcome is unknown, and those with a session ask the next leader.</summary>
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
            node.ExtraSnapshots.Cover(oldest.Index);
            node.Checks.AskForCheck();
        }
    }

    public bool CanRecord(ThrownCommand thrown) => node.State.Role == RaftRole.Leader
        && thrown is { Failure.Effect: not FailureEffect.Partial, Entry.Moment.Format: >= Formats.Tables }
        && thrown.Entry.Term == node.State.Term;

    /// <summary>The failure is the command's outcome. Called in log order, before it counts as applied.</summary>
    public void Accept(ThrownCommand thrown)
    {
        var (entry, _, _, failure) = thrown;
        if (failure.Effect == FailureEffect.Partial)
        {
            node.ExtraSnapshots.Cover(entry.Index);
            return;
        }

        _unrecorded.Add(entry.Index);
        _byAge.Enqueue((entry.Index, context.Now.Monotonic));
        if (!CanRecord(thrown)) return;
        _toRecord.Enqueue(
            new FailedCommand(entry.Index, entry.Stamp, failure with { Effect = FailureEffect.RolledBack }));
        _answers.Add(entry.Index, []);
    }

    /// <summary>Logs and counts them, whether or not they failed on other replicas.</summary>
    public void OnThrown(ImmutableList<ThrownCommand> thrown)
    {
        var now = context.Now.Monotonic;
        context.Metrics.Failed(thrown.Count);
        _unreported += thrown.Count;
        if (!(now - _reportedAt < BetweenReports)) Report(thrown[0], now);
    }

    void Report(ThrownCommand thrown, TimeSpan now)
    {
        var others = _unreported - 1;
        (_reportedAt, _unreported) = (now, 0);
        context.Log.Error(thrown.Cause, "node {0}: command {1} at index {2} threw. If only on this node, a warning "
            + "follows, and the node replays it. Otherwise it failed, and the group goes on: {3}{4}",
            context.Id, thrown.Type, thrown.Entry.Index, thrown.Failure.Effect == FailureEffect.Partial
                ? "what its handler changed before it threw stays. Register any fix of the handler for a new Version."
                : "its writes were rolled back. A fix that refuses such a command by its result needs nothing more. "
                + "Register a fix that makes it succeed for a new Version.",
            others == 0 ? "" : $" {others} other commands have failed since the last report.");
        context.Publish(new Events.CommandFailed(thrown.Entry.Id, thrown.Type.ToString(), thrown.Cause, others));
    }
}
