using Akka.Actor;
using AkkaRaft.Diagnostics;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Sends the core's writes to the journals, and passes all storage acknowledgments to the core.</summary>
internal sealed class StorageDriver(NodeContext context, ActiveNode node, PeerAdmission admission, Resync resync,
    SnapshotTraffic snapshots, StartupStep.Ready ready)
{
    readonly JournalLatency _latency = new() { Metrics = context.Metrics };

    TimeSpan Now => context.Now.Monotonic;

    public void Start() => context.Repairs.OnReady(ready);

    public void OnTick() => context.Repairs.UpdateBasis(node.State, admission.OwnHistory ?? 0);

    /// <summary><see cref="Journals.LogJournal"/> stores the entries; its answer is <see cref="OnWritten"/>.</summary>
    public void Append(AppendToLog append)
    {
        _latency.Began(append.WriteId, Now);
        context.Metrics.Appended(append, node.State);
        context.Children.LogJournal.Tell(new Write(append));
    }

    public void Restart(RestartLog restart)
    {
        _latency.Began(restart.WriteId, Now);
        context.Children.LogJournal.Tell(new Write(restart));
    }

    public void Compact(CompactLog compact) => context.Children.LogJournal.Tell(new Write(compact));

    /// <summary><see cref="Journals.TermJournal"/> stores term and vote, and answers in the same way.</summary>
    public void Persist(PersistTerm term) => context.Children.TermJournal.Tell(new Write(term));

    public void Persist(PersistFloor floor) => context.Repairs.Store(floor, node.State.Log.Last);

    public void OnWritten(Written written)
    {
        if (resync.OnWritten(written.Input)) return;
        if (written.Event is { } stored) context.Options.Observer?.Stored(stored);
        if (written.Input is SnapshotStored taken) snapshots.OnTaken(taken.Snapshot);
        if (written.Input is EntriesPersisted persisted)
        {
            _latency.Confirmed(persisted.WriteId, Now);
            context.Traced.Stored(persisted.Last.Index);
        }

        node.Step(written.Input);
    }

    public RaftStatus AddTo(RaftStatus status) => status with { Journal = _latency.StatusAt(Now) };
}
