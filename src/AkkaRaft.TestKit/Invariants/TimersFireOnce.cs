namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Each firing of a timer runs its handler at one index, and no leader fires it before its time: a time of day, or a
/// time of the group clock, which log entries carry.
/// </summary>
internal sealed class TimersFireOnce(CommittedLog committed) : ClusterInvariant
{
    /// <summary>Separates due times: no group clock gets this far, and no time of day is earlier.</summary>
    static readonly long FirstWallTime = new DateTime(1000, 1, 1).Ticks;

    readonly Dictionary<TimerFired, LogIndex> _ran = [];

    public override string Name => "Timers Fire Once";

    public override string Section => "docs/timers.md";

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is not AppendToLog append || node.State is not { Role: RaftRole.Leader } leader) return;
        foreach (var entry in append.Entries)
        {
            if (cluster.Transactions.NoteOf(entry) is not TimerFired fired) continue;
            var isDue = fired.Due <= entry.Moment.Clock.Ticks || (fired.Due >= FirstWallTime
                ? leader.Configuration.Quorum.Holds(voter => HasReached(voter, fired.Due, cluster))
                : IsTimeOfDay(node, fired));
            Holds(isDue, cluster, $"{node} fires the timer {fired.Name} early, in entry {entry.Id}");
        }
    }

    public override void OnTakesEffect(NodeView node, CommandEntry entry, ClusterView cluster)
    {
        committed.Follow(node);
        if (entry.Index > committed.Last
            || cluster.Transactions.NoteOf(committed[entry.Index].Entry) is not TimerFired fired) return;
        _ran.TryAdd(fired, entry.Index);
        Holds(_ran[fired] == entry.Index, cluster,
            $"the machine of {node} runs the timer {fired.Name} at index {entry.Index}, and it ran at {_ran[fired]}");
    }

    // Detects a time of day long past, such as the default, which looks like a group clock time.
    static bool IsTimeOfDay(NodeView node, TimerFired fired) =>
        node.Actions()?.Timers.ByWall.Scan().Any(row => StateMachine.TimerSection.FiringOf(row) == fired) == true;

    // A node that a forced recovery has separated from this log may have answered before, so it counts.
    static bool HasReached(NodeId voter, long ticks, ClusterView cluster) =>
        cluster.Nodes.FirstOrDefault(node => node.Id == voter) is not { } found || found.LatestWall().UtcTicks >= ticks;
}
