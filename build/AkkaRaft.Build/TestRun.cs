using System.Collections.Concurrent;

namespace AkkaRaft.Build;

/// <summary>The verbs <c>test</c>, <c>smoke</c> and <c>mutants</c>.</summary>
internal sealed class TestRun(Shell shell, Installer installer)
{
    public const string Mutants = "tests/AkkaRaft.Mutants";

    const string ProcessTests = TestSelection.ProcessTests;

    /// <summary>
    /// The longest comes first. The simulation only computes, so it runs beside the last tests that wait for timeouts.
    /// The mutant is built while the compiler server is still warm.
    /// </summary>
    static readonly string[] Order =
    [
        "Process.Tests", Mutants, "Cluster.Tests", "Coordination.Tests", "Persistence.Tests", "AkkaRaft.Tests",
        "Simulation.Tests", "Dashboard.Tests", "Hosting.Tests",
    ];

    /// <summary>The process tests start these from their own folders.</summary>
    static readonly string[] StartedPrograms =
        ["samples/Ledger", "samples/Quickstart", "samples/Singleton", "samples/Tickets", "src/AkkaRaft.Tool"];

    readonly TestResults _results = new();

    static string Reports => Directory.CreateDirectory(Path.Combine("artifacts", "test")).FullName;

    public async Task Test(string[] arguments)
    {
        var selection = TestSelection.Parse(arguments);
        await installer.Provide(selection.Needs);
        await CompilerServer.StopAfter(shell, () => Run(selection));
        shell.ThrowIfInterrupted();
        _results.Print();
    }

    async Task Run(TestSelection selection)
    {
        var projects = selection.Projects;
        // Compiling ahead pays off only for the whole suite.
        Tune(compileNodesAhead: selection.Name is null && projects.Contains(ProcessTests));
        if (selection is { Part: "unit" } or { Name: not null })
        {
            await RunWhatBuilds(selection);
            if (_results.IsEmpty) _results.Fail(selection.NoMatch());
        }
        else if (await shell.Run("dotnet", ["build", "AkkaRaft.sln", "-c", "Release"]) == 0)
        {
            if (projects.Contains(ProcessTests)) ShareWhatIsCompiledAhead(projects);
            foreach (var phase in PhasesOf(projects)) await RunInTwoLanes(selection, phase);
        }
        else
        {
            await RunWhatBuilds(selection);
            if (_results.Failed == 0) _results.Fail("AkkaRaft.sln does not build");
        }
    }

    public async Task Smoke()
    {
        await installer.Provide(Needs.Wine | Needs.PowerShell | Needs.Actionlint | Needs.Containers
            | Needs.Kubernetes | Needs.IpRoute | Needs.Curl | Needs.OpenSsl);
        // The Dockerfile builds a service from the packages.
        await Outputs.Pack(shell);
        await shell.Build(ProcessTests);
        var results = new TestResults("smoke");
        results.Add(ReportOf(ProcessTests), await RunProject(ProcessTests, "Category=Smoke"));
        shell.ThrowIfInterrupted();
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

    static string ReportOf(string project) => Path.Combine(Reports, $"{Path.GetFileNameWithoutExtension(project)}.trx");

    static void ShareWhatIsCompiledAhead(List<string> projects)
    {
        var source = Shell.Output(Path.GetDirectoryName(ProcessTests)!);
        var programs = projects.Select(project => Path.GetDirectoryName(project)!).Concat(StartedPrograms);
        foreach (var folder in programs.Select(Shell.Output).Where(Directory.Exists))
            CompiledAhead.Into(folder, source);
    }

    async Task RunWhatBuilds(TestSelection selection)
    {
        foreach (var project in selection.Projects)
        {
            if (await shell.Run("dotnet", ["build", project, "-c", "Release", "--verbosity", "quiet"]) != 0)
            {
                _results.Fail($"{project} does not build");
                continue;
            }

            var exitCode = await RunProject(project, selection.FilterOf(project));
            _results.Add(ReportOf(project), exitCode, mayBeEmpty: selection.Name is not null);
        }
    }

    /// <summary>
    /// The process tests run three clusters at once, which keeps two cores busy. Another project beside them would gain
    /// little time there, and starve the nodes of both until requests time out.
    /// </summary>
    static IEnumerable<string>[] PhasesOf(List<string> projects) =>
        Environment.ProcessorCount < 4 && projects.Contains(ProcessTests)
            ? [[ProcessTests, Mutants], projects.Except([ProcessTests])]
            : [projects.Append(Mutants)];

    /// <summary>A free lane takes the next project. A third one would make tests time out on two cores.</summary>
    Task RunInTwoLanes(TestSelection selection, IEnumerable<string> projects)
    {
        var queue = new ConcurrentQueue<string>(projects.OrderBy(project =>
            Order.TakeWhile(name => !project.Contains(name, StringComparison.Ordinal)).Count()));
        return Task.WhenAll(Lane(), Lane());

        async Task Lane()
        {
            while (queue.TryDequeue(out var project))
            {
                // A file, so that the output of an interrupted run is not lost.
                var log = Path.Combine(Reports, $"{Path.GetFileName(project).Replace(".csproj", "")}.log");
                int? exitCode;
                await using (var output = new StreamWriter(log) { AutoFlush = true })
                {
                    exitCode = project == Mutants
                        ? await RunOneMutant(output)
                        : await RunProject(project, selection.FilterOf(project), output);
                }

                lock (_results)
                {
                    Console.Write(File.ReadAllText(log));
                    if (project != Mutants) _results.Add(ReportOf(project), exitCode!.Value);
                    else if (exitCode is null) _results.Skip("mutants", installer.Machine.Missing(Needs.Git)!);
                    else if (exitCode == 0) _results.Pass();
                    else _results.Fail("the mutant test has failed");
                }
            }
        }
    }

    async Task<int> RunProject(string project, string? filter, TextWriter? output = null)
    {
        await (output ?? Console.Out).WriteLineAsync($"== {Path.GetFileNameWithoutExtension(project)}");
        File.Delete(ReportOf(project));
        string[] test = ["test", project, "-c", "Release", "--no-build", "--logger",
            $"trx;LogFileName={ReportOf(project)}"];
        if (filter is not null) test = [.. test, "--filter", filter];
        // One of the sample's fifty seeds. The soak runs all, in ReleasedSamplesTests.
        if (project.Contains("AccountTests", StringComparison.Ordinal)
            && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("AKKARAFT_SEED")))
            test = [.. test, "-e", "AKKARAFT_SEED=1"];
        // Nodes live for seconds, and most of their code is compiled ahead. The rest is compiled once, as fast as
        // possible. The soak runs them with the default JIT.
        var exitCode = await (project == ProcessTests
            ? shell.Run("dotnet", test, output, ("DOTNET_TieredCompilation", "0"), ("DOTNET_JITMinOpts", "1"))
            : shell.Run("dotnet", test, output));
        shell.ThrowIfInterrupted();
        return exitCode;
    }

    /// <summary>All mutants must apply, and one, chosen in rotation, must be caught. Null without git.</summary>
    async Task<int?> RunOneMutant(TextWriter output)
    {
        await output.WriteLineAsync("== mutants");
        string[] one =
        [
            Shell.Assembly(Mutants, "mutants"), "--rotate", "--built", "--first-catch", "--budget", "90", "--jobs", "1",
        ];
        return installer.Machine.Missing(Needs.Git) is null ? await shell.Run("dotnet", one, output) : null;
    }
}
