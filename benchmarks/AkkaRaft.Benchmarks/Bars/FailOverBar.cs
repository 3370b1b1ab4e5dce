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
            results.Add(new BarResult($"kill -9 to the next write, {contender.Title}", "none", seen.Failure
                ?? BarRun.Text($"median {seen.Median:0} ms, p90 {seen.Percentile(90):0} ms"), Met: null));
        }

        return results;
    }
}
