using System.Diagnostics;

namespace AkkaRaft.Build;

/// <summary>The verb <c>soak</c>.</summary>
internal sealed class Soak(Shell shell, Installer installer)
{
    public const string Simulator = "tests/AkkaRaft.Simulator";

    const string ChaosSeed = "AKKARAFT_CHAOS_SEED";

    static readonly string[] ProcessTests = ["test", TestSelection.ProcessTests, "-c", "Release", "--no-build"];

    readonly string? _usersChaosSeed =
        Environment.GetEnvironmentVariable(ChaosSeed) is { Length: > 0 } seed ? seed : null;

    static string Folder => Directory.CreateDirectory(Path.Combine("artifacts", "soak")).FullName;

    public Task Run(string[] arguments) => arguments switch
    {
        ["process", .. var options] => Processes(Numbers(options, "--hours", "--rounds", "--operations", "--seed")),
        ["properties", .. var options] => Properties(Numbers(options, "--times").GetValueOrDefault("--times", 100)),
        ["leases", .. var options] => Leases(Numbers(options, "--rounds").GetValueOrDefault("--rounds", 20)),
        ["persistence", .. var options] => Persistence(Numbers(options, "--events", "--faults", "--seed")),
        [] => Simulate(["--hours", "1"]),
        _ => Simulate(arguments),
    };

    static Dictionary<string, decimal> Numbers(string[] options, params string[] known)
    {
        var numbers = new Dictionary<string, decimal>();
        foreach (var option in options.Chunk(2))
        {
            if (!known.Contains(option[0]))
                throw BuildException.Usage($"this soak takes {string.Join(", ", known)}, not '{option[0]}'");
            if (option[0] == "--hours") numbers.Remove("--rounds");
            var style = option[0] == "--hours" ? NumberStyles.AllowDecimalPoint : NumberStyles.None;
            numbers[option[0]] = decimal.TryParse(option[^1], style, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw BuildException.Usage($"{option[0]} needs a number");
        }

        return numbers;
    }

    async Task Simulate(string[] arguments)
    {
        string[] profiles = arguments.Any(argument => argument.Split('=')[0] is "--faults" or "--seed")
            ? []
            : ["--faults", "Recoveries", "Upgrades", "All"];
        await shell.Build(Simulator);
        await shell.Dotnet([Shell.Assembly(Simulator), "--failures", Folder, .. profiles, .. arguments]);
    }

    /// <summary>AKKARAFT_HUNT multiplies the inputs of the property tests, and gives them a fresh seed.</summary>
    async Task Properties(decimal times)
    {
        var failure = 0;
        foreach (var project in (string[])
            ["tests/AkkaRaft.Tests", "tests/AkkaRaft.Cluster.Tests", "tests/AkkaRaft.Simulation.Tests"])
        {
            await shell.Build(project);
            var exitCode = await shell.Run("dotnet",
                ["test", project, "-c", "Release", "--no-build", "--filter", "Category=Properties"],
                variables: ("AKKARAFT_HUNT", $"{times}"));
            if (exitCode != 0) failure = exitCode;
        }

        if (failure != 0) throw new BuildException(failure);
    }

    /// <summary>Five members lose one, and then the one whose resolver holds the lease.</summary>
    async Task Leases(decimal rounds)
    {
        await shell.Build(TestSelection.ProcessTests);
        Environment.SetEnvironmentVariable("AKKARAFT_DOWNING_ROUNDS", $"{rounds}");
        await shell.Dotnet([.. ProcessTests, "--filter", "Category=Downing", "--logger", "console;verbosity=normal"]);
    }

    /// <summary>A journal whose nodes are killed and paused, and lose power.</summary>
    async Task Persistence(Dictionary<string, decimal> options)
    {
        var (events, faults) =
            (options.GetValueOrDefault("--events", 1_000_000), options.GetValueOrDefault("--faults", 100));
        if (events == 0 || faults == 0) throw BuildException.Usage("--events and --faults must be at least 1");
        await installer.Provide(Needs.DiskImages);
        // The test would be skipped, and so pass.
        if (installer.Machine.Missing(Needs.DiskImages) is { } missing)
            throw new BuildException(1, $"this soak {missing}");
        // Most of the time goes into starting processes.
        TestRun.Tune(compileNodesAhead: true);
        await shell.Build(TestSelection.ProcessTests);
        Environment.SetEnvironmentVariable("AKKARAFT_JOURNAL_EVENTS", $"{events}");
        Environment.SetEnvironmentVariable("AKKARAFT_JOURNAL_FAULTS", $"{faults}");
        await LongTest("persistence", "Persisting.OutageTests", options.GetValueOrDefault("--seed"), "the logs");
    }

    async Task Processes(Dictionary<string, decimal> options)
    {
        await shell.Build(TestSelection.ProcessTests);
        await (options.GetValueOrDefault("--operations") is > 0 and var operations
            ? Chaos(operations, options.GetValueOrDefault("--seed"))
            : Rounds(options.GetValueOrDefault("--rounds"), options.GetValueOrDefault("--hours", 1)));
    }

    async Task Rounds(decimal rounds, decimal hours)
    {
        await installer.Provide(TestSelection.ForProcessTests);
        if (installer.Machine.Missing(Needs.Shell | Needs.History) is null && !await LastRelease.Build(shell))
            throw new BuildException(1, $"release {LastRelease.Number} does not build");
        // Larger than the defaults that the verb test uses.
        foreach (var (name, value) in ((string, string)[])
            [("AKKARAFT_KILL_ROUNDS", "10"), ("AKKARAFT_CHAOS_OPERATIONS", "4000"), ("AKKARAFT_SOAK", "1")])
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name) ?? value);

