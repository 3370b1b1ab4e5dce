namespace AkkaRaft.TestKit.Planning;

/// <summary>Turns a scenario and a seed into a plan of settings, faults and operations.</summary>
internal static class RunPlanner
{
    public static RunPlan Plan(Scenario scenario, ulong seed)
    {
        var random = new SimulationRandom(seed, "plan");
        var nodes = scenario.MinNodes > 0
            ? random.Between(scenario.MinNodes, scenario.MaxNodes)
            : scenario.HasAutoJoin ? random.Pick(3, 3, 3, 3, 4, 5)
            : random.Pick(1, 2, 3, 3, 3, 3, 4, 5, 5);
        var duration = InMicroseconds(scenario.FaultTime ?? random.Between(3.Seconds(), 20.Seconds()));
        // A separate stream, so that the rest of a seed's plan does not depend on it.
        var spares = (scenario.FaultProfile.Kinds & FaultKinds.Membership) == 0 && !scenario.HasAutoJoin ? 0
            : Math.Min(9 - nodes, new SimulationRandom(seed, "spares").Between(nodes < 3 ? 1 : 0, 3));
        var upgrades = (scenario.FaultProfile.Kinds & FaultKinds.Upgrades) != 0;
        var kinds = scenario.FaultProfile.Kinds;
        var joins = !scenario.HasAutoJoin ? []
            : new JoinPlanner(new SimulationRandom(seed, "joins"), nodes, nodes + spares, duration).Plan(kinds);
        if (scenario.HasAutoJoin) kinds &= ~(FaultKinds.Membership | FaultKinds.WipedDisk);
        var faults = new FaultPlanner(seed, scenario.FaultProfile.With(kinds), nodes + spares, scenario.ClientCount,
            duration).Plan().Concat(joins).Select(fault => fault with { At = InMicroseconds(fault.At) });
        List<PlannedAction> actions = [.. faults.Concat(PlanOperations(scenario, seed, nodes + spares, duration))
            .OrderBy(action => action.At)];
        var plan = new RunPlan
        {
            Seed = seed,
            Nodes = nodes,
            Spares = spares,
            Clients = scenario.ClientCount,
            Actions = actions,
            LastOperations = PlanLastOperations(scenario, seed),
            Settings = [.. SettingsPlanner.Plan(seed, mayHoldFormat: scenario.HasPreviousFormat && !upgrades),
                .. scenario.HasAutoJoin ? JoinPlanner.Settings(seed) : [],
                .. scenario.FaultProfile.Added.Where(fault => random.For($"setting of {fault}").Chance(0.7))
                    .Select(fault => fault.Setting).OfType<PlannedSetting>()],
            AutoJoin = scenario.HasAutoJoin,
            UpgradesLibrary = upgrades && scenario.HasPreviousFormat && random.For("previous format").Chance(0.4),
            Upgrades = upgrades,
            SharedDatabase = new SimulationRandom(seed, "database").Chance(0.3) && !scenario.HasTablesOnDisk,
            // The last fault may end later.
            Duration = actions.Count > 0 && actions[^1].At > duration ? actions[^1].At : duration,
            HealWithin = scenario.HealTime,
        };
        plan = new GapPlanner(new SimulationRandom(seed, "gaps"), nodes + spares)
            .Insert(plan, scenario.FaultProfile.Kinds);
        // A scrub verifies the stored checksums. In a run of hours, frequent ones would cost most of its time.
        var scrubsOften = (scenario.FaultProfile.Kinds & FaultKinds.Corruption) != 0
            && plan.Duration < TimeSpan.FromMinutes(1) && new SimulationRandom(seed, "scrub").Chance(0.5);
        return !scrubsOften ? plan : plan with
        {
            Settings = [.. plan.Settings,
                PlannedSetting.Of("scrub-interval = 2s")],
        };
    }

    /// <summary>Rounds down to microseconds, the smallest unit of a script.</summary>
    static TimeSpan InMicroseconds(TimeSpan time) => TimeSpan.FromMicroseconds((long)time.TotalMicroseconds);

    static IReadOnlyList<PlannedOperation> PlanLastOperations(Scenario scenario, ulong seed)
    {
        var random = new SimulationRandom(seed, "last operations");
        return [.. Enumerable.Range(1, scenario.ClientCount)
            .Select(client => new PlannedOperation(scenario.Workload!(random), client, PlannedOperation.UsualTimeout))];
    }

    static IEnumerable<PlannedAction> PlanOperations(Scenario scenario, ulong seed, int nodes, TimeSpan duration)
    {
        var random = new SimulationRandom(seed, "operations");
        var workload = new SimulationRandom(seed, "workload");
        var reads = new ReadPlanner(new SimulationRandom(seed, "reads"), nodes, scenario.LocalReadShare);
        var at = TimeSpan.Zero;
        while (true)
        {
            at += TimeSpan.FromMicroseconds((long)(-Math.Log(1 - random.Fraction()) * 1_000_000 / scenario.Rate));
            if (at >= duration) yield break;
            var client = random.Between(1, scenario.ClientCount);
            var timeout = random.Chance(0.4)
                ? PlannedOperation.UsualTimeout
                : random.Pick(150.Milliseconds(), 300.Milliseconds(), 1.Seconds(), 2.Seconds());
            var input = scenario.Workload!(workload);
            if (client > scenario.ActorClients)
            {
                yield return PlannedAction.Of(at, new PlannedOperation(input, client, timeout) { Read = reads.Next() });
                continue;
            }

            // A burst spans several batches, some of which may be lost or overtaken.
            for (var (more, next) = (random.Chance(0.2) ? random.Between(1, 8) : 0, at); more >= 0; more--)
            {
                yield return PlannedAction.Of(next,
                    new PlannedOperation(input, client, PlannedOperation.UsualTimeout) { IsTold = true });
                (input, next) = (scenario.Workload(workload), next + random.Pick(0, 0, 200, 2000).Microseconds());
            }
        }
    }
}
