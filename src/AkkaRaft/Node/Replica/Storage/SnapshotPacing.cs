using Akka.Actor;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Speeds up a snapshot that the log outruns (<see cref="LogBudget"/>), and warns of what is slow.</summary>
internal sealed class SnapshotPacing(NodeContext context, ActiveNode node)
{
    readonly Throttle _slowSnapshots = new(TimeSpan.FromMinutes(1));
    readonly Throttle _slowPeers = new(TimeSpan.FromMinutes(1));
    int _slowTransfers;

    public void OnTick()
    {
        var (state, now) = (node.State, context.Now.Monotonic);
        if (state.Budget.WantedBytes is > 0 and var wanted)
            context.Children.SnapshotStore.Tell(new HurrySnapshot(wanted));
        if (state.Budget.IsWaiting && _slowSnapshots.TryPass(now))
        {
            context.Log.Warning("node {0}: its log grows faster than its snapshot can be written, so it slows down "
                + "commands to keep the log in memory bounded. Use a faster disk or tables on disk, or raise {1}.",
                context.Id, context.Settings.PathOf(SettingKeys.SnapshotMaxLogBytes));
        }

        if (state.SlowTransfers == _slowTransfers || !_slowPeers.TryPass(now)) return;
        _slowTransfers = state.SlowTransfers;
        context.Log.Warning("node {0}: a peer received a snapshot more slowly than the log grew, and starts again with "
            + "a newer one. If this repeats, the peer cannot catch up: reduce the load, or raise {1} and {2}.",
            context.Id, context.Settings.PathOf(SettingKeys.SnapshotMaxLogBytes),
            context.Settings.PathOf(SettingKeys.SnapshotMaxIntervals));
    }
}
