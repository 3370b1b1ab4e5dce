namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Plans all faults of a run. Each fault ends, and no disk loses an acknowledged write, so the cluster must survive.
/// </summary>
internal sealed class FaultPlanner(ulong seed, Faults faults, int nodes, int clients, TimeSpan duration)
    : Planner(new SimulationRandom(seed, "fault plan"), nodes, duration)
{
    readonly SimulationRandom _absences = new(seed, "absences");
    readonly SimulationRandom _members = new(seed, "members");
    readonly List<PlannedAction> _actions = [];

    FaultKinds _kinds;
    int _episodes;

    public IReadOnlyList<PlannedAction> Plan()
    {
        _kinds = Swarm(faults.Kinds);
        DiskFaults[] healthyDisks = [.. Enumerable.Range(0, Nodes + 1).Select(_ => DrawHealthyDisk())];
        PlanNetwork();
        PlanCuts();
        PlanStalledLinks();
        PlanProcesses();
        PlanClocks();
        PlanDisks(healthyDisks);
        PlanTransfers();
        if (Has(FaultKinds.Transfers) && Has(FaultKinds.Crash)) PlanPriority(Random.For("priority"));
        if (Has(FaultKinds.LongAbsence)) AddEpisodes(new AbsencePlanner(_absences, Nodes, Duration).Plan());
        AddEpisodes(new MembershipPlanner(_members, Nodes, Duration, Has(FaultKinds.Membership),
            Has(FaultKinds.WipedDisk)).Plan());
        if (Has(FaultKinds.Recovery))
            AddEpisodes(new RecoveryPlanner(Random.For("recoveries"), Nodes, Duration).Plan());
        if (Has(FaultKinds.Upgrades)) AddEpisodes(new UpgradePlanner(Random.For("upgrades"), Nodes, Duration).Plan());
        AddEpisodes(new ApplicationPlanner(Random.For("application"), Nodes, clients, Duration).Plan(_kinds));
        AddEpisodes(new CorruptionPlanner(Random.For("corruption"), Nodes, Duration).Plan(_kinds));
        foreach (var fault in faults.Added)
        {
            var own = Random.For(fault.Name);
            if (!own.Chance(0.5)) continue;
            AddEpisodes(fault.Plan(new ApplicationPlanner(own, Nodes, clients, Duration)).Select(one => new[] { one }));
        }

        return _actions;
    }

    // The leadership then moves by itself, in the middle of the other faults.
    void PlanPriority(SimulationRandom random)
    {
        _episodes++;
        var (node, priority) = (random.Between(1, Nodes), random.Pick(40, 90));
        Add(TimeSpan.Zero, $"SetElectionPriority({node}, {priority})",
            cluster => cluster.SetElectionPriority(node, priority), node);
    }

    /// <summary>Swarm testing: enables a random subset of the kinds, with at least one.</summary>
    FaultKinds Swarm(FaultKinds kinds)
    {
        // The kinds in OwnStreams use separate random streams, so they leave a seed's other faults unchanged. Those in
        // Always are never left out here.
        const FaultKinds Always = FaultKinds.Membership | FaultKinds.Recovery | FaultKinds.Upgrades
            | FaultKinds.LocalClients | FaultKinds.SlowStateMachine | FaultKinds.IdlePeriods | FaultKinds.LongOutages
            | FaultKinds.Corruption;
        const FaultKinds OwnStreams = FaultKinds.LongAbsence | FaultKinds.WipedDisk | Always;
        var isWiped = (kinds & FaultKinds.WipedDisk) != 0 && _members.Chance(0.4);
        var members = (kinds & Always) | (isWiped ? FaultKinds.WipedDisk : FaultKinds.None);
        var away = (kinds & FaultKinds.LongAbsence) != 0 && (kinds == FaultKinds.LongAbsence || _absences.Chance(0.5))
            ? FaultKinds.LongAbsence
            : FaultKinds.None;
        var single = Enum.GetValues<FaultKinds>()
            .Where(kind => (kind & (kind - 1)) == 0 && (kinds & kind) != 0 && (kind & OwnStreams) == 0).ToList();
        if (single.Count == 0) return away | members;
        var drawn = single.Where(_ => Random.Chance(0.5)).Aggregate(FaultKinds.None, (all, kind) => all | kind);
        return away | members | (drawn == FaultKinds.None ? Random.Pick(single) : drawn);
    }

    bool Has(FaultKinds kind) => (_kinds & kind) != 0;

    void PlanNetwork()
    {
        const FaultKinds OfMessages = FaultKinds.Delay | FaultKinds.Loss | FaultKinds.Duplication
            | FaultKinds.Reordering | FaultKinds.Stragglers;
        foreach (var at in EpisodesFromStart(OfMessages, 1.Seconds(), 8.Seconds()))
            Add(PlannedAction.Network(at, DrawNetwork()));
    }

    NetworkFaults DrawNetwork()
    {
        if (Random.Chance(0.25)) return NetworkFaults.None;
        var faults = NetworkFaults.None;
        if (Has(FaultKinds.Delay))
            faults = faults with
                { DelayMax = Random.Pick(2.Milliseconds(), 10.Milliseconds(), 50.Milliseconds(), 300.Milliseconds()) };
        if (Has(FaultKinds.Loss)) faults = faults with { Loss = Random.Pick(0.005, 0.03, 0.1, 0.3) };
        if (Has(FaultKinds.Duplication)) faults = faults with { Duplication = Random.Pick(0.01, 0.1, 0.4) };
        if (Has(FaultKinds.Reordering)) faults = faults with { Ordered = false };
        if (Has(FaultKinds.Stragglers))
            faults = faults with { Stragglers = Random.Pick(0.002, 0.02), Ordered = false };
        return faults;
    }

    void PlanCuts()
    {
        var kinds = new[] { FaultKinds.Partitions, FaultKinds.OneWayCuts, FaultKinds.Isolation, FaultKinds.Flapping }
            .Where(Has).ToList();
        if (kinds.Count == 0 || Nodes == 1) return;
        for (var at = Interval(); at < Duration; at += Interval())
        {
            _episodes++;
            var end = at + LogUniform(50.Milliseconds(), 5.Seconds());
            switch (Random.Pick(kinds))
            {
                case FaultKinds.Partitions:
                    PlanPartition(at);
                    break;
                case FaultKinds.OneWayCuts:
                    PlanOneWayCuts(at);
                    break;
                case FaultKinds.Isolation:
                    Add(Isolate(at, AnyNode()));
                    break;
                default:
                    PlanFlapping(at, end);
                    break;
            }

            Add(Heal(end));
            at = end;
        }
    }

    void PlanPartition(TimeSpan at)
    {
        // Clients reach the first group, which may be the smaller one, or both, where they could see two states.
        var nodes = Shuffled();
        var first = Random.Between(1, Nodes - 1);
        int[][] groups = [[.. nodes.Take(first).Order()], [.. nodes.Skip(first).Order()]];
        var code = $"([{string.Join(", ", groups[0])}], [{string.Join(", ", groups[1])}])";
        if (Random.Chance(0.5)) Add(at, "Partition" + code, cluster => cluster.Partition(groups), nodes);
        else Add(at, "PartitionNodes" + code, cluster => cluster.PartitionNodes(groups), nodes);
    }

    void PlanOneWayCuts(TimeSpan at)
    {
        for (var cuts = Random.Between(1, Nodes); cuts > 0; cuts--)
        {
            var nodes = Shuffled();
            Add(at, $"CutOneWay(from: {nodes[0]}, to: {nodes[1]})",
                cluster => cluster.CutOneWay(nodes[0], nodes[1]), nodes[0], nodes[1]);
        }
    }

    void PlanFlapping(TimeSpan at, TimeSpan end)
    {
        var node = AnyNode();
        var period = LogUniform(20.Milliseconds(), 400.Milliseconds());
        while (at < end)
        {
            Add(Isolate(at, node));
            Add(Heal(at + period * Random.Fraction()));
            at += period;
        }
    }

    void PlanStalledLinks()
    {
        if (Nodes == 1) return;
        foreach (var at in Episodes(FaultKinds.StalledLinks))
        {
            // Mostly the leader's links, for about the time of an election: it then leads a little longer.
            var hang = Random.Chance(0.5)
                ? LogUniform(50.Milliseconds(), 3.Seconds())
                : Random.Between(500.Milliseconds(), 1500.Milliseconds());
            int? node = Random.Chance(0.3) ? AnyNode() : null;
            // Some clients find the next leader while others use the old one.
            for (var restarts = Random.Between(0, 3); restarts > 0; restarts--)
                Add(PlannedAction.ClientRestart(at + hang * (0.5 + 0.5 * Random.Fraction()),
                    Random.Between(1, clients)));
            if (Random.Chance(0.4))
            {
                StallLinks(at, node, hang, LinkDirection.Both);
                continue;
            }

            // For a while the node's messages still arrive, but it receives none.
            var oneWay = LogUniform(1.Milliseconds(), 400.Milliseconds());
            StallLinks(at, node, hang, LinkDirection.To);
            StallLinks(at + oneWay, node, hang, LinkDirection.From);
        }
    }

    void StallLinks(TimeSpan at, int? node, TimeSpan hang, LinkDirection direction)
    {
        var arguments =
            $"{CodeText.Of(hang)}{(direction == LinkDirection.Both ? "" : $", {nameof(LinkDirection)}.{direction}")}";
        if (node is { } known)
            Add(at, $"StallLinks({known}, {arguments})", cluster => cluster.StallLinks(known, hang, direction), known);
        else Add(at, $"StallLeaderLinks({arguments})", cluster => cluster.StallLeaderLinks(hang, direction));
    }

    void PlanProcesses()
    {
        foreach (var at in Episodes(FaultKinds.Crash)) PlanCrash(at);
        foreach (var at in Episodes(FaultKinds.ClientRestart))
            Add(PlannedAction.ClientRestart(at, Random.Between(1, clients)));
        foreach (var at in Episodes(FaultKinds.Pause))
        {
            var node = AnyNode();
            Add(Pause(at, node));
            Add(Resume(at + LogUniform(20.Milliseconds(), 4.Seconds()), node));
        }
    }

    void PlanCrash(TimeSpan at)
    {
        var back = at + LogUniform(1.Milliseconds(), 3.Seconds());
        switch (Random.Between(0, 9))
        {
            case 0:
                // A power failure.
                var all = Enumerable.Range(1, Nodes).ToArray();
                foreach (var each in all) Add(Crash(at, each));
                foreach (var each in all) Add(Restart(back + LogUniform(TimeSpan.Zero, 500.Milliseconds()), each));
                break;
            case 1 or 2 or 3:
                Add(at, "CrashLeader()", cluster => cluster.CrashLeader());
                Add(back, "Start()", cluster => cluster.Start());
                break;
            case 4 or 5 or 6:
                // In the middle of its work.
                var (busy, steps) = (AnyNode(), Random.Between(1, 60));
                Add(at, $"CrashAfter({busy}, messages: {steps})", cluster => cluster.CrashAfter(busy, steps), busy);
                Add(Restart(back, busy));
                break;
            default:
                var node = AnyNode();
                Add(Crash(at, node));
                Add(Restart(back, node));
                break;
        }
    }

    void PlanClocks()
    {
        foreach (var at in EpisodesFromStart(FaultKinds.ClockRate, 2.Seconds(), 10.Seconds()))
        {
            var (node, rate) = (AnyNode(), Random.Pick(0.8, 0.95, 1.0, 1.05, 1.25));
            Add(at, string.Create(CultureInfo.InvariantCulture, $"SetClockRate({node}, {rate})"),
                cluster => cluster.SetClockRate(node, rate), node);
        }

        foreach (var at in EpisodesFromStart(FaultKinds.ClockSkew, 1.Seconds(), 10.Seconds()))
        {
            var (node, skew) = (AnyNode(),
                Random.Pick(-3600.Seconds(), -1.Seconds(), TimeSpan.Zero, 1.Seconds(), 3600.Seconds()));
            Add(at, $"SetClockSkew({node}, {CodeText.Of(skew)})", cluster => cluster.SetClockSkew(node, skew), node);
        }
    }

    void PlanDisks(DiskFaults[] healthy)
    {
        for (var each = 1; each <= Nodes; each++)
        {
            _episodes++;
            Add(PlannedAction.Disk(TimeSpan.Zero, each, healthy[each]));
        }

        foreach (var at in Episodes(FaultKinds.Disk, () => TimeSpan.Zero, Interval))
        {
            var node = AnyNode();
            var end = at + LogUniform(100.Milliseconds(), 6.Seconds());
            if (Has(FaultKinds.StalledDisk) && Random.Chance(0.3))
            {
                var hang = LogUniform(50.Milliseconds(), 6.Seconds());
                Add(at, $"StallDisk({node}, {CodeText.Of(hang)})", cluster => cluster.StallDisk(node, hang), node);
                continue;
            }

            Add(PlannedAction.Disk(at, node, DrawDisk(healthy[node])));
            Add(PlannedAction.Disk(end, node, healthy[node]));
        }
    }

    /// <summary>A disk without errors. Its latency leaves unfinished writes for a crash to keep or lose.</summary>
    DiskFaults DrawHealthyDisk()
    {
        if (!Has(FaultKinds.Crash)) return DiskFaults.None;
        var keepsAll = Random.Pick(0.0, 0.3, 0.7, 1.0);
        return DiskFaults.None with
        {
            LatencyMax = Random.Pick(2.Milliseconds(), 10.Milliseconds(), 40.Milliseconds()),
            CrashKeepsWhole = keepsAll,
            CrashKeepsPrefix = (1 - keepsAll) * Random.Pick(0.0, 0.5),
        };
    }

    DiskFaults DrawDisk(DiskFaults healthy)
    {
        var faults = healthy;
        if (Has(FaultKinds.SlowDisk))
            faults = faults with
            {
                SlowProbability = Random.Pick(0.02, 0.2, 0.8),
                SlowMax = Random.Pick(30.Milliseconds(), 300.Milliseconds()),
            };
        if (Has(FaultKinds.StalledDisk))
            faults = faults with
                { StallProbability = Random.Pick(0, 0.01), StallTime = LogUniform(500.Milliseconds(), 12.Seconds()) };
        if (Has(FaultKinds.FailingDisk)) faults = faults with { FailProbability = Random.Pick(0.005, 0.05, 0.3) };
        if (Has(FaultKinds.RejectingDisk)) faults = faults with { RejectProbability = Random.Pick(0.005, 0.05) };
        if (Has(FaultKinds.ReadErrors)) faults = faults with { ReadErrorProbability = Random.Pick(0.1, 0.5) };
        return faults;
    }

    void AddEpisodes(IEnumerable<IReadOnlyList<PlannedAction>> episodes)
    {
        foreach (var episode in episodes)
        {
            _episodes++;
            foreach (var action in episode) Add(action);
        }
    }

    void PlanTransfers()
    {
        if (Nodes == 1) return;
        foreach (var at in Episodes(FaultKinds.Transfers))
        {
            var client = Random.Between(1, clients);
            int? to = Random.Chance(0.5) ? AnyNode() : null;
            Add(PlannedAction.Transfer(at, to, client));
            // A crash during the transfer.
            if (to is not { } target || !Random.Chance(0.2) || !Has(FaultKinds.Crash)) continue;
            var gone = at + LogUniform(100.Microseconds(), 100.Milliseconds());
            Add(Crash(gone, target));
            Add(Restart(gone + LogUniform(1.Milliseconds(), 3.Seconds()), target));
        }
    }

    void Add(TimeSpan at, string call, Action<SimulatedCluster> run, params int[] involved) =>
        Add(Of(at, call, run, involved));

    void Add(PlannedAction action) => _actions.Add(action with { Episode = _episodes });

    int[] Shuffled()
    {
        var nodes = Enumerable.Range(1, Nodes).ToArray();
        for (var i = nodes.Length - 1; i > 0; i--)
        {
            var j = Random.Between(0, i);
            (nodes[i], nodes[j]) = (nodes[j], nodes[i]);
        }

        return nodes;
    }

    IEnumerable<TimeSpan> Episodes(FaultKinds kinds) => Episodes(kinds, Interval, Interval);

    IEnumerable<TimeSpan> EpisodesFromStart(FaultKinds kinds, TimeSpan minInterval, TimeSpan maxInterval) =>
        Episodes(kinds, () => TimeSpan.Zero, () => LogUniform(minInterval, maxInterval));

    /// <summary>Begins an episode at each time it returns. Uses no randomness unless a kind is enabled.</summary>
    IEnumerable<TimeSpan> Episodes(FaultKinds kinds, Func<TimeSpan> first, Func<TimeSpan> interval)
    {
        if (!Has(kinds)) yield break;
        for (var at = first(); at < Duration; at += interval())
        {
            _episodes++;
            yield return at;
        }
    }

    /// <summary>A random time between two episodes of a kind.</summary>
    TimeSpan Interval() => LogUniform(100.Milliseconds(), 5.Seconds());

    /// <summary>A random time in which each order of magnitude is equally likely.</summary>
    TimeSpan LogUniform(TimeSpan min, TimeSpan max)
    {
        var low = Math.Max(min.TotalMicroseconds, 1);
        return TimeSpan.FromMicroseconds((long)(low * Math.Pow(max.TotalMicroseconds / low, Random.Fraction())));
    }
}
