namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Inserts a long time without operations into a plan. The faults that are in effect when it begins last through it.
/// </summary>
/// <remarks>
/// Nodes that run exchange heartbeats, and a virtual hour of those costs as much as twenty whole runs. So idle periods
/// get rarer as they get longer. An outage of all nodes costs nothing, and always takes hours.
/// </remarks>
internal sealed class GapPlanner(SimulationRandom random, int nodes) : Planner(random, nodes, TimeSpan.Zero)
{
    /// <summary>An operator restarts a node that has stopped by itself within this time.</summary>
    static readonly TimeSpan LateRestart = TimeSpan.FromSeconds(6);

    public RunPlan Insert(RunPlan plan, FaultKinds kinds)
    {
        var (kind, at) = (Random.Fraction(), Random.Between(0, (int)plan.Duration.TotalSeconds).Seconds());
        var (length, first, last) = kind switch
        {
            < 0.12 when (kinds & FaultKinds.IdlePeriods) != 0 => (IdleTime(), [], []),
            >= 0.12 and < 0.2 when (kinds & FaultKinds.LongOutages) != 0 => OneNodeDown(),
            >= 0.2 and < 0.3 when (kinds & FaultKinds.LongOutages) != 0 => AllNodesDown(),
            _ => (TimeSpan.Zero, [], []),
        };
        if (length == TimeSpan.Zero) return plan;

        var episode = plan.Actions.Select(action => action.Episode).DefaultIfEmpty().Max() + 1;
        return plan with
        {
            Actions =
            [
                .. plan.Actions.Where(action => action.At <= at),
                .. first.Select(action => action with { At = at + action.At, Episode = episode }),
                .. last.Select(action => action with { At = at + length, Episode = episode }),
                .. plan.Actions.Where(action => action.At > at)
                    .Select(action => action with { At = action.At + length }),
            ],
            Duration = plan.Duration + length,
        };
    }

    (TimeSpan, PlannedAction[], PlannedAction[]) OneNodeDown()
    {
        var node = AnyNode();
        return (IdleTime(), [Crash(TimeSpan.Zero, node)], [Restart(TimeSpan.Zero, node)]);
    }

    // A power failure, or virtual machines that are suspended while their clocks run on.
    (TimeSpan, PlannedAction[], PlannedAction[]) AllNodesDown()
    {
        var all = Enumerable.Range(1, Nodes).ToList();
        Func<TimeSpan, int, PlannedAction> down = Crash, up = Restart;
        if (Random.Chance(0.5)) (down, up) = (Pause, Resume);
        return (Random.Between(3600, 3 * 3600).Seconds(),
            [.. all.Select(node => down(TimeSpan.Zero, node)), .. all.Select(node => down(LateRestart, node))],
            [.. all.Select(node => up(TimeSpan.Zero, node))]);
    }

    // Longer than the check for a silent connection (20 s); longer than the default session timeout (10 min); hours.
    TimeSpan IdleTime() => (Random.Fraction() switch
    {
        < 0.95 => Random.Between(2, 40),
        < 0.995 => Random.Between(60, 900),
        _ => Random.Between(3600, 3 * 3600),
    }).Seconds();
}
