using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Detects a replay that rewrites history, as after a handler was edited without a new version. It compares the state
/// at the last finished check with the digest in the log. Until then <see cref="OutputGate"/> holds back the output.
/// </summary>
/// <remarks>
/// <para>A node that starts does not know the commit index, and need not: a leader ends a check only after it has
/// applied the check's entry. So a digest describes a committed prefix of any log that has it, even if the digest's own
/// entry is not committed, and the replay will reach that point.</para>
/// <para>A member that was away verifies only the log that it had. If it computes another state from the entries that
/// it missed, the next check finds it in the minority, and it stays up for a resync.</para>
/// </remarks>
internal sealed class ReplayCheck(NodeContext context, ActiveNode node, OwnRequests requests, CheckSchedule checks,
    ReplicaDigests digests, StateDoubt doubt, ReplayDigests stored)
{
    // The check to verify, and whether the machine has been told to capture its state there.
    CheckEnded? _expected;
    bool _isRequested;
    bool _isHashing;
    DigestReply? _found;

    // The last check with a digest in the committed log.
    CheckEnded? _lastCommitted;

    // Up to here the state is from a snapshot, or needs no further verification.
    LogIndex _settled = node.State.Applied;
    LogIndex _lastRun;
    bool _needsSnapshot;
    bool _hasRefused;

    /// <summary>Whether handlers have run whose results are still to be verified.</summary>
    public bool IsUnverified => _expected is not null && _lastRun > _settled;

    public void Start()
    {
        CheckEnded? last = null;
        var isExempt = true;
        foreach (var entry in node.State.Log.Landmarks())
        {
            if (entry is not NoteEntry { Note: CheckEnded ended }) continue;
            last = ended.Superseding(last);
            // All of them: after a rolling deployment, the last is of this build, and older commands are not.
            isExempt &= ended.Digest is not { } digest || stored.IsExempt(digest);
        }

        if (!isExempt) Expect(last);
    }

    public void OnCommitted(CheckEnded check) => _lastCommitted = check.Superseding(_lastCommitted);

    /// <summary>Called before entries go to the machine.</summary>
    /// <param name="entries">The entries. The one that begins the check is marked for a capture.</param>
    /// <returns>How many of them to send as a batch of their own, which ends at the check; 0 for none.</returns>
    public int Prepare(CommittedEntry[] entries)
    {
        if (_isRequested) return 0;
        var first = entries[0].Index;
        // A new member learns of checks as the log arrives, until it takes part in one.
        if (node.OpenedWith == LogIndex.Zero && !digests.WasChecked)
        {
            Expect(_lastCommitted is { Digest: { } digest } && _lastCommitted.Status.CheckedAt >= first
                && !stored.IsExempt(digest) ? _lastCommitted : null);
        }

        if (_expected?.Status.CheckedAt is not { } check || check > entries[^1].Index) return 0;
        var place = (int)(check - first);
        (entries[place], _isRequested) = (entries[place] with { IsCheckOver = false }, true);
        return place + 1;
    }

    /// <summary>Whether the next batch must wait. Called in log order, once the batch's failures are decided.</summary>
    public bool Holds(EntriesApplied batch)
    {
        _lastRun = LogIndex.Max(_lastRun, batch.Output?.LastRun ?? LogIndex.Zero);
        if (_expected is not { Digest: { } expected, Status.CheckedAt: var check } || batch.UpTo != check) return false;
        if (_hasRefused) return true;
        // A replica in doubt is known to lack a write. It serves nothing, and must stay up to repair itself.
        // Release 0.6 may have stored a digest just after the switch to transactions, which no replay reproduces.
        if (IsUnverified && !doubt.IsInDoubt && !batch.IsTransactional && batch.Output?.Captured is { } captured)
        {
            if (captured.State is not { } state) Skip(captured.WhyNone);
            else if (stored.ContractsOf(state.Contracts) != expected.Contracts) Skip(ReplicaDigests.NotComparable);
            else if (_found is null) return Hash(captured.Check, state);
            else if (_found.WhyNone is { } why) Skip(why);
            else if ((_found.Rows, _found.Hashes[0]) != (expected.Rows, expected.Hash) && !WillReplayAgain(batch))
                OnMismatch(check);
        }

        if (!_hasRefused) Settle(check);
        return _hasRefused;
    }

    public void OnDigest(DigestReply digest)
    {
        if (digest.Range.Check.Index == _expected?.Status.CheckedAt) _found = digest;
    }

    // With a snapshot of an accepted result, the next start needs no setting.
    public void OnApplied(EntriesApplied applied)
    {
        if (!_needsSnapshot) return;
        _needsSnapshot = false;
        requests.Snapshot(applied.UpTo);
    }

    public void OnRestored(SnapshotRestored restored) => Settle(restored.Last.Index);

    void Expect(CheckEnded? check) => _expected =
        check?.Status.CheckedAt > _settled && context.Settings.StateCheck != RaftStateCheckMode.Off ? check : null;

    void Settle(LogIndex upTo)
    {
        _settled = upTo;
        _expected = null;
        _found = null;
        _isRequested = false;
        _isHashing = false;
    }

    bool Hash(EntryId check, ComparableState state)
    {
        if (_isHashing) return true;
        context.Log.Info("node {0}: verifies its replay against the state check at index {1}, {2} rows", context.Id,
            check.Index, state.Count);
        context.Children.OpenReplayDigester().Tell(
            new MakeDigest(new DigestReply(context.Id, DigestRange.All(check)), state) { IsOfReplay = true },
            context.Self);
        _isHashing = true;
        return true;
    }

    void Skip(string? why) => context.Log.Info("node {0}: its replay is not verified, since it {1}", context.Id, why);

    // A command has run here before the record of its failure was known to be committed. At that record the node
    // replays without the command, and verifies again. The record precedes the digest (CommandFailures).
    bool WillReplayAgain(EntriesApplied batch)
    {
        var log = node.State.Log;
        for (var index = batch.UpTo.Next; index <= log.Last.Index; index = index.Next)
        {
            if (!log.IsPacked(index) && log[index] is NoteEntry { Note: FailureRecord record }
                && record.Commands.Any(failed => failed.Index < batch.UpTo
                    && batch.Output?.Commands.Writes.HasWritten(failed.Index, node.State.Applying) == true))
                return true;
        }

        return false;
    }

    void OnMismatch(LogIndex check)
    {
        var what = $"replaying entries {_settled.Next} to {check} gives another state than the group had at index "
            + $"{check}";
        var setting = context.Settings.PathOf(SettingKeys.AcceptChangedReplay);
        if (context.Settings.Get(SettingKeys.AcceptChangedReplay))
        {
            context.Log.Warning("node {0}: {1}. It continues with the new state, because {2} is on. Turn that off once "
                + "all nodes have restarted.", context.Id, what, setting);
            _needsSnapshot = node.State.Options.TakesSnapshots;
            checks.RequestCheck();
            return;
        }

        _hasRefused = true;
        node.RequestExit(new NodeExit.Stop(new RaftNodeException(RaftNodeFailure.RefusedToStart,
            $"Node \"{context.Id}\" refuses to start: {what}, which would change acknowledged results. The likely "
            + "cause is a command handler that was changed without a new Version. A handler that is not deterministic, "
            + "or a cell with a new initial value, has the same effect. Its stored state is unchanged. Restore the old "
            + "handler, and register the new one for a new Version (docs/deterministic-machines.md). The handlers of "
            + "a TransactionalStateMachine are never replayed, and can be changed freely. To accept the new state "
            + $"instead, start all nodes once with {setting} = on.")));
        // Followers that have the same build would otherwise wait for another leader to learn of it.
        if (node.State.Role == RaftRole.Leader) node.Step(AnnounceCommit.Instance);
    }
}
