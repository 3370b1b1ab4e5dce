using Akka.Actor;
using AkkaRaft.Diagnostics;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Sends the core's writes to the journals, and passes all storage acknowledgments to the core.</summary>
internal sealed class StorageDriver(NodeContext context, ActiveNode node, PeerAdmission admission, Resync resync,
    SnapshotTraffic snapshots, StartupStep.Ready ready) : INodeFeature
{
    readonly JournalLatency _latency = new() { Metrics = context.Metrics };

    TimeSpan Now => context.Now.Monotonic;

    public void Start() => context.Repairs.OnReady(ready);

    public void OnTick() => context.Repairs.UpdateBasis(node.State, admission.OwnHistory ?? 0);

    public bool OnEffect(Effect effect)
    {
        switch (effect)
        {
            case AppendToLog append:
                _latency.Began(append.WriteId, Now);
                context.Metrics.Appended(append, node.State);
                context.Children.LogJournal.Tell(new Write(append));
                return true;
            case RestartLog restart:
                _latency.Began(restart.WriteId, Now);
                context.Children.LogJournal.Tell(new Write(restart));
                return true;
            case CompactLog compact:
                context.Children.LogJournal.Tell(new Write(compact));
                return true;
            case PersistTerm persist:
                context.Children.TermJournal.Tell(new Write(persist));
                return true;
            case PersistFloor floor:
                context.Repairs.Store(floor, node.State.Log.Last);
                return true;
            default:
                return false;
        }
    }

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is not Written written || !context.Children.IsStorage(sender)) return false;
        if (resync.OnWritten(written.Input)) return true;
        if (written.Event is { } stored) context.Options.Observer?.Stored(stored);
        if (written.Input is SnapshotStored taken) snapshots.OnTaken(taken.Snapshot);
        if (written.Input is EntriesPersisted persisted)
        {
            _latency.Confirmed(persisted.WriteId, Now);
            context.Traced.Stored(persisted.Last.Index);
        }

        node.Step(written.Input);
        return true;
    }

    public RaftStatus AddTo(RaftStatus status) => status with { Journal = _latency.StatusAt(Now) };
}
