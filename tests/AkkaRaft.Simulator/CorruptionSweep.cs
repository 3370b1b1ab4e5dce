using System.Collections.Concurrent;
using System.Globalization;
using AkkaRaft.Storage;
using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>What became of a node, and of the acknowledged writes, after one fault in its data folder.</summary>
public enum SweepOutcome
{
    /// <summary>The block was not needed, or the node had a second copy.</summary>
    Unharmed,

    /// <summary>The node stored a floor, and got its data from its peers.</summary>
    Repaired,

    Refused,

    Lost,
}

/// <summary>One block of one file, and what happens to it.</summary>
/// <param name="IsAlone">The third node lags and the leader is down: no other running node has the last writes.</param>
public sealed record SweepCase(string Folder, string File, int Block, Corruption How, bool IsAlone);

/// <summary>Corrupts each block of each file of one node of three in turn, in a cluster of its own each time.</summary>
public static class CorruptionSweep
{
    const int Writes = 50;

    /// <summary>Runs each <paramref name="stride"/>-th case.</summary>
    public static IReadOnlyList<(SweepCase Case, SweepOutcome Outcome, string Why)> Run(int stride, int threads)
    {
        var results = new ConcurrentBag<(SweepCase, SweepOutcome, string)>();
        var cases = CasesOf(isAlone: false).Concat(CasesOf(isAlone: true)).Where((_, at) => at % stride == 0).ToList();
        Parallel.ForEach(cases, new ParallelOptions { MaxDegreeOfParallelism = threads }, one =>
        {
            var (outcome, why) = Run(one);
            results.Add((one, outcome, why));
        });
        return [.. results];
    }

    /// <summary>A table in Markdown, and a line for each case that was refused or lost.</summary>
    public static IEnumerable<string> Report(IReadOnlyList<(SweepCase Case, SweepOutcome Outcome, string Why)> results)
    {
        yield return "| other nodes | fault | cases | unharmed | repaired | refused | lost |";
        yield return "|---|---|---|---|---|---|---|";
        foreach (var row in results.GroupBy(one => (one.Case.IsAlone, one.Case.How)).OrderBy(row => row.Key))
        {
            var counts = Enum.GetValues<SweepOutcome>().Select(outcome => row.Count(one => one.Outcome == outcome));
            yield return string.Create(CultureInfo.InvariantCulture,
                $"| {(row.Key.IsAlone ? "one down, one lags" : "healthy")} | {row.Key.How} | {row.Count()} | "
                + $"{string.Join(" | ", counts)} |");
        }

        foreach (var (one, outcome, why) in results.Where(one => one.Outcome > SweepOutcome.Repaired))
            yield return $"{outcome}: {one}: {why}";
    }

    static List<SweepCase> CasesOf(bool isAlone)
    {
        using var cluster = Prepare(isAlone, out var roles);
        return
        [
            .. from folder in cluster.AllNodes[roles.Hurt - 1].Disk.Data.Folders
               from name in folder.List()
               let blocks = SegmentLayout.Blocks(folder.Find(name)!.Length) / SegmentLayout.Block
               from how in Enum.GetValues<Corruption>()
               from block in Enumerable.Range(0, how == Corruption.Deletion ? 1 : blocks)
               select new SweepCase(folder.Path, name, block, how, isAlone),
        ];
    }

    static (SweepOutcome Outcome, string Why) Run(SweepCase one)
    {
        using var cluster = Prepare(one.IsAlone, out var roles);
        var node = cluster.AllNodes[roles.Hurt - 1];
        node.Corruption.Do(node.Disk.Data.Folders.Single(folder => folder.Path == one.Folder), one.File, one.Block,
            one.How);
        try
        {
            cluster.Restart(roles.Hurt);
            cluster.Restart(roles.Lagging);
            // Without the leader there may be no answer, but never an old one.
            var early = cluster.Query(new Read());
            cluster.RunUntil(early.Ended);
            cluster.Restart(roles.Leader);
            var late = cluster.SendUntilDone(new Read());
            cluster.RunUntil(Conditions.Converged);
            if (new[] { early, late }.Select(read => read.Result!).FirstOrDefault(
                read => read.Outcome == OperationOutcome.Done && !Equals(read.Output, (long)Writes)) is { } old)
                return (SweepOutcome.Lost, $"a read gave {old.Output}");
            return (cluster.Counters.Repairs > 0 ? SweepOutcome.Repaired : SweepOutcome.Unharmed, "");
        }
        catch (SimulationFailedException failed)
        {
            return (failed.Problem == "node stopped" ? SweepOutcome.Refused : SweepOutcome.Lost,
                failed.Message.Split('\n')[0]);
        }
    }

    // The node has a snapshot and entries behind it, in segments of two starts, and is killed when idle.
    static SimulatedCluster Prepare(bool isAlone, out (int Leader, int Hurt, int Lagging) roles)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new CounterMachine(),
            Fingerprint = of => ((CounterMachine)of).Value,
            Settings = settings => settings.With("snapshot { entries = 40, trailing-entries = 3 }"),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        var leader = cluster.Leader!.Value;
        roles = (leader, (leader % 3) + 1, ((leader + 1) % 3) + 1);
        for (var write = 1; write <= Writes; write++)
        {
            if (write == Writes - 8)
            {
                cluster.Crash(roles.Hurt);
                cluster.Restart(roles.Hurt);
                cluster.RunUntil(Conditions.Converged);
            }

            if (write == Writes - 2 && isAlone) cluster.Crash(roles.Lagging);
            cluster.SendUntilDone(new Increase(1));
        }

        cluster.RunFor(200.Milliseconds());
        if (isAlone) cluster.Crash(leader);
        cluster.Crash(roles.Hurt);
        return cluster;
    }
}
