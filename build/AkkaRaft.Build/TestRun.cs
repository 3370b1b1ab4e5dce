using System.Collections.Concurrent;

namespace AkkaRaft.Build;

/// <summary>The verbs <c>test</c>, <c>smoke</c> and <c>mutants</c>.</summary>
internal sealed class TestRun(Shell shell, Installer installer, TestProgress progress)
{
    public const string Mutants = "tests/AkkaRaft.Mutants";

    const string ProcessTests = TestSelection.ProcessTests;

    /// <summary>It runs on virtual time, so it can wait for the CPU time that the other tests leave idle.</summary>
    const string Simulation = "tests/AkkaRaft.Simulation.Tests/AkkaRaft.Simulation.Tests.csproj";

    /// <summary>The longest comes first.</summary>
    static readonly string[] Order =
    [
        "Process.Tests", "AkkaRaft.Tests", "Cluster.Tests", "Coordination.Tests", "Persistence.Tests",
        "Dashboard.Tests", "Hosting.Tests",
    ];

    readonly TestBuild _build = new(shell, progress);
    readonly TestResults _results = new();

    public async Task Test(string[] arguments)
    {
        var selection = TestSelection.Parse(arguments);
        // The whole project has this need: its helpers use signals, /proc and symbolic links.
        if (selection.Projects.Contains(ProcessTests) && installer.Machine.Missing(Needs.Linux) is { } missing)
        {
            _results.Skip(Path.GetFileNameWithoutExtension(ProcessTests), missing);
            selection = selection.WithoutProcessTests();
        }

        await installer.Provide(selection.Needs);
        await CompilerServer.StopAfter(shell, () => Run(selection));
        shell.ThrowIfInterrupted();
        if (selection.Name is null)
        {
            progress.PrintTimes();
            _results.PrintSlowest();
        }

        _results.Print();
    }

    public async Task Smoke()
    {
        await installer.Provide(Needs.Wine | Needs.PowerShell | Needs.Actionlint | Needs.Containers
            | Needs.Kubernetes | Needs.IpRoute | Needs.Curl | Needs.OpenSsl);
        // The Dockerfile builds a service from the packages.
        await Outputs.Pack(shell, Outputs.ToolPlatforms([]));
        await shell.Build(ProcessTests);
        var results = new TestResults("smoke");
        await RunProject(ProcessTests, "Category=Smoke", "smoke", results);
        results.Print();
    }

    public Task Mutate(string[] arguments) => CompilerServer.StopAfter(shell, () =>
    {
        Tune(compileNodesAhead: false);
        return shell.Dotnet([Shell.Assembly(Mutants, "mutants"), .. arguments]);
    });

    public static void Tune(bool compileNodesAhead)
    {
        // No test process lives long enough to gain from PGO: without it the simulation needs 53 s of CPU, not 86 s.
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        // In hexadecimal. By default a method is optimized after 30 calls, which takes a fifth of the CPU.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "400");
        // Each process starts with 7 % less work.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
        // Idle threads do not spin, so three idle nodes take a third of the CPU.
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");
        CompilerServer.Use();
        // See AkkaRaft.Process.Tests.csproj.
        if (compileNodesAhead) Environment.SetEnvironmentVariable("CompileNodesAhead", "true");
    }

    async Task Run(TestSelection selection)
    {
        // Compiling ahead pays off only for the whole suite.
        Tune(compileNodesAhead: selection.Name is null && selection.Projects.Contains(ProcessTests));
        if (selection.Needs.HasFlag(Needs.History) && installer.Machine.Missing(Needs.Shell | Needs.History) is null
            && !await _build.ReleasedPrograms())
            _results.Fail("the last release does not build");

        if (selection is { Part: "unit" } or { Name: not null })
        {
            await BuildSite(selection, hasLibraries: false);
            await RunWhatBuilds(selection);
            if (_results.IsEmpty) _results.Fail(selection.NoMatch());
        }
        else if (await _build.Everything(selection))
        {
            await BuildSite(selection, hasLibraries: true);
            var phases = PhasesOf([.. selection.Projects.Except([Simulation])]);
            // The slow tests of the last phase mostly wait, so the simulation fits beside them. The quick ones do not.
            var before = selection.Part == TestSelection.Quick ? 0 : phases.Length - 1;
            foreach (var phase in phases[..before]) await RunInTwoLanes(selection, phase);
            var simulation = selection.Projects.Contains(Simulation)
                ? RunProject(Simulation, selection) : Task.CompletedTask;
            foreach (var phase in phases[before..]) await RunInTwoLanes(selection, phase);
            if (selection.Part != TestSelection.Quick) await RunOneMutant();
            await simulation;
        }
        else
        {
            await RunWhatBuilds(selection);
            if (_results.Failed == 0) _results.Fail("AkkaRaft.sln does not build");
        }
    }

