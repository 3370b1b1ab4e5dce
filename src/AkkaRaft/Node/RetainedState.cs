namespace AkkaRaft.Node;

/// <summary>
/// State that survives an internal restart, in which the node reopens its journals and recreates its core and its
/// other parts. It lives as long as the node actor.
/// </summary>
internal sealed class RetainedState(NodeContext context)
{
    public PeerMemory PeerMemory { get; } = new();

    public MembershipEvents MembershipEvents { get; } = new(context);

    public ClientConnections Connections { get; } = new(context.Settings.MaxInflightAnswerBytes,
        context.Settings.AppendMaxBytes, 2 * context.Settings.MaxPendingReads);

    public LeaderSubscribers LeaderSubscribers { get; } = new();

    /// <summary>Outbox attempts canceled by a loss of leadership, not a crash; reported to the next leader.</summary>
    public SortedSet<ActionOrdinal> SurvivedAttempts { get; } = [];

    public FatalHandlers FatalHandlers { get; } = new(context.Id, context.Options.Marker, context.Options.Time);

    public HandlerStops HandlerStops => field ??= new(context, FatalHandlers);

    public StallBackoff StallBackoff { get; } = new(context.Settings.StallTimeout);

    public DeterministicReplica.Retained Deterministic { get; } = new();

    public SnapshotOutcomes Snapshots { get; } = new();

    /// <summary>The commit point when the node last restarted to replay its log.</summary>
    public EntryId KnownCommitted { get; set; } = EntryId.Zero;
}
