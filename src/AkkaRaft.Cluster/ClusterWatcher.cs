using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using AkkaRaft.Cluster.Claims;
using AkkaRaft.Cluster.Events;
using AkkaRaft.Cluster.Piloting;
using AkkaRaft.Events;
using AkkaRaft.Node;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaRaft.Cluster;

/// <summary>Follows Akka.Cluster for one group: sends address hints and runs the membership autopilot.</summary>
internal sealed class ClusterWatcher(RaftClusterGroup attached) : UntypedActor, IWithTimers
{
    readonly RaftGroup _group = attached.Group;
    readonly RaftClusterSettings _settings = attached.Settings;
    readonly TimeProvider _time = RaftSetup.Of(Context.System).TimeProvider;
    readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly ClusterMembers _members = new();

    GossipView _view = GossipView.Empty;
    AutopilotMemory _memory = AutopilotMemory.Empty;
    RaftClusterStatus _status = RaftClusterStatus.Nothing;
    bool _isBusy;

    public ITimerScheduler Timers { get; set; } = null!;

    NodeId Node => _group.Settings.NodeId;

    TimeSpan Now => _time.GetElapsedTime(0);

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(LeaderChanged));
        _group.WhenStopped.PipeTo(Self);
        if (_settings.Autopilot) Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, _settings.Interval);
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.CurrentClusterState state:
                _members.Begin(state);
                OnCluster();
                if (state.Members.Any(member => member.UniqueAddress == _cluster.SelfUniqueAddress
                    && member.Status == MemberStatus.Leaving)) OnLeaving();
                break;
            case ClusterEvent.IMemberEvent changed:
                _members.On(changed);
                OnCluster();
                if (changed is ClusterEvent.MemberLeft && changed.Member.UniqueAddress == _cluster.SelfUniqueAddress)
                    OnLeaving();
                break;
            case ClusterEvent.IReachabilityEvent changed:
                _members.On(changed);
                OnCluster();
                break;
            case LeaderChanged led when led.Group == _group.Settings.GroupId && led.Node == Node:
                // A leaving node may win an election if others do not know of it, or cannot lead.
                if (_status.IsLeaving && led.Leader == Node) TransferBeforeStop();
                break;
            case Tick when !_isBusy:
                _isBusy = true;
                _group.GetStatus(_settings.ActionTimeout)
                    .PipeTo(Self, success: status => new Polled(status), failure: _ => new Polled(null));
                break;
            case Polled polled:
                OnStatus(polled.Status);
                break;
            case Acted acted:
                OnActed(acted);
                break;
            case RaftNodeStopped:
                Context.Stop(Self);
                break;
        }
    }

    void OnCluster()
    {
        var before = _view;
        _view = GossipView.Of(_members.Peers, _settings);
        SendAddressHints(before);
        if (!before.Problems.SequenceEqual(_view.Problems))
        {
            foreach (var problem in _view.Problems.Except(before.Problems))
                _log.Warning("group {0}: {1}.", _group.Settings.GroupId, problem);
            if (_view.Problems.IsEmpty)
                _log.Info("group {0}: the roles of all cluster members are valid again", _group.Settings.GroupId);
            Publish(new ClusterProblemsChanged(_view.Problems));
        }

        SetStatus(_status with { Members = [.. _view.Nodes.Values], Problems = _view.Problems });
    }

    /// <summary>A hint makes the node send a handshake to a member that has moved or is reachable again.</summary>
    void SendAddressHints(GossipView before)
    {
        foreach (var (id, member) in _view.Nodes)
        {
            if (id == Node || !member.IsReachable) continue;
            if (before.Nodes.TryGetValue(id, out var known) && known.IsReachable && known.Address == member.Address)
                continue;
            _group.Hint(id, member.Address);
        }

        foreach (var gone in before.Nodes.Keys.Where(id => id != Node && !_view.Nodes.ContainsKey(id)))
            _group.Hint(gone, null);
    }

    void OnLeaving()
    {
        if (_status.IsLeaving) return;
        SetStatus(_status with { IsLeaving = true });
        TransferBeforeStop();
    }

    void TransferBeforeStop()
    {
        _log.Info("node {0}: its cluster member is leaving; a leader transfers leadership first", Node);
        _ = _group.TransferBeforeStop();
    }

    void OnStatus(RaftStatus? status)
    {
        _isBusy = false;
        if (status is null) return;   // recovering or stopping, so no leader
        var (decision, memory) = ClusterAutopilot.Decide(
            new AutopilotView
            {
                Status = status,
                Claims = ClusterAutopilot.ClaimsOf(_view),
                Disputed = _view.Disputed,
                Now = Now,
                SilentAfter = _group.Settings.ElectionTimeoutMax,
                IsLeaving = _status.IsLeaving,
            }, _memory, _settings);
        _memory = memory;
        if (decision.Reason != _status.LastDecision?.Reason)
            _log.Debug("group {0}: autopilot: {1}", _group.Settings.GroupId, decision.Reason);
        SetStatus(_status with { LastDecision = decision, DecidedAt = _time.GetUtcNow() });
        if (decision.Action is not { } action) return;

        _isBusy = true;
        _log.Info("group {0}: autopilot {1}: {2}", _group.Settings.GroupId, action.What, decision.Reason);
        SetStatus(_status with
            { LastAction = new RaftAutopilotResult(action, decision.Reason, IsOver: false, Failure: null) });
        Publish(new AutopilotActs(action, decision.Reason));
        _group.Client.ChangeMembers(action.Change, _settings.ActionTimeout)
            .PipeTo(Self, success: configuration => new Acted(action, decision.Reason, configuration, null),
                failure: failure => new Acted(action, decision.Reason, null, failure));
    }

    void OnActed(Acted acted)
    {
        _isBusy = false;
        SetStatus(_status with
            { LastAction = new RaftAutopilotResult(acted.Action, acted.Reason, IsOver: true, acted.Failure) });
        if (acted.Failure is { } failure)
        {
            // Losing a race with another change is no reason to back off.
            if (failure is not MembershipChangeException { Failure: MembershipChangeFailure.ConfigurationChanged })
                _memory = _memory.Failed(acted.Action.What, Now);
            _log.Warning("group {0}: autopilot {1}: failed, and will be retried: {2}",
                _group.Settings.GroupId, acted.Action.What, failure.Message);
            Publish(new AutopilotFailed(acted.Action, failure));
            return;
        }

        _log.Info("group {0}: autopilot {1}: done, the members are {2}", _group.Settings.GroupId, acted.Action.What,
            acted.Configuration);
        Publish(new AutopilotActed(acted.Action, acted.Configuration!));
        Self.Tell(Tick.Instance);
    }

    void SetStatus(RaftClusterStatus status) => attached.SetStatus(_status = status);

    void Publish(RaftEvent raftEvent) => Context.System.EventStream.Publish(raftEvent with
    {
        Cluster = _group.Settings.ClusterId, Group = _group.Settings.GroupId, Node = Node, At = _time.GetUtcNow(),
    });

    sealed record Tick : INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }

    /// <summary>The result of polling the node's status; null if the node did not answer.</summary>
    sealed record Polled(RaftStatus? Status) : INoSerializationVerificationNeeded;

    sealed record Acted(RaftAutopilotAction Action, string Reason, RaftConfiguration? Configuration, Exception? Failure)
        : INoSerializationVerificationNeeded;
}
