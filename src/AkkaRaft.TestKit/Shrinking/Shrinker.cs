using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.TestKit.Shrinking;

/// <summary>Makes a failed run's plan smaller, as long as it fails with the same problem and seed.</summary>
internal sealed class Shrinker(Scenario scenario, RunResult original, ShrinkBudget budget)
{
    static readonly TimeSpan[] RoundTimes = [1.Milliseconds(), 10.Milliseconds(), 100.Milliseconds(), 1.Seconds()];

    readonly string _problem = original.Failure!.Problem;
    readonly HashSet<string> _tried = [];

    RunPlan _plan = original.Plan;
    RunResult _failed = original;

    public static ShrinkResult Shrink(Scenario scenario, RunResult failed, ShrinkBudget budget) =>
        new Shrinker(scenario, failed, budget).Go();

    ShrinkResult Go()
    {
        var repeated = Run(_plan.AsScript(_failed));
        if (repeated is not null && Fails(repeated))
        {
            Keep(_plan.AsScript(_failed), repeated);
            // First without actions: with fewer nodes it might need a fault.
            Try(_plan with { Actions = [], LastOperations = [], Duration = TimeSpan.Zero });
            // Without a crash before it, a gap of hours would use up the budget.
            LessTime(longerThan: 20.Seconds());
            RunPlan before;
            do
            {
                before = _plan;
                Round();
            }
            while (!ReferenceEquals(before, _plan) && budget.Reached is null);
            return new ShrinkResult(_plan, _failed with { Plan = _plan }, budget);
        }

        return new ShrinkResult(null, repeated, budget);
    }

    void Round()
    {
        DeltaDebugging.Reduce(_plan.Settings, settings => Try(_plan with { Settings = settings }));
        FewerNodes();
        FewerFaults();
        FewerOperations();
        FewerClients();
        WeakerFaults();
        if (_plan.RestartStoppedNodes) Try(_plan with { RestartStoppedNodes = false });
        if (_plan.SharedDatabase) Try(_plan with { SharedDatabase = false });
        LessTime(longerThan: TimeSpan.Zero);
    }

    void FewerNodes()
    {
        for (var spares = 0; spares < _plan.Spares; spares++)
        {
            if (Try(_plan.WithSpares(spares))) break;
        }

        // Fewer initial members would renumber the spares.
        if (_plan.Spares > 0) return;
        for (var nodes = _plan.AutoJoin ? 3 : 1; nodes < _plan.Nodes; nodes++)
        {
            if (Try(_plan.WithNodes(nodes))) return;
        }
    }

    void FewerClients()
    {
        for (var clients = 1; clients < _plan.Clients; clients++)
        {
            if (Try(_plan.WithClients(clients))) return;
        }
    }

    /// <summary>Removes whole episodes, such as a crash with its restart, and then single faults.</summary>
    void FewerFaults()
    {
        List<PlannedAction> faults = [.. _plan.Actions.Where(action => !action.IsOperation)];
        List<IReadOnlyList<PlannedAction>> episodes = [.. faults.Index()
            .GroupBy(fault => fault.Item.Episode == 0 ? -1 - fault.Index : fault.Item.Episode)
            .Select(IReadOnlyList<PlannedAction> (episode) => [.. episode.Select(fault => fault.Item)])];
        DeltaDebugging.Reduce(episodes, kept => Try(_plan.Keeping(kept.SelectMany(episode => episode), faults)));
        faults = [.. _plan.Actions.Where(action => !action.IsOperation)];
        DeltaDebugging.Reduce(faults, kept => Try(_plan.Keeping(kept, faults)));
    }

    void FewerOperations()
    {
        DeltaDebugging.Reduce(_plan.LastOperations, last => Try(_plan with { LastOperations = last }));
        List<PlannedAction> operations = [.. _plan.Actions.Where(action => action.IsOperation)];
        DeltaDebugging.Reduce(operations, kept => Try(_plan.Keeping(kept, operations)));
    }

    void WeakerFaults()
    {
        for (var i = 0; i < _plan.Actions.Count;)
        {
            var action = _plan.Actions[i];
            if (!action.Weaker.Any(weaker => Try(_plan.Replacing(action, weaker)))) i++;
        }

        foreach (var action in _plan.Actions)
        {
            if (action.Operation is { } operation && operation.Timeout != PlannedOperation.UsualTimeout)
                Try(_plan.Replacing(action,
                    PlannedAction.Of(action.At, operation with { Timeout = PlannedOperation.UsualTimeout })));
        }
    }

    /// <summary>Shorter and rounder waits.</summary>
    void LessTime(TimeSpan longerThan)
    {
        for (var i = 0; i <= _plan.Actions.Count; i++)
        {
            var gap = _plan.GapBefore(i);
            if (gap > longerThan) _ = Shorter(gap).Any(shorter => Try(_plan.WithGap(i, shorter)));
        }
    }

    static IEnumerable<TimeSpan> Shorter(TimeSpan gap)
    {
        yield return TimeSpan.Zero;
        foreach (var round in RoundTimes)
        {
            if (round < gap) yield return round;
        }

        var half = TimeSpan.FromMicroseconds((long)(gap.TotalMicroseconds / 2));
        if (half > RoundTimes[^1]) yield return half;
        foreach (var unit in RoundTimes.Reverse())
        {
            var rounded = TimeSpan.FromTicks(gap.Ticks / unit.Ticks * unit.Ticks);
            if (rounded > TimeSpan.Zero && rounded < gap) yield return rounded;
        }
    }

    bool Try(RunPlan plan)
    {
        if (Run(plan) is not { } result || !Fails(result)) return false;
        Keep(plan.AsScript(result), result);
        return true;
    }

    bool Fails(RunResult result) => result.Failure?.Problem == _problem;

    void Keep(RunPlan plan, RunResult failed)
    {
        _tried.Add(ScriptText.Body(scenario, plan));
        (_plan, _failed) = (plan, failed);
    }

    /// <returns>Null if it was tried before, or the budget is used up.</returns>
    RunResult? Run(RunPlan plan) =>
        _tried.Add(ScriptText.Body(scenario, plan)) && budget.Take() ? new ScenarioRun(scenario, plan).Go() : null;
}

/// <summary>The result of shrinking.</summary>
/// <param name="Plan">Null if the failure did not repeat.</param>
/// <param name="Run">The plan's run, or the failed repetition; null without a budget for it.</param>
/// <param name="Budget">The work done.</param>
internal sealed record ShrinkResult(RunPlan? Plan, RunResult? Run, ShrinkBudget Budget);
