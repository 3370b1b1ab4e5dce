namespace AkkaRaft.TestKit.Planning;

/// <summary>Picks a run's settings at random, with small limits, so that runs reach them often.</summary>
internal static class SettingsPlanner
{
    /// <summary>
    /// <paramref name="mayHoldFormat"/> lets a group stay at an old storage and wire format, without newer features.
    /// </summary>
    public static IReadOnlyList<PlannedSetting> Plan(ulong seed, bool mayHoldFormat = true)
    {
        var random = new SimulationRandom(seed, "settings");
        var settings = new List<PlannedSetting>();
        var log = new SimulationRandom(seed, "log settings");
        var limitsLog = log.Chance(0.15);
        if (SnapshotDraw.Of(seed) is { } snapshots)
            settings.Add((limitsLog ? snapshots.ForLimitedLog() : snapshots).ToSetting());
        if (limitsLog)
            Set(s => bytes => s.WithSnapshotMaxLogBytes(bytes), nameof(RaftSettings.WithSnapshotMaxLogBytes),
                log.Pick(4000, 12_000, 40_000));
        // Clock rates are 0.8 to 1.25 (FaultPlanner): one clock may be faster by 0.5625.
        if (new SimulationRandom(seed, "lease settings").Chance(0.35))
            settings.Add(new PlannedSetting("WithLeaseReads(true).WithClockDriftBound(0.6)",
                s => s.WithLeaseReads(true).WithClockDriftBound(0.6)));
        // A group is rarely idle for as long as the default requires.
        var quiescence = new SimulationRandom(seed, "rest settings");
        if (quiescence.Chance(0.7)) AddQuiescence(quiescence.Pick(1, 50, 200));
        if (new SimulationRandom(seed, "rebalance settings").Chance(0.5))
            settings.Add(new PlannedSetting("WithRebalanceAfter(200.Milliseconds())",
                s => s.WithRebalanceAfter(200.Milliseconds())));
        if (random.Chance(0.3)) return settings;

        if (random.Chance(0.3))
            Set(s => s.WithApplyMaxEntries, nameof(RaftSettings.WithApplyMaxEntries), random.Pick(1, 2, 7, 64));
        if (random.Chance(0.3))
            Set(s => s.WithAppendMaxEntries, nameof(RaftSettings.WithAppendMaxEntries), random.Pick(1, 2, 5, 50));
        if (random.Chance(0.3))
            Set(s => s.WithMaxInflightAppends, nameof(RaftSettings.WithMaxInflightAppends), random.Pick(1, 2, 4));
        // An operator may pin the format.
        if (random.Chance(0.2) && mayHoldFormat) Set(s => s.WithMaxFormat, nameof(RaftSettings.WithMaxFormat), 1);
        if (random.Chance(0.2))
            Set(s => s.WithMaxDeferredMessages, nameof(RaftSettings.WithMaxDeferredMessages), random.Pick(1, 3, 16));
        if (random.Chance(0.2))
            Set(s => s.WithMaxPendingProposals, nameof(RaftSettings.WithMaxPendingProposals), random.Pick(2, 5, 50));
        if (random.Chance(0.2))
            Set(s => s.WithMaxPendingReads, nameof(RaftSettings.WithMaxPendingReads), random.Pick(1, 3, 20));
        if (random.Chance(0.3)) AddSessions(random);
        if (random.Chance(0.3)) AddTimes(random.Pick(20, 50, 200), random);
        return settings;

        void Set(Func<RaftSettings, Func<int, RaftSettings>> with, string name, int value) =>
            settings.Add(new PlannedSetting(string.Create(CultureInfo.InvariantCulture, $"{name}({value})"),
                s => with(s)(value)));

        void AddQuiescence(int after) => settings.Add(new PlannedSetting(
            string.Create(CultureInfo.InvariantCulture, $"WithRestAfter({after}.Milliseconds())"),
            s => s.WithRestAfter(after.Milliseconds())));

        void AddSessions(SimulationRandom draw)
        {
            var (seconds, results, bytes) = (draw.Pick(1, 2, 5), draw.Pick(1, 2, 100), draw.Pick(1, 100, 10_000));
            settings.Add(new PlannedSetting(
                $"WithSessionTimeout({seconds}.Seconds()).WithMaxSessionResults({results})"
                + $".WithMaxSessionResultBytes({bytes})",
                s => s.WithSessionTimeout(seconds.Seconds()).WithMaxSessionResults(results)
                    .WithMaxSessionResultBytes(bytes)));
        }

        void AddTimes(int heartbeat, SimulationRandom draw)
        {
            var (min, max) = (heartbeat * draw.Between(4, 8), 0);
            max = min * 3 / 2 + draw.Between(0, min);
            settings.Add(new PlannedSetting(
                $"WithTickInterval(10.Milliseconds()).WithHeartbeatInterval({heartbeat}.Milliseconds())"
                + $".WithElectionTimeoutMin({min}.Milliseconds()).WithElectionTimeoutMax({max}.Milliseconds())",
                s => s.WithTickInterval(10.Milliseconds()).WithHeartbeatInterval(heartbeat.Milliseconds())
                    .WithElectionTimeoutMin(min.Milliseconds())
                    .WithElectionTimeoutMax(max.Milliseconds())));
        }
    }
}
