using Akka.Actor;
using Akka.Event;
using AkkaRaft.Diagnostics;

namespace AkkaRaft.Node;

/// <summary>
/// Answers status requests in every state, and refuses the requests that no part has accepted. The parts are
/// null while the node recovers or stops.
/// </summary>
internal sealed class NodeReports(NodeContext context, RetainedState retained, JournalOutage outage)
{
    readonly RaftSettings _settings = context.Settings;

    public void Answer(object message, IActorRef sender, RaftRole role, NodeParts? active)
    {
        switch (message)
        {
            case IGroupRequest stray when IsStray(stray):
                RefuseStray(stray, sender, active);
                break;
            case WhoLeadsRequest:
                sender.Tell(new LeaderReply(context.Id, LeaderHint.Nobody()));
                break;
            case StatusRequest:
                sender.Tell(new StatusReply(Status(role, active)));
                break;
            case ExplainRequest:
                sender.Tell(new ExplainReply(Explanation(Status(role, active), active?.Node.State)));
                break;
            case ActivityRequest:
                sender.Tell(new ActivityReply(context.Options.Activity.Report(context.Id, context.Now)));
                break;
            case TellProgress progress:
                progress.Answer.TrySetResult(Progress(Status(role, active), active?.Node.State)
                    with { WhyNotFit = active?.Standby.WhyNotReady });
                break;
            case ReadCommitted read:
                read.Answer.TrySetResult(null);
                break;
            case BackupChunkRequest when role != RaftRole.Stopping:
                break;   // the client retries, and the snapshot may be readable again after the recovery
            case IRefusable request:
                sender.Tell(request.Refuse(context.Id, active?.LeaderHints.Current ?? LeaderHint.Nobody(),
                    $"Node {context.Id} is {role.ToString().ToLowerInvariant()}."));
                break;
            case Storage.SnapshotWarning warning when role == RaftRole.Recovering:
                context.Log.Warning(warning.Cause, "node {0}: {1}", context.Id, warning.What);
                break;
            case UnreadableMessage unreadable:
                context.Log.Debug("Node {0} got a message \"{1}\" that it cannot read: {2}", context.Id,
                    unreadable.Manifest, unreadable.Reason);
                active?.Peers.Drop($"unreadable \"{unreadable.Manifest}\"",
                    $"A message \"{unreadable.Manifest}\" could not be read and was dropped: "
                    + $"{unreadable.Reason.TrimEnd('.')}.");
                break;
        }
    }

    /// <summary>Whether the request is meant for another cluster or group.</summary>
    public bool IsStray(IGroupRequest request) => StrayRequest.Is(request, _settings.ClusterId, _settings.GroupId);

    public void RefuseStray(IGroupRequest request, IActorRef sender, NodeParts? active)
    {
        active?.Peers.Drop("request for another cluster",
            $"{StrayRequest.What(request)}, sent by {sender}, was refused: this is node {context.Id} of group "
            + $"\"{_settings.GroupId}\" in cluster \"{_settings.ClusterId}\". Check the client's addresses and "
            + "cluster id.");
        if (StrayRequest.Answer(request, context.Id, _settings.ClusterId, _settings.GroupId) is { } answer)
            sender.Tell(answer);
    }

    RaftStatus Status(RaftRole role, NodeParts? active)
    {
        var (now, repairs) = (context.Now.Monotonic, context.Repairs);
        var status = active is not null
            ? StatusOfRunning(role, active, now)
            : new RaftStatus(context.Id, role, Term.Zero, null, EntryId.Zero, LogIndex.Zero, LogIndex.Zero,
                LogIndex.Zero) { Journal = new JournalLatency().StatusAt(now) };
        return status with
        {
            Cluster = _settings.ClusterId,
            Group = _settings.GroupId,
            Address = context.Address,
            StartedAt = DateTimeOffset.FromUnixTimeMilliseconds(context.StartedAt.Utc.ToUnixTimeMilliseconds()),
            Uptime = now - context.StartedAt.Monotonic,
            Release = new(RaftReleaseStatus.Current, context.Options.HighestFormat, context.Machine.Version)
                { Build = active?.Peers.Build.ToString("x16", CultureInfo.InvariantCulture)[^8..] },
            Resources = context.Resources,
            Clock = context.ClockStatus,
            PlainPeers = context.Options.PlainPeers(),
            StateCheck = context.Machine.Check,
            Machine = context.Machine.Status,
            Projections = context.Projections.Status(),
            Actions = context.Machine.ActionStatus with { NeededKeyBytes = status.Actions.NeededKeyBytes },
            Snapshot = status.Snapshot with { Trouble = retained.Snapshots.Error },
            Journal = outage.AddTo(status.Journal, now),
            Repair = status.Repair with
            {
                Faults = repairs.Faults,
                LastFault = repairs.LastFault is { } fault ? QuotedError.Short($"{fault}") : null,
            },
        };
    }

    static RaftStatus StatusOfRunning(RaftRole role, NodeParts parts, TimeSpan now)
    {
        var (state, agreement) = (parts.Node.State, parts.Agreement);
        var status = StatusReport.Of(role, state, now, parts.Peers.HeardAt) with
        {
            Upgrade = new RaftUpgradeStatus(state.LastMoment.Format, agreement.Version)
                { IsTransactional = agreement.IsTransactional },
        };
        status = parts.Storage.AddTo(status);
        status = parts.AutoJoin.AddTo(status);
        status = parts.PeerTraffic.AddTo(status);
        status = parts.CutOffWatch.AddTo(status);
        status = parts.Indexes.AddTo(status);
        if (parts.Leadership is { } leadership) status = leadership.AddTo(status);
        // After the leadership, whose list of what a deployment holds up it extends.
        return parts.Standby.AddTo(status);
    }

    RaftExplanation Explanation(RaftStatus status, NodeState? state) => state is not null
        ? ExplanationReport.Of(status, state, context.Now)
        : new RaftExplanation(status)
        {
            ElectionTimeoutMin = _settings.ElectionTimeoutMin,
            ElectionTimeoutMax = _settings.ElectionTimeoutMax,
        };

    NodeProgress Progress(RaftStatus status, NodeState? state) => state is not null
        ? new NodeProgress(status, context.Now.Monotonic - LocalReads.FreshAt(state),
            context.Now.Monotonic - state.LeaderContact)
        : new NodeProgress(status, null, null);
}