    async Task BuildSite(TestSelection selection, bool hasLibraries)
    {
        if (!selection.Needs.HasFlag(Needs.DocFx) || installer.Machine.Missing(Needs.DocFx) is not null) return;
        var site = new Site(shell, installer);
        if (!await progress.Of("site", async () => (hasLibraries || await site.BuildLibraries()) && await site.Build()))
            _results.Fail("the site does not build");
    }

    async Task RunWhatBuilds(TestSelection selection)
    {
        foreach (var project in selection.Projects)
        {
            if (await _build.One(project)) await RunProject(project, selection);
            else _results.Fail($"{project} does not build");
        }
    }

    /// <summary>
    /// The process tests run three clusters at once, which keeps two cores busy. Another project beside them would gain
    /// little time there, and starve the nodes of both until requests time out.
    /// </summary>
    static IEnumerable<string>[] PhasesOf(List<string> projects) =>
        Environment.ProcessorCount < 4 && projects.Contains(ProcessTests)
            ? [[ProcessTests], projects.Except([ProcessTests])]
            : [projects];

    /// <summary>A free lane takes the next project. A third one would make tests time out on two cores.</summary>
    Task RunInTwoLanes(TestSelection selection, IEnumerable<string> projects)
    {
        var queue = new ConcurrentQueue<string>(projects.OrderBy(project =>
            Order.TakeWhile(name => !project.Contains(name, StringComparison.Ordinal)).Count()));
        return Task.WhenAll(Lane(), Lane());

        async Task Lane()
        {
            while (queue.TryDequeue(out var project)) await RunProject(project, selection);
        }
    }

    Task RunProject(string project, TestSelection selection) =>
        RunProject(project, selection.FilterOf(project), selection.Part, _results, selection.Name is not null);

    async Task RunProject(string project, string? filter, string part, TestResults results, bool mayBeEmpty = false)
    {
        var name = Path.GetFileNameWithoutExtension(project);
        var files = Path.Combine(Directory.CreateDirectory(Path.Combine("artifacts", "test", part)).FullName, name);
        var report = $"{files}.trx";
        File.Delete(report);
        string[] test = ["test", TestBuild.AssemblyOf(project), "--logger", $"trx;LogFileName={report}",
            "--logger", "console;verbosity=normal"];
        if (filter is not null) test = [.. test, "--filter", filter];
        // One of the sample's fifty seeds. The soak runs all, in ReleasedSamplesTests.
        if (name == "AccountTests" && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("AKKARAFT_SEED")))
            test = [.. test, "-e", "AKKARAFT_SEED=1"];
        // These tests spend three quarters of their time waiting for real timeouts. xUnit would run one on each core.
        if (project == TestSelection.LibraryTests && part == "slow")
            test = [.. test, "--", $"xUnit.MaxParallelThreads={2 * Environment.ProcessorCount}"];
        // RunnerOutput reads the runner's English words. By default the runner waits 90 s for its test host to start.
        (string, string)[] variables = [("DOTNET_CLI_UI_LANGUAGE", "en"), ("VSTEST_CONNECTION_TIMEOUT", "900")];
        // Nodes live for seconds, and most of their code is compiled ahead. The rest is compiled once, as fast as
        // possible. The soak runs them with the default JIT.
        if (project == ProcessTests)
            variables = [.. variables, ("DOTNET_TieredCompilation", "0"), ("DOTNET_JITMinOpts", "1")];

        await using var output = new RunnerOutput($"{files}.log");
        var exitCode = await progress.Of(name,
            () => shell.Run("dotnet", test, output, yields: project == Simulation, variables), () => output.Counts);
        shell.ThrowIfInterrupted();
        lock (results)
        {
            if (exitCode != 0) Console.WriteLine(output.Problems);
            Console.WriteLine($"== {name}: {output.Counts}");
            results.Add(report, exitCode, mayBeEmpty);
        }
    }

    /// <summary>One mutant, chosen in rotation, must be caught. It compiles, so no cluster runs beside it.</summary>
    async Task RunOneMutant()
    {
        string[] one =
        [
            Shell.Assembly(Mutants, "mutants"), "--rotate", "--built", "--first-catch", "--budget", "90", "--jobs", "1",
        ];
        var missing = installer.Machine.Missing(Needs.Git);
        var isCaught = missing is null && await progress.Of("one mutant", () => shell.Run("dotnet", one)) == 0;
        lock (_results)
        {
            if (missing is not null) _results.Skip("mutants", missing);
            else if (isCaught) _results.Pass();
            else _results.Fail("the mutant test has failed");
        }
    }
}
