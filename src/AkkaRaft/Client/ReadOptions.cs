namespace AkkaRaft;

/// <summary>How fresh a query's answer must be, and which node gives it.</summary>
public sealed record ReadOptions
{
    /// <summary>Linearizable, at the default node of <see cref="From"/>.</summary>
    public static readonly ReadOptions Default = new();

    /// <summary>Default <see cref="ReadConsistency.Linearizable"/>.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>
    /// The node that answers. With null, the default, a <see cref="TransactionalStateMachine"/> answers the callers of
    /// a <see cref="RaftGroup"/> in their own node while it can; the leader answers all others. For
    /// <see cref="ReadConsistency.Local"/>, null is this process's own node if a <see cref="RaftGroup"/> is asked, and
    /// any node if a <see cref="RaftClient"/> is.
    /// </summary>
    public ReadFrom? From { get; init; }

    /// <summary>
    /// For <see cref="ReadConsistency.Local"/>: the node answers when it has applied the log up to here. Use the index
    /// of your last write to see that write, or of your last answer to get no older one from another node.
    /// </summary>
    public LogIndex MinIndex { get; init; }

    /// <summary>
    /// For <see cref="ReadConsistency.Local"/>: the node answers if it has applied the commit index that it received
    /// from a leader within this time. Above 0, up to 1 day, or null for any age; a time below
    /// <c>heartbeat-interval</c> and the network's delay is seldom met. The state may actually be older: the message
    /// was in flight for some time, and a partitioned leader notices that only after <c>election-timeout-max</c>.
    /// </summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>
    /// For <see cref="ReadConsistency.Local"/>: how long the node may wait for <see cref="MinIndex"/> and
    /// <see cref="MaxStaleness"/> before the query fails with <see cref="TooStaleException"/>. 0 to 1 day. At most, and
    /// by default, the operation's timeout minus a reserve for the reply: a quarter, at least 0.5 s, at most half.
    /// </summary>
    public TimeSpan? MaxWait { get; init; }

    static readonly TimeSpan TimeToConnect = TimeSpan.FromMilliseconds(500);

    internal ReadFrom FromOrDefault =>
        From ?? (Consistency == ReadConsistency.Local ? ReadFrom.AnyNode : ReadFrom.Leader);

    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    internal void Check()
    {
        const string Nothing = "Nothing was asked.";
        if (!Enum.IsDefined(Consistency))
            throw new ArgumentOutOfRangeException(nameof(Consistency), Consistency,
                $"There is no such consistency. {Nothing}");
        if (Consistency != ReadConsistency.Local
            && (MinIndex != LogIndex.Zero || MaxStaleness is not null || MaxWait is not null))
            throw new ArgumentException($"MinIndex, MaxStaleness and MaxWait are for {nameof(ReadConsistency.Local)} "
                + $"reads; a {Consistency} one is current by itself. {Nothing}");
        if (MinIndex < LogIndex.Zero)
            throw new ArgumentOutOfRangeException(nameof(MinIndex), MinIndex, $"An index is 0 or higher. {Nothing}");
        if (MaxStaleness is { } most && (most <= TimeSpan.Zero || most > QueryOptions.LongestTime))
            throw new ArgumentOutOfRangeException(nameof(MaxStaleness), most,
                $"It must be above 0 and at most 1 day. {Nothing}");
        if (MaxWait is { } wait && (wait < TimeSpan.Zero || wait > QueryOptions.LongestTime))
            throw new ArgumentOutOfRangeException(nameof(MaxWait), wait, $"It must be from 0 to 1 day. {Nothing}");
        if (FromOrDefault == ReadFrom.LocalNode)
            throw new ArgumentException("A RaftClient has no node of its own: ask the RaftGroup, or name a node. "
                + $"{Nothing}");
    }

    internal QueryOptions ToQueryOptions(TimeSpan timeout) => new(Consistency)
    {
        AnyNode = FromOrDefault != ReadFrom.Leader,
        MinIndex = MinIndex,
        MaxStaleness = MaxStaleness,
        MaxWait = Consistency == ReadConsistency.Local ? WaitWithin(timeout, MaxWait) : TimeSpan.Zero,
    };

    /// <summary>How long the node may wait. Its "too stale" reply must arrive before the client times out.</summary>
    internal static TimeSpan WaitWithin(TimeSpan timeout, TimeSpan? requested = null)
    {
        var most = timeout == Timeout.InfiniteTimeSpan || timeout > QueryOptions.LongestTime
            ? QueryOptions.LongestTime
            : timeout - TimeForTheAnswer(timeout);
        var wait = requested < most ? requested.Value : most;
        return wait <= TimeSpan.Zero
            ? TimeSpan.Zero
            : TimeSpan.FromTicks(wait.Ticks / TimeSpan.TicksPerMicrosecond * TimeSpan.TicksPerMicrosecond);
    }

    /// <summary>A quarter of the timeout; more of a short one, because a new process must connect first.</summary>
    internal static TimeSpan TimeForTheAnswer(TimeSpan timeout)
    {
        var atLeast = TimeToConnect < timeout / 2 ? TimeToConnect : timeout / 2;
        return timeout / 4 > atLeast ? timeout / 4 : atLeast;
    }
}

/// <summary>Which node answers a query.</summary>
public sealed record ReadFrom : IPortableData
{
    /// <summary>The leader.</summary>
    public static readonly ReadFrom Leader = new("leader", null);

    /// <summary>The node in this process, for <see cref="RaftGroup"/> only.</summary>
    public static readonly ReadFrom LocalNode = new("local node", null);

    /// <summary>The contact points in turn, until one answers.</summary>
    public static readonly ReadFrom AnyNode = new("any node", null);

    readonly string _kind;

    ReadFrom(string kind, NodeId? id) => (_kind, Id) = (kind, id);

    /// <summary>The named node, if any.</summary>
    public NodeId? Id { get; }

    /// <summary>Only this node: a contact point, or the leader that the client has found.</summary>
    public static ReadFrom Node(NodeId id) => new("node", id);

    /// <summary>A short description for logs.</summary>
    public override string ToString() => Id is { } id ? $"{_kind} {id}" : _kind;
}
