using System.Text.Json;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.TestSupport;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>A cluster and its client with raft-tls take turns with one without. There is no goal.</summary>
internal static class TlsBar
{
    static readonly Work[] s_works = [Work.Writes1000, Work.Writes1];
    static readonly TimeSpan s_firstWarmUp = TimeSpan.FromSeconds(20);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        await using var plain = await RunningContender.Start(new RaftContender(), Path.Combine(run.Folder, "plain"));
        await using var tls = await RunningContender.Start(new RaftContender(settings: Settings(run.Folder)),
            Path.Combine(run.Folder, "tls"));
        RunningContender[] turns = [plain, tls];
        foreach (var cluster in turns)
        {
            await cluster.WarmUp(s_firstWarmUp);
            cluster.Pause();
        }

        var ratios = s_works.ToDictionary(work => work, _ => new List<double>());
        for (var round = 1; round <= run.Rounds; round++, Array.Reverse(turns))
        {
            var rates = new Dictionary<(RunningContender, Work), double>();
            foreach (var cluster in turns)
            {
                await cluster.Resume();
                foreach (var work in s_works)
                    rates[(cluster, work)] = (await cluster.Client.Run(
                        new LoadRequest(work.Kind, work.InFlight, 0, TimeSpan.Zero, run.Measured))).PerSecond;
                cluster.Pause();
            }

            foreach (var work in s_works)
            {
                ratios[work].Add(rates[(tls, work)] / rates[(plain, work)]);
                run.Say($"round {round} of {run.Rounds}, {work.Name}: {rates[(tls, work)]:0}/s with TLS, {rates[(plain, work)]:0}/s without");
            }
        }

        return [.. s_works.Select(work =>
            new BarResult($"{work.Name}, with TLS", "none",
                $"{Spread.Of([.. ratios[work]])!.Times} the rate without TLS", Met: null))];
    }

    /// <summary>Compares a cluster that enforces roles, and whose client has the role client, with TLS alone.</summary>
    public static async Task<IReadOnlyList<BarResult>> MeasureRoles(BarRun run)
    {
        using var authority = new TestAuthority(run.Folder, "authority");
        const string Enforce = "\nakka.raft.tls.roles = enforce";
        var enforcing = new RaftContender(settings: Settings(authority, "node", "node") + Enforce)
            { ClientSettings = Settings(authority, "client", $"client:{RaftClientSettings.Default.GroupId}") };
        await using var roles = await RunningContender.Start(enforcing, Path.Combine(run.Folder, "roles"));
        await using var tls = await RunningContender.Start(new RaftContender(settings: Settings(authority, "plain")),
            Path.Combine(run.Folder, "tls"));
        await Task.WhenAll(roles.WarmUp(s_firstWarmUp), tls.WarmUp(s_firstWarmUp));

        var ratios = await CpuComparison.Measure(run, roles, tls);
        return [new BarResult("writes per CPU second, 1000 in flight, with roles", "at least 0.95 x",
            $"{Spread.Of(ratios)!.Times} those with TLS alone", Spread.MedianOf(ratios) >= 0.95)];
    }

    /// <summary>Creates certificates in the folder, and returns the HOCON that uses them.</summary>
    public static string Settings(string folder)
    {
        using var authority = new TestAuthority(folder, "authority");
        return Settings(authority, "node");
    }

    static string Settings(TestAuthority authority, string name, params string[] roles)
    {
        var (certificate, key) = authority.Issue(name, roles: roles);
        return $"""
            akka.remote.adapters.raft-tls = "AkkaRaft.Tls.TlsAdapterProvider,AkkaRaft"
            akka.remote.dot-netty.tcp.applied-adapters = ["raft-tls"]
            akka.raft.tls.certificate = {JsonSerializer.Serialize(certificate)}
            akka.raft.tls.private-key = {JsonSerializer.Serialize(key)}
            akka.raft.tls.authority = {JsonSerializer.Serialize(authority.File)}
            """;
    }
}
