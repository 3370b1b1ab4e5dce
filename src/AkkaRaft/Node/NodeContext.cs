using Akka.Actor;
using Akka.Event;
using AkkaRaft.Events;
using AkkaRaft.Metrics;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>What the parts of a node share, for the life of its actor. Only that actor's thread uses it.</summary>
internal sealed class NodeContext
{
    public NodeContext(RaftNodeOptions options, IActorContext actor, FSM<RaftRole, NodeData> timers,
        ILoggingAdapter log)
    {
        (Options, Settings, Self, System, Timers, Log) =
            (options, options.Settings, actor.Self, actor.System, timers, log);
        Incarnation = options.Entropy();
        Bundler = Bundler.Of(System);
        Hints = new AddressHints { Moved = options.Addresses?.Moved ?? [] };
        Children = new NodeChildren(actor, options);
        Repairs = new NodeRepairs(options, Children, log);
        Machine = new MachineDriver(this);
        Metrics = new NodeMetrics(Settings)
        {
            Activity = options.Activity,
            Clock = () => options.Time.GetElapsedTime(0),
            CorruptionsFound = () => Repairs.Faults,
            Actions = () => Machine.ActionStatus,
            IsMachineUnhealthy = () => Machine.Status.Trouble is not null,
            HasDiverged = () => Machine.Check.Divergence is not null,
        };
        Traced = new TracedCommands(Settings, () => Now);
        Connections = new ClientConnections(Settings.MaxInflightAnswerBytes, Settings.AppendMaxBytes,
            2 * Settings.MaxPendingReads);
        MembershipEvents = new MembershipEvents(this);
        StartedAt = Now;
    }

    public RaftNodeOptions Options { get; }

    public RaftSettings Settings { get; }

    public NodeId Id => Settings.NodeId;

    public string Address => Options.Address;

    public ulong Incarnation { get; }

    public Instant StartedAt { get; }

    public Instant Now => new(Options.Time.GetElapsedTime(0), Options.Time.GetUtcNow());

    public IActorRef Self { get; }

    public ActorSystem System { get; }

    public Bundler Bundler { get; }

    public FSM<RaftRole, NodeData> Timers { get; }

    public ILoggingAdapter Log { get; }

    public NodeChildren Children { get; }

    public MachineDriver Machine { get; }

    public NodeRepairs Repairs { get; }

    public NodeMetrics Metrics { get; }

    public TracedCommands Traced { get; }

    public AddressHints Hints { get; }

    public PeerMemory Memory { get; } = new();

    public MembershipEvents MembershipEvents { get; }

    public ClientConnections Connections { get; }

    public LeaderSubscribers Askers { get; } = new();

    /// <summary>Outbox attempts canceled by a loss of leadership, not a crash; reported to the next leader.</summary>
    public SortedSet<ActionOrdinal> SurvivedAttempts { get; } = [];

    /// <summary>Why the last snapshot failed; null after one that succeeded.</summary>
    public string? SnapshotTrouble { get; set; }

    /// <summary>What was known to be committed when the node last started over to replay its log.</summary>
    public EntryId KnownCommitted { get; set; } = EntryId.Zero;

    public ReplayHistory Replays { get; } = new();

    /// <summary>How the last resync ended. One that succeeds makes the node start over.</summary>
    public Model.ResyncReply? LastResync { get; set; }

    /// <summary>Sends a message of a client's kind to another node.</summary>
    public void Tell(string? address, object message)
    {
        if (address is not null) Options.NodeAt(address).Tell(message, Self);
    }

    public void Publish(RaftEvent happened)
    {
        var told = happened with { Cluster = Settings.ClusterId, Group = Settings.GroupId, Node = Id, At = Now.Utc };
        Options.Activity.Note(told);
        System.EventStream.Publish(told);
    }
}
