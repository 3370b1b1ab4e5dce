using System.Collections.Concurrent;
using AkkaRaft.Process.Tests.Chaos;

namespace AkkaRaft.Process.Tests;

/// <summary><c>./build.sh soak process --operations N</c> makes it longer.</summary>
public sealed class ChaosTests(ITestOutputHelper output) : ClusterTest(output)
{
    // The first driver gives up during many faults, so that some outcomes are unknown.
    static readonly string[] s_timeouts = ["1500ms", "4s", "4s"];

    static readonly int s_clientsOfADriver = Math.Clamp(Soak.ChaosOperations / 1_000, 6, 40);

    static readonly int s_clientsOfANode = s_clientsOfADriver / 4;

    // A burst that meets a fault may be refused for other reasons than overload.
    const int MostBurstsWithoutRefusal = 30;

    // A short log, so that a node needs a snapshot of several chunks even after a brief absence.
    static readonly string s_settings = $$"""
        akka.raft {
          max-pending-proposals = {{Bursts.Admitted}}
          lease-reads = on
          snapshot { entries = 300, trailing-entries = 50, window-bytes = 2KiB }
        }
        """;

    /// <summary>Raft 8; thesis 6.3, 6.4.</summary>
    [Fact]
    public async Task A_cluster_under_kills_pauses_and_restarts_with_a_short_log_is_linearizable()
    {
        var settings = Path.Combine(Path.GetTempPath(), $"akkaraft-{Guid.NewGuid():N}.conf");
        await File.WriteAllTextAsync(settings, s_settings);
        await WithCluster(3, cluster => Soak.Seeded(Run(cluster)), ["--config", settings]);
        File.Delete(settings);
    }

    async Task Run(HashmapCluster cluster)
    {
        var log = new ChaosLog(Report, cluster);
        log.Say($"seed {Soak.ChaosSeed}, {Soak.ChaosOperations} operations besides bursts, {s_timeouts.Length} drivers "
            + $"with {s_clientsOfADriver} clients each, {s_clientsOfANode} clients in each node");
        await using var client = Statuses.Client(cluster);
        var mix = new ChaosMix(Soak.ChaosSeed, [.. cluster.Nodes.Select(n => n.Id)]);
        var faults = new FaultRun(cluster, client, new FaultPlan(Soak.ChaosSeed), log.Say);
        using var end = new CancellationTokenSource();
        var (ended, loads) = (0, new ConcurrentQueue<Task>());
        var local = new LocalClients(cluster, session => Load(session, s_clientsOfANode));
        var remote = s_timeouts.Select(limit => DriveSession.Start(cluster, Bursts.Clients, timeout: limit)).ToList();
        var bursts = new Bursts(Soak.ChaosSeed, client, local, remote[^1]);
        try
        {
            await cluster.Start(Patience);
            foreach (var session in remote) Load(session, s_clientsOfADriver);
            Task[] harm = [faults.Run(end.Token), bursts.Run(log.Say, end.Token)];
            // The first failure ends the run; otherwise only the token does.
            var first = await Task.WhenAny([local.StoppedByItself, Enough(), .. harm]);
            await end.CancelAsync();
            await Task.WhenAll([first, .. harm]);
            await Task.WhenAll(loads);

            await Statuses.WhenAllAgree(client, cluster);
            await ReadAll(cluster, remote, [.. mix.Keys, .. Bursts.Keys]);
            foreach (var session in remote) (await session.End()).ShouldBe(0);
            if (local.StoppedByItself.IsCompleted) await local.StoppedByItself;
            ChaosLog.Stops(cluster).ShouldBeEmpty();
            Judge(cluster, remote, local.Sessions, faults, bursts, log);
        }
        catch (Exception failure)
        {
            log.Say($"FAILED: {failure.Message}");
            log.Keep([.. remote, .. local.Sessions]);
            throw;
        }
        finally
        {
            await end.CancelAsync();
            foreach (var session in remote) await session.DisposeAsync();
        }

        void Load(DriveSession session, int clients) =>
            loads.Enqueue(session.Load(clients, number => mix.Next($"{number}"), Note, end.Token));

        void Note(DriveOperation operation)
        {
            var count = Interlocked.Increment(ref ended);
            if (count % 5_000 == 0) log.Say($"{count} operations have ended, {faults.Count} faults");
        }

        async Task Enough()
        {
            using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
            while (await poll.WaitForNextTickAsync(end.Token))
            {
                if (loads.FirstOrDefault(load => load.IsFaulted) is { } failed) await failed;
                var wasOverloaded = bursts.Refused is ( > 0, > 0) || bursts.Count >= MostBurstsWithoutRefusal;
                if (ended >= Soak.ChaosOperations && faults.Count >= FaultPlan.Essential && wasOverloaded) return;
            }
        }
    }

