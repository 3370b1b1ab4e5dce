using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Rids this node's files of what was deleted before a <see cref="Purged"/> note. It takes a snapshot after the note,
/// compacts the log up to there, and then has the log journal and the snapshot store remove what is left.
/// </summary>
/// <remarks>
/// Each poll of the client advances the work, and nothing of it is stored. So a node that restarts begins again, and
/// one whose client has gone stops.
/// </remarks>
internal sealed class NodePurge(NodeContext context, ActiveNode node, OwnRequests requests)
{
    Work? _work;

    public void OnRequest(PurgeRequest request, IActorRef client)
    {
        // The purge at a later index includes an earlier one.
        if (_work is null || _work.Index < request.Index) _work = new Work(request.Index);
        var (outcome, why) = Compact(_work) ?? RewriteFiles(_work);
        // The next poll is a new attempt.
        if (outcome == PurgeOutcome.Failed) _work = null;
        client.Tell(new PurgeReply(context.Id, request.RequestId, outcome, QuotedError.Short(why)));
    }

    public void OnStorePurged(StorePurged purged, IActorRef store)
    {
        if (_work is not { } work || work.Index != purged.Index) return;
        (store.Equals(context.Children.LogJournal) ? work.Log : work.Snapshots).OnAnswer(purged);
        if (work is { Log.IsDone: true, Snapshots.IsDone: true })
            context.Log.Info("node {0}: purged what was deleted before index {1}", context.Id, work.Index);
    }

    /// <returns>Null when the log has no entry, and no snapshot is being written, from before the note.</returns>
    (PurgeOutcome, string)? Compact(Work work)
    {
        var state = node.State;
        if (!state.Options.TakesSnapshots)
            return (PurgeOutcome.Failed, "Its state machine takes no snapshots, so it needs its whole log.");
        if (work.HasSnapshotFailed)
            return (PurgeOutcome.Failed, "It could not take or store a snapshot. Its log says why.");
        if (state.Log.Durable < work.Index || state.Applied < work.Index) return AwaitEntries();

        // The journal deletes only whole events, and the one with the note may have later entries too.
        var end = LogIndex.Min(work.End ??= state.Log.Last.Index, state.Log.Last.Index);
        if (state.Applied < end) return AwaitEntries();
        if (state.Log.Base.Index >= end && !(state.Taking?.Last.Index < work.Index)) return null;

        node.Step(new DiscardLog(end));
        if (state.Snapshot?.Last.Index >= end)
            return (PurgeOutcome.Working, "It waits until its peers and the log archive have its old log.");
        TakeSnapshot(work, end);
        context.Children.SnapshotStore.Tell(new HurrySnapshot(long.MaxValue));
        return (PurgeOutcome.Working, "It takes a snapshot.");

        (PurgeOutcome, string) AwaitEntries() => state.Leader is null
            ? (PurgeOutcome.Unavailable, "It has no leader.")
            : (PurgeOutcome.Working, "It catches up with the leader.");
    }

    (PurgeOutcome, string) RewriteFiles(Work work)
    {
        if (work.Log.TryAsk()) context.Children.LogJournal.Tell(new PurgeLog(work.Index, work.Log.Last?.LastSegment));
        if (work.Snapshots.TryAsk())
        {
            // Only a flush releases the version that a state check has read.
            if (work.Snapshots.Last is not null && node.State.Options.TablesOnDisk)
                TakeSnapshot(work, node.State.Applied);
            context.Children.SnapshotStore.Tell(new PurgeSnapshots(work.Index));
        }

        var (log, snapshots) = (work.Log.Last, work.Snapshots.Last);
        if (log?.Outcome == PurgeOutcome.Failed) return (PurgeOutcome.Failed, log.Why);
        if (snapshots?.Outcome == PurgeOutcome.Failed) return (PurgeOutcome.Failed, snapshots.Why);
        if (!work.Log.IsDone) return (PurgeOutcome.Working, log?.Why ?? "It deletes its old log.");
        if (!work.Snapshots.IsDone) return (PurgeOutcome.Working, snapshots?.Why ?? "It rewrites its snapshots.");
        return (PurgeOutcome.Done, $"{log!.Why} {snapshots!.Why}".Trim());
    }

    void TakeSnapshot(Work work, LogIndex atLeast)
    {
        if (work.AwaitsSnapshot) return;
        work.AwaitsSnapshot = true;
        requests.Snapshot(atLeast, stored =>
        {
            work.AwaitsSnapshot = false;
            work.HasSnapshotFailed |= stored is null;
        });
    }

    sealed class Work(LogIndex index)
    {
        public LogIndex Index => index;

        /// <summary>The last entry of the log when the note was applied and durable.</summary>
        public LogIndex? End { get; set; }

        public bool AwaitsSnapshot { get; set; }

        public bool HasSnapshotFailed { get; set; }

        public Part Log { get; } = new();

        public Part Snapshots { get; } = new();
    }

    /// <summary>The work of one store, which has one request at a time.</summary>
    sealed class Part
    {
        bool _isAsked;

        public StorePurged? Last { get; private set; }

        public bool IsDone => Last?.Outcome == PurgeOutcome.Done;

        public bool TryAsk()
        {
            if (_isAsked || Last is { Outcome: not PurgeOutcome.Working }) return false;
            _isAsked = true;
            return true;
        }

        public void OnAnswer(StorePurged answer)
        {
            _isAsked = false;
            if (!IsDone) Last = answer;
        }
    }
}