        var (clock, round, failed) = (Stopwatch.StartNew(), 0, 0);
        while (rounds > 0 ? round < rounds : clock.Elapsed.TotalHours < (double)hours)
        {
            var folder = Directory.CreateDirectory(Path.Combine(Folder, $"round-{++round}")).FullName;
            var (report, results) = (Path.Combine(folder, "report.trx"), new TestResults());
            UseChaosSeed(0);
            results.Add(report, await Logged(Path.Combine(folder, "output.log"),
                [.. ProcessTests, "--filter", TestSelection.WithoutSmoke, "--logger", $"trx;LogFileName={report}"]));
            results.PrintRetries();
            results.PrintSkipped();
            var hasPassed = results.Failed == 0;
            Console.WriteLine(hasPassed ? $"round {round}: passed" : $"round {round}: FAILED, see {folder}");
            if (hasPassed) Directory.Delete(folder, recursive: true);
            else failed++;
        }

        Console.WriteLine($"{round - failed} rounds passed, {failed} failed");
        if (failed > 0 || round == 0) throw new BuildException(1);
    }

    /// <summary>One long history of a cluster whose processes are killed, paused and restarted.</summary>
    Task Chaos(decimal operations, decimal seed)
    {
        Environment.SetEnvironmentVariable("AKKARAFT_CHAOS_OPERATIONS", $"{operations}");
        return LongTest("chaos", "ChaosTests", seed, "history, counterexample and logs");
    }

    /// <summary>Runs a test that writes its progress to a file.</summary>
    async Task LongTest(string name, string test, decimal seed, string evidence)
    {
        var (progress, output) = (Path.Combine(Folder, $"{name}.log"), Path.Combine(Folder, $"{name}-test.log"));
        Environment.SetEnvironmentVariable("AKKARAFT_CHAOS_LOG", progress);
        UseChaosSeed(seed);
        File.Delete(progress);
        Log.Note($"the progress is in {progress}");
        if (await Logged(output, [.. ProcessTests, "--filter", $"FullyQualifiedName~{test}"]) is not 0 and var code)
        {
            Console.Write(await File.ReadAllTextAsync(output));
            throw new BuildException(code, $"FAILED; {evidence} are in artifacts/process-tests");
        }

        // The verdict and its figures.
        foreach (var line in File.ReadLines(progress).TakeLast(6)) Console.WriteLine(line);
    }

    /// <summary>For 0, a fresh seed, unless the user has set the variable.</summary>
    void UseChaosSeed(decimal seed) => Environment.SetEnvironmentVariable(ChaosSeed,
        seed != 0 ? $"{seed}" : _usersChaosSeed ?? $"{Random.Shared.Next(1, int.MaxValue)}");

    async Task<int> Logged(string file, string[] arguments)
    {
        await using var output = new StreamWriter(file) { AutoFlush = true };
        var exitCode = await shell.Run("dotnet", arguments, output);
        shell.ThrowIfInterrupted();
        return exitCode;
    }
}
