namespace AkkaRaft.Consensus;

/// <summary>
/// The time that log entries carry from format 2 on, by which sessions and timers expire. A leader adds its monotonic
/// time to the value at which it started; without a leader the clock is paused. No wall clock affects it.
/// </summary>
/// <remarks>
/// <para>The clock is never early: between two entries of one log it advances by at most the time that has passed.
/// Within a term that is so because one monotonic clock stamps both. A new leader starts at its last entry's clock, or
/// at a later "reading": a value of the clock that the leader of that entry's term reported, such as in a heartbeat.
/// Both come from the same monotonic clock, so that much time has really passed before the election.</para>
/// <para>A reading of any other term never counts. Heartbeats are not durable, so the leader that wrote the last entry
/// may have started far below an earlier leader's reading, and the difference would be a jump.</para>
/// </remarks>
internal static class GroupClock
{
    /// <summary>
    /// How often an idle leader appends a no-op to store the clock. A restart of all nodes sets the clock back by at
    /// most this much.
    /// </summary>
    public static readonly TimeSpan CheckpointInterval = TimeSpan.FromMinutes(1);

    /// <summary>The format version and the group clock to stamp on an entry that this leader appends now.</summary>
    public static LogMoment Next(NodeState node)
    {
        var last = node.LastMoment;
        var (clock, since) = node.Leadership!.Clock;
        clock += node.Now.Monotonic - since;
        return last with { Clock = clock > last.Clock ? clock : last.Clock };
    }

    /// <summary>A leader's group clock at a later time than that of the core's last step.</summary>
    public static TimeSpan At(NodeState node, TimeSpan monotonic) =>
        Next(node).Clock + (monotonic - node.Now.Monotonic);

    /// <summary>
    /// Makes the clock durable in an idle group, while something waits for it. A group without deadlines stays
    /// quiescent and writes nothing.
    /// </summary>
    public static void OnTick(NodeState node, Effects effects)
    {
        // The log must not grow during a transfer (B81), nor while nothing commits, and would void an evaluation.
        if (node.Leadership is not { HasDeadlines: true, Transfer: null, Retires: null, Evaluating: null }
            || node.CommitIndex < node.Log.Last.Index) return;
        var moment = Next(node);
        if (moment.Clock - node.LastMoment.Clock < CheckpointInterval) return;
        var id = new EntryId(node.Log.Last.Index.Next, node.Term);
        LeaderReplication.Append(node, [new NoOpEntry(id, Proposals.Timestamp(node)) { Moment = moment }], effects);
    }

    /// <summary>
    /// The value at which a new leader starts the clock. It is never below that of its last entry: stamps cannot
    /// decrease, so the clock would stand still until it had caught up. In a log without a clock it starts at zero.
    /// </summary>
    public static TimeSpan Latest(NodeState node)
    {
        if (!node.LastMoment.Rules.HasGroupClock) return TimeSpan.Zero;
        var (term, reading) = node.ClockReading;
        var logged = node.LastMoment.Clock;
        return term == node.Log.Last.Term && reading > logged ? reading : logged;
    }

    /// <summary>Notes a reading by the leader of the current term, which may be this node.</summary>
    public static void OnHeard(NodeState node, TimeSpan clock)
    {
        if (node.Log.Last.Term == node.Term && clock > Latest(node)) node.ClockReading = (node.Term, clock);
    }
}