    static async Task ReadAll(HashmapCluster cluster, IReadOnlyList<DriveSession> sessions,
        IReadOnlyCollection<string> keys)
    {
        var reads = await Task.WhenAll(cluster.Nodes.SelectMany((node, i) =>
            keys.Select(key => sessions[^(1 + i % 2)].Send(new DriveRequest(OperationKind.Get, key, Node: node.Id)))));
        reads.Where(r => !r.Answer.IsOk).ShouldBeEmpty("Reads of a cluster at rest failed.");
    }

    static void Judge(
        HashmapCluster cluster, IReadOnlyList<DriveSession> remote, IReadOnlyList<DriveSession> local, FaultRun faults,
        Bursts bursts, ChaosLog log)
    {
        var histories = remote.Concat(local).Select(s => s.History).ToArray();
        var all = histories.SelectMany(h => h).ToList();
        var (taken, installed) = ChaosLog.Snapshots(cluster);
        var outcomes = all.GroupBy(o => o.Answer.Outcome).OrderBy(g => g.Key)
            .Select(g => $"{g.Count()} {g.Key} (of them {g.Count(o => o.Request.Kind == OperationKind.Get)} gets)");
        log.Say($"{all.Count} operations: {string.Join(", ", outcomes)}");
        log.Say($"of them {string.Join(", ", all.CountBy(o => o.Request.Kind).OrderBy(o => o.Key).Select(o => $"{o.Value} {o.Key}"))}; "
            + $"{all.Count(o => o is { Request: { Kind: OperationKind.Get, Node: not null }, Answer.IsOk: true })} gets answered by a named node, "
            + $"{all.Count(o => o is { Request.ByLease: true, Answer.IsOk: true })} asked for by lease");
        log.Say($"{faults.Count} faults: {string.Join(", ", faults.Done.OrderBy(f => f.Key).Select(f => $"{f.Value} {f.Key}"))}; {faults.TransfersGivenUp} transfers were given up");
        log.Say($"snapshots: {taken} taken, {installed} installed from a leader");
        var steady = all.Where(o => !Bursts.Sent(o)).ToList();
        var okInNodes = local.Sum(session => session.History.Count(o => o.Answer.IsOk));
        log.Say($"{steady.Count} operations besides bursts, {steady.Count(o => o.Answer.IsOk)} of them ok; {okInNodes} "
            + $"ok from clients in the nodes; {bursts.Count} bursts of {Bursts.Clients} clients against a limit of "
            + $"{Bursts.Admitted}: {bursts.Refused.Local} local and {bursts.Refused.Remote} remote commands refused");

        foreach (var session in remote) DriveProtocol.Check(session, session.History.Count);
        local.SelectMany(session => session.Breaches).ShouldBeEmpty();
        LogOrder.FindError(all).ShouldBeNull();
        var verdict = HashmapModel.Judge(histories);
        if (verdict.Picture is { } picture)
            File.WriteAllText(Path.Combine(cluster.DataFolder, "counterexample.svg"), picture);
        verdict.Failure.ShouldBeNull();
        log.Say("linearizable, and no node stopped by itself");

        steady.Count(o => o.Answer.IsOk).ShouldBeGreaterThan(steady.Count / 2);
        okInNodes.ShouldBeGreaterThan(0);
        Math.Min(bursts.Refused.Local, bursts.Refused.Remote).ShouldBeGreaterThan(0, "The bursts were no overload.");
        taken.ShouldBeGreaterThan(0);
        installed.ShouldBeGreaterThan(0);
    }
}
