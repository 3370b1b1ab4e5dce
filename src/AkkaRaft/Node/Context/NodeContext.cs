using Akka.Actor;
using Akka.Event;
using AkkaRaft.Events;
using AkkaRaft.Metrics;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>
/// A node's environment: settings, clock, log, timers, metrics and child actors. It holds no part, lives as long as
/// the node actor, and is used only on that actor's thread.
/// </summary>
internal sealed class NodeContext
{
    public NodeContext(RaftNodeOptions options, IActorContext actor, INodeTimers timers,
        ILoggingAdapter log)
    {
        (Options, Self, System, Timers, Log) = (options, actor.Self, actor.System, timers, log);
        Settings = ResourceWatch.FitToHeap(options.Settings, options.Resources().HeapLimit);
        Incarnation = options.Entropy();
        Bundler = Bundler.Of(System);
        Hints = new AddressHints { Moved = options.Addresses?.Moved ?? [] };
        Children = new NodeChildren(actor, options);
        Repairs = new NodeRepairs(options, Children, log);
        Machine = new MachineDriver(this);
        Projections = new ProjectionBoard(options.Projections, options.Time);
        Metrics = new NodeMetrics(Settings)
        {
            Activity = options.Activity,
            Clock = () => options.Time.GetElapsedTime(0),
            CorruptionsFound = () => Repairs.Faults,
            Actions = () => Machine.ActionStatus,
            IsMachineUnhealthy = () => Machine.Status.Trouble is not null,
            Held = () => RaftHold.Of(Id, Machine.ActionStatus, Machine.Indexes, Machine.Status, Projections.Status()),
            Projections = Projections.Status,
            HasDiverged = () => Machine.Check.Divergence is not null,
            Surroundings = new(Settings, () => Leaderless, () => ClockStatus, () => Resources),
        };
        Traced = new TracedCommands(Settings, () => Now);
        StartedAt = Now;
    }

    public RaftNodeOptions Options { get; }

    public RaftSettings Settings { get; }

    public NodeId Id => Settings.NodeId;

    public string Address => Options.Address;

    public ulong Incarnation { get; }

    public Instant StartedAt { get; }

    public Instant Now => new(Monotonic, Options.Time.GetUtcNow());

    public TimeSpan Monotonic => Options.Time.GetElapsedTime(0);

    public IActorRef Self { get; }

    public ActorSystem System { get; }

    public Bundler Bundler { get; }

    public INodeTimers Timers { get; }

    public ILoggingAdapter Log { get; }

    public NodeChildren Children { get; }

    public MachineDriver Machine { get; }

    public ProjectionBoard Projections { get; }

    public NodeRepairs Repairs { get; }

    public NodeMetrics Metrics { get; }

    public TracedCommands Traced { get; }

    public AddressHints Hints { get; }

    /// <summary>The last measurement. Other threads may read it.</summary>
    public RaftResources Resources { get; set; } = RaftResources.Unknown;

    /// <inheritdoc cref="Resources" />
    public RaftClockStatus ClockStatus { get; set; } = RaftClockStatus.Unknown;

    /// <inheritdoc cref="Resources" />
    public RaftLeaderlessStatus? Leaderless { get; set; }

    /// <summary>Sends a message to another node directly, without a peer header or bundling.</summary>
    public void Tell(string? address, object message)
    {
        if (address is not null) Bundler.TellNow(Options.NodeAt(address), message, Self);
    }

    public void Publish(RaftEvent raftEvent)
    {
        var stamped = raftEvent with
            { Cluster = Settings.ClusterId, Group = Settings.GroupId, Node = Id, At = Now.Utc };
        Options.Activity.Note(stamped);
        System.EventStream.Publish(stamped);
    }
}
