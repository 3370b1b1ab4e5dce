using System.Text;
using AkkaRaft.Process.Tests.Banking;

namespace AkkaRaft.Process.Tests.Secrets;

/// <summary>The steps of docs/security.md, with Akka.Cluster and sharding, under load.</summary>
[Slow]
public sealed class SecretUpgradeTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>Enough of a secret's or token's end to find it, even if something has cut off its prefix.</summary>
    const int Searched = 24;

    readonly List<string> _toolOutput = [];

    [FactWith(Needs.Shell | Needs.History)]
    public Task A_plain_cluster_of_the_last_release_adopts_a_secret_and_rotates_it() => WithFolder(async folder =>
    {
        var (a, nameOfA) = await NewSecret(folder);
        var (b, nameOfB) = await NewSecret(folder);
        var tokenOfA = (await Tool(folder, a, "secret", "issue", "ann", "--role", "operator")).Output;
        var tokenOfB = (await Tool(folder, b, "secret", "issue", "ann", "--role", "operator")).Output;
        var file = Path.Combine(folder, "raft.secret");
        await using var bank = new Bank(folder);
        foreach (var node in Bank.Nodes) bank.Start(node, await ReleasedPrograms.Of("Ledger"));
        await bank.Progress();

        await File.WriteAllLinesAsync(file, ["none", a]);
        foreach (var node in Bank.Nodes)
        {
            await bank.Members();
            await bank.Stop(node);
            await bank.Members();
            bank.Start(node, Bank.CurrentProgram, $"--Raft:Secret={file}");
            await bank.Progress();
        }

        var members = await bank.Members();
        (await Ask(tokenOfA, "status")).Output.ShouldContain("is connected without TLS to 127.0.0.1");
        await Change([a, "none"], $"{nameOfA}, none.");
        await Eventually.Holds("no plain peer", () => Ask(tokenOfA, "status"),
            run => run.ExitCode == 0 && !run.Output.Contains("without TLS"));
        await Change([a], $"{nameOfA}.");
        await Change([a, b], $"{nameOfA}, {nameOfB}.");
        await Change([b, a], $"{nameOfB}, {nameOfA}.");
        await Change([b], $"{nameOfB}.");
        await Eventually.Holds("the old secret's connections are closed",
            () => bank.Lines.Any(line => line.Contains($"{nameOfA}, which was removed")));

        await IsRefused(null, "it accepts only TLS");
        await IsRefused(a, $"use different secrets: the peer's certificate is from {nameOfB}");
        await IsRefused(tokenOfA, $"use different secrets: the peer's certificate is from {nameOfB}");
        foreach (var command in (string[][])[["status"], ["status", "--json"], ["explain"], ["members"], ["holds"]])
            (await Ask(tokenOfB, [.. command, "--log", "debug"])).ExitCode.ShouldBe(0);
        (await Ask(b, "backup", "office.backup")).ExitCode.ShouldBe(0);
        (await Ask(b[..^1], "status")).Errors.ShouldContain(line => line.Contains("is damaged or incomplete"));
        await bank.Progress();

        (await bank.Members()).ShouldBe(members);
        bank.Lines.ShouldNotContain(line => line.Contains("as [Down]") || line.StartsWith("wrong "));
        bank.Confirmed.ShouldBeUnique();
        Report.WriteLine($"{bank.Confirmed.Count()} deposits were acknowledged.");
        foreach (var node in Bank.Nodes) await bank.Stop(node);
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(path => path != file)
            .Select(path => File.ReadAllText(path, Encoding.Latin1));
        string[] hidden = [.. new[] { a, b, tokenOfA, tokenOfB }.Select(text => text[^(Searched + 1)..^1])];
        bank.Lines.ShouldContain(line => line.Contains("applied-adapters"), "The configuration was not logged.");
        bank.Lines.Concat(_toolOutput).Concat(files).Count(text => hidden.Any(text.Contains)).ShouldBe(0);

        async Task Change(string[] entries, string logged)
        {
            await File.WriteAllLinesAsync(file, entries);
            await bank.AllLog($"and accepts all: {logged}");
            await bank.Progress();
        }

        async Task IsRefused(string? secret, string why)
        {
            var run = await Eventually.Holds(why, () => Ask(secret, "members", "--timeout", "3s"),
                run => run.ExitCode == 0
                    || run.Errors.Any(line => line.Contains("Nothing was changed") && line.Contains(why)));
            run.ExitCode.ShouldBe(3, $"{run}");
        }

        async Task<HashmapRun> Ask(string? secret, params string[] command)
        {
            string[] patience = command.Contains("--timeout") ? [] : ["--timeout", "1m"];
            var run = await Tool(folder, secret,
                [.. command, .. patience, "--cluster", "bank", "--group", "office", "--peers", bank.Peers]);
            _toolOutput.Add(run.Output);
            return run;
        }
    });

    async Task<(string Secret, string Name)> NewSecret(string folder)
    {
        var run = await Tool(folder, null, "secret", "new");
        return (run.Output, run.Errors[0].Split(' ', '.').Single(word => word.StartsWith("secret-")));
    }

    async Task<HashmapRun> Tool(string folder, string? secret, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "AkkaRaft.Tool.dll"),
            .. arguments]) { WorkingDirectory = folder, Environment = { ["AKKARAFT_SECRET"] = secret } };
        await using var process = ChildProcess.Start(start);
        var run = await Served.ServedFolder.End(process);
        _toolOutput.AddRange(run.Errors);
        return run;
    }
}
