using System.Text.Json;
using AkkaRaft.Authorization;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Transport;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>What a secret costs: its TLS, and the checks of a client's role.</summary>
internal static class TlsBar
{
    /// <summary>A cluster's turns in a round. They are short, because a shared machine's speed drifts.</summary>
    const int Turns = 8;

    static readonly (Work Work, double? Goal)[] s_works =
        [(Work.Writes1000, null), (Work.Writes100, 0.9), (Work.Writes1, 0.85)];

    static readonly TimeSpan s_firstWarmUp = TimeSpan.FromSeconds(20);

    /// <summary>A cluster with a secret, whose client has a token, takes turns with one without TLS.</summary>
    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        await using var plain = await RunningContender.Start(new RaftContender(), Path.Combine(run.Folder, "plain"));
        await using var tls = await RunningContender.Start(WithToken(run.Folder), Path.Combine(run.Folder, "tls"));
        RunningContender[] turns = [plain, tls];
        foreach (var cluster in turns)
        {
            // Each load has code of its own that the JIT must optimize.
            foreach (var (work, _) in s_works) await Rate(cluster, work, s_firstWarmUp / 2);
        }

        var ratios = s_works.ToDictionary(row => row.Work, _ => new List<double>());
        for (var round = 1; round <= run.Rounds; round++)
        {
            foreach (var (work, _) in s_works)
            {
                var rates = turns.ToDictionary(cluster => cluster, _ => 0.0);
                for (var turn = 0; turn < Turns; turn++, Array.Reverse(turns))
                {
                    foreach (var cluster in turns)
                        rates[cluster] += await Rate(cluster, work, run.Measured / Turns) / Turns;
                }

                ratios[work].Add(rates[tls] / rates[plain]);
                run.Say($"round {round} of {run.Rounds}, {work.Name}: {rates[tls]:0}/s with TLS, {rates[plain]:0}/s without");
            }
        }

        return [.. s_works.Select(row => new BarResult($"{row.Work.Name}, with a secret and a token",
            row.Goal is { } goal ? FormattableString.Invariant($"at least {goal} x") : "none",
            $"{Spread.Of([.. ratios[row.Work]])!.Times} the rate without TLS",
            Met: row.Goal is null ? null : Spread.MedianOf(ratios[row.Work]) >= row.Goal))];
    }

    /// <summary>Compares a client that has a token with one that has the secret, and so is not checked.</summary>
    public static async Task<IReadOnlyList<BarResult>> MeasureRoles(BarRun run)
    {
        await using var roles = await RunningContender.Start(WithToken(run.Folder), Path.Combine(run.Folder, "roles"));
        await using var tls = await RunningContender.Start(new RaftContender(settings: Settings(run.Folder)),
            Path.Combine(run.Folder, "tls"));
        await Task.WhenAll(roles.WarmUp(s_firstWarmUp), tls.WarmUp(s_firstWarmUp));

        var ratios = await CpuComparison.Measure(run, roles, tls);
        return [new BarResult("writes per CPU second, 1000 in flight, with roles", "at least 0.95 x",
            $"{Spread.Of(ratios)!.Times} those with TLS alone", Spread.MedianOf(ratios) >= 0.95)];
    }

    /// <summary>Creates a secret in the folder, and returns the HOCON that names it.</summary>
    public static string Settings(string folder) => Stored(folder, "nodes.secret", ClusterSecret.New());

    static async Task<double> Rate(RunningContender cluster, Work work, TimeSpan time) =>
        (await cluster.Client.Run(new LoadRequest(work.Kind, work.InFlight, 0, TimeSpan.Zero, time))).PerSecond;

    static RaftContender WithToken(string folder)
    {
        var text = ClusterSecret.New();
        using var secret = new ClusterSecret(text);
        var token = secret.Issue("bench", CertificateRole.Client([RaftClientSettings.Default.GroupId.Value]));
        return new RaftContender(settings: Stored(folder, "issuer.secret", text))
            { ClientSettings = Stored(folder, "client.secret", token) };
    }

    static string Stored(string folder, string name, string text)
    {
        var file = Path.Combine(folder, name);
        File.WriteAllText(file, text);
        return $"bench.secret = {JsonSerializer.Serialize(file)}";
    }
}
