using AkkaRaft.Diagnostics;

namespace AkkaRaft.Node;

/// <summary>What a node says of itself, in any state. The active node is null unless it takes part.</summary>
internal sealed class NodeReports(NodeContext context, JournalOutage trouble)
{
    public RaftStatus Status(RaftRole role, ActiveNode? node)
    {
        var (now, settings, repairs) = (context.Now, context.Settings, context.Repairs);
        var status = node is not null
            ? StatusOf(role, node, now.Monotonic)
            : new RaftStatus(context.Id, role, Term.Zero, null, EntryId.Zero, LogIndex.Zero, LogIndex.Zero,
                LogIndex.Zero);
        return status with
        {
            Cluster = settings.ClusterId,
            Group = settings.GroupId,
            Address = context.Address,
            StartedAt = DateTimeOffset.FromUnixTimeMilliseconds(context.StartedAt.Utc.ToUnixTimeMilliseconds()),
            Uptime = now.Monotonic - context.StartedAt.Monotonic,
            Release = new RaftReleaseStatus(RaftReleaseStatus.Current, Formats.Newest, context.Machine.Version),
            StateCheck = context.Machine.Check,
            Machine = context.Machine.Status,
            Actions = context.Machine.ActionStatus,
            Snapshot = status.Snapshot with { Trouble = context.SnapshotTrouble },
            Journal = trouble.AddTo((node?.Latency ?? new JournalLatency()).StatusAt(now.Monotonic), now.Monotonic),
            Repair = status.Repair with
            {
                Faults = repairs.Faults,
                LastFault = repairs.LastFault is { } fault ? JournalOutage.Describe($"{fault}", null) : null,
            },
        };
    }

    public RaftExplanation Explanation(RaftRole role, ActiveNode? node) => node is not null
        ? ExplanationReport.Of(Status(role, node), node.State, context.Now)
        : new RaftExplanation(Status(role, node))
        {
            ElectionTimeoutMin = context.Settings.ElectionTimeoutMin,
            ElectionTimeoutMax = context.Settings.ElectionTimeoutMax,
        };

    public NodeProgress Progress(RaftRole role, ActiveNode? node) => node is { State: var state }
        ? new NodeProgress(Status(role, node), context.Now.Monotonic - LocalReads.FreshAt(state),
            context.Now.Monotonic - state.LeaderContact)
        : new NodeProgress(Status(role, node), null, null);

    static RaftStatus StatusOf(RaftRole role, ActiveNode node, TimeSpan now)
    {
        var status = StatusReport.Of(role, node.State, now, node.Peers.HeardAt);
        return status with
        {
            Peers = [.. status.Peers.Select(peer => peer with
            {
                Address = node.Peers.AddressOf(peer.Node) ?? peer.Address,
                WhyStopped = node.Peers.WhyStopped(peer.Node),
                Release = node.Peers.ReleaseOf(peer.Node, node.Agreement.ToldBy(peer.Node)),
            })],
            Upgrade = node.Upgrades.Status(),
            Bootstrap = node.AutoJoin.AddTo(node.Admission.BootstrapAt(now)),
            Dropped = [.. node.Peers.Dropped.OrderBy(kind => kind.Key, StringComparer.Ordinal)
                .Select(kind => new RaftDroppedMessages(kind.Key, kind.Value))],
        };
    }
}
