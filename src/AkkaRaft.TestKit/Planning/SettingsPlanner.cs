namespace AkkaRaft.TestKit.Planning;

/// <summary>Picks a run's settings at random, with small limits, so that runs reach them often.</summary>
internal static class SettingsPlanner
{
    /// <summary><paramref name="mayHoldFormat"/> lets a group stay in the previous release's format.</summary>
    public static IReadOnlyList<PlannedSetting> Plan(ulong seed, bool mayHoldFormat = true)
    {
        var random = new SimulationRandom(seed, "settings");
        var settings = new List<PlannedSetting>();
        var log = new SimulationRandom(seed, "log settings");
        var limitsLog = log.Chance(0.15);
        if (SnapshotDraw.Of(seed) is { } snapshots)
            settings.Add((limitsLog ? snapshots.ForLimitedLog() : snapshots).ToSetting());
        if (limitsLog) Set($"snapshot.max-log-bytes = {log.Pick(4000, 12_000, 40_000)}B");
        // Clock rates are 0.8 to 1.25 (FaultPlanner): one clock may be faster by 0.5625.
        if (new SimulationRandom(seed, "lease settings").Chance(0.35)) Set("lease-reads = on, clock-drift-bound = 0.6");
        // A group is rarely idle for as long as the default requires.
        var quiescence = new SimulationRandom(seed, "rest settings");
        if (quiescence.Chance(0.7)) Set($"rest-after = {quiescence.Pick(1, 50, 200)}ms");
        if (new SimulationRandom(seed, "rebalance settings").Chance(0.5)) Set("rebalance-after = 200ms");
        if (random.Chance(0.3)) return settings;

        if (random.Chance(0.3)) Set($"apply-max-entries = {random.Pick(1, 2, 7, 64)}");
        if (random.Chance(0.3)) Set($"append-max-entries = {random.Pick(1, 2, 5, 50)}");
        if (random.Chance(0.3)) Set($"max-inflight-appends = {random.Pick(1, 2, 4)}");
        // An operator may pin the format.
        if (random.Chance(0.2) && mayHoldFormat) Set($"max-format = {Formats.Oldest}");
        if (random.Chance(0.2)) Set($"max-deferred-messages = {random.Pick(1, 3, 16)}");
        if (random.Chance(0.2)) Set($"max-pending-proposals = {random.Pick(2, 5, 50)}");
        if (random.Chance(0.2)) Set($"max-pending-reads = {random.Pick(1, 3, 20)}");
        if (random.Chance(0.3)) AddSessions();
        if (random.Chance(0.3)) AddTimes(random.Pick(20, 50, 200));
        return settings;

        void Set(string hocon) => settings.Add(PlannedSetting.Of(hocon));

        void AddSessions()
        {
            var (seconds, results, bytes) = (random.Pick(1, 2, 5), random.Pick(1, 2, 100), random.Pick(1, 100, 10_000));
            Set($"sessions {{ timeout = {seconds}s, max-results = {results}, max-result-bytes = {bytes}B }}");
        }

        void AddTimes(int heartbeat)
        {
            var min = heartbeat * random.Between(4, 8);
            var max = min * 3 / 2 + random.Between(0, min);
            Set($"heartbeat-interval = {heartbeat}ms, election-timeout-min = {min}ms, election-timeout-max = {max}ms");
        }
    }
}
