using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>The failover of clusters that the comparison with etcd lacks. Each round is one kill of each.</summary>
internal static class FailOverBar
{
    const int Groups = 100;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        (IContender Contender, int InFlight)[] clusters =
        [
            (new RaftContender("tls", TlsBar.Settings(run.Folder)) { Title = "with TLS" }, 1),
            (new RaftContender("five") { Title = "five nodes", Nodes = 5 }, 1),
            (new RaftContender("leases", "akka.raft.lease-reads = on") { Title = "with lease reads" }, 1),
            (new RaftContender("groups", $"bench.groups = {Groups}") { Title = $"last of {Groups} groups" }, Groups),
        ];
        var results = new List<BarResult>();
        foreach (var (contender, inFlight) in clusters)
        {
            var kills = new FailOver([contender], Path.Combine(run.Folder, "nodes"), FailOver.DefaultTimeout, run.Tell)
                { InFlight = inFlight, HasTimeline = false };
            var seen = (await kills.Run(run.Rounds, run.Measured))[0];
            if (seen.Failure is { } failure) throw new InvalidOperationException($"{contender.Title}: {failure}");
            results.Add(new BarResult($"kill -9 to the next write, {contender.Title}", "none",
                BarRun.Text($"median {seen.Median:0} ms, p90 {seen.Percentile(90):0} ms"), Met: null));
        }

        return results;
    }

    /// <summary>
    /// Alternates with another build. Each leader is killed, so with one group no follower has led since its start.
    /// </summary>
    public static async Task<IReadOnlyList<BarResult>> Compare(BarRun run, FileInfo other, int groups)
    {
        var settings = $"bench.groups = {groups}";
        IContender[] builds =
        [
            new RaftContender("this", $"{settings}\nakka.raft.rebalance-after = 100ms\nakka.raft.rehearse-after = 1ms"),
            new RaftContender("other", settings) { Build = other.FullName, Title = "the other build" },
        ];
        // The restarted node needs time to rehearse a failover, and to get its share of the groups.
        var kills = new FailOver(builds, Path.Combine(run.Folder, "nodes"), FailOver.DefaultTimeout, run.Tell)
            { InFlight = groups, HasTimeline = false, Recovery = TimeSpan.FromSeconds(groups == 1 ? 3 : 10) };
        var seen = await kills.Run(run.Rounds, run.Measured);
        var work = $"median ms from kill -9 to the next write{(groups == 1 ? "" : $" in the last of {groups} groups")}";
        return [(seen[0].Failure ?? seen[1].Failure) is { } failure ? BarResult.Missing(builds[1].Title, work, failure)
            : BarResult.Beside(builds[1].Title, work, goal: null, [(seen[0].Median, seen[1].Median)])];
    }
}
