using System.Collections.Concurrent;

namespace AkkaRaft.Build;

/// <summary>The verbs <c>test</c> and <c>smoke</c>.</summary>
internal sealed class TestRun(Shell shell, Installer installer)
{
    public const string Mutants = "tests/AkkaRaft.Mutants";
    public const string ProcessTests = "tests/AkkaRaft.Process.Tests/AkkaRaft.Process.Tests.csproj";
    public const string WithoutSmoke = "Category!=Smoke";

    public const Needs ForProcessTests = Needs.Strace | Needs.IpRoute | Needs.Compose | Needs.Systemd
        | Needs.NpmValidators | Needs.Curl | Needs.DiskImages;

    const string LibraryTests = "tests/AkkaRaft.Tests/AkkaRaft.Tests.csproj";

    const Needs ForUnitTests = Needs.Promtool | Needs.OpenSsl;
    const Needs ForIntegrationTests = Needs.PostgreSql | Needs.Chromium;

    /// <summary>Parts of the names of those library tests that start whole groups or PostgreSQL.</summary>
    static readonly string[] IntegrationNames = ["Tests.Groups.", "PostgresJournalTests", "DatabasesPageTests"];

    static readonly string[] UnitProjects =
        [LibraryTests, "tests/AkkaRaft.Analyzers.Tests/AkkaRaft.Analyzers.Tests.csproj"];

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

    /// <summary>The filters of the projects that do not run whole.</summary>
    readonly Dictionary<string, string> _filters = new() { [ProcessTests] = WithoutSmoke };

    static string Reports => Directory.CreateDirectory(Path.Combine("artifacts", "test")).FullName;

    public async Task Test(string[] arguments)
    {
        var (projects, needs) = Choose(arguments);
        await installer.Provide(needs);

        var keepsCompiler = Environment.GetEnvironmentVariable("UseSharedCompilation") != "false";
        Tune(compileNodesAhead: projects.Contains(ProcessTests));
        // A server that an earlier build has left lacks these settings.
        await StopCompiler();
        if (arguments is ["unit"])
        {
            await RunWhatBuilds(projects);
        }
        else if (await shell.Run("dotnet", ["build", "AkkaRaft.sln", "-c", "Release"]) == 0)
        {
            if (projects.Contains(ProcessTests)) ShareWhatIsCompiledAhead(projects);
            await RunInTwoLanes([.. projects, Mutants]);
        }
        else
        {
            await RunWhatBuilds(projects);
            if (_results.Failed == 0) _results.Fail("AkkaRaft.sln does not build");
        }

        if (!keepsCompiler) await StopCompiler();
        shell.ThrowIfInterrupted();
        _results.Print();
    }

    public async Task Smoke()
    {
        await installer.Provide(Needs.Wine | Needs.PowerShell | Needs.Actionlint);
        await shell.Build(ProcessTests);
        _filters[ProcessTests] = "Category=Smoke";
        _results.Add(ReportOf(ProcessTests), await RunProject(ProcessTests));
        shell.ThrowIfInterrupted();
        _results.Print();
    }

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
        // One compiler for all projects, also for those that tests build, halves the build time.
        Environment.SetEnvironmentVariable("UseSharedCompilation", "true");
        // See AkkaRaft.Process.Tests.csproj.
        if (compileNodesAhead) Environment.SetEnvironmentVariable("CompileNodesAhead", "true");
    }

    static string ReportOf(string project) => Path.Combine(Reports, $"{Path.GetFileNameWithoutExtension(project)}.trx");

    /// <summary>The parts <c>unit</c> and <c>process</c> together are all tests.</summary>
    (List<string> Projects, Needs Needs) Choose(string[] arguments)
    {
        List<string> all =
            [.. Outputs.Projects("tests", "*Tests.csproj"), .. Outputs.Projects("samples", "*Tests.csproj")];
        switch (arguments)
        {
            case [] or ["all"]:
                return (all, ForUnitTests | ForIntegrationTests | ForProcessTests);
            case ["portable"]:
                return ([.. all.Except([ProcessTests])], ForUnitTests | ForIntegrationTests);
            case ["unit"]:
                _filters[LibraryTests] =
                    string.Join('&', IntegrationNames.Select(name => $"FullyQualifiedName!~{name}"));
                return ([.. UnitProjects], ForUnitTests);
            case ["process"]:
                _filters[LibraryTests] =
                    string.Join('|', IntegrationNames.Select(name => $"FullyQualifiedName~{name}"));
                return ([.. all.Except(UnitProjects), LibraryTests], ForIntegrationTests | ForProcessTests);
            default:
                throw BuildException.Usage(
                    $"test takes unit, process or portable, not '{string.Join(' ', arguments)}'");
        }
    }

    static void ShareWhatIsCompiledAhead(List<string> projects)
    {
        var source = Shell.Output(Path.GetDirectoryName(ProcessTests)!);
        var programs = projects.Select(project => Path.GetDirectoryName(project)!).Concat(StartedPrograms);
        foreach (var folder in programs.Select(Shell.Output).Where(Directory.Exists))
            CompiledAhead.Into(folder, source);
    }

    Task<int> StopCompiler() => shell.Run("dotnet", ["build-server", "shutdown", "--vbcscompiler"], TextWriter.Null);

    async Task RunWhatBuilds(List<string> projects)
    {
        foreach (var project in projects)
        {
            if (await shell.Run("dotnet", ["build", project, "-c", "Release", "--verbosity", "quiet"]) == 0)
                _results.Add(ReportOf(project), await RunProject(project));
            else
                _results.Fail($"{project} does not build");
        }
    }

    /// <summary>A free lane takes the next project. A third one would make tests time out on two cores.</summary>
    Task RunInTwoLanes(List<string> projects)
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
                    exitCode = project == Mutants ? await RunOneMutant(output) : await RunProject(project, output);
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

    async Task<int> RunProject(string project, TextWriter? output = null)
    {
        await (output ?? Console.Out).WriteLineAsync($"== {Path.GetFileNameWithoutExtension(project)}");
        File.Delete(ReportOf(project));
        string[] test = ["test", project, "-c", "Release", "--no-build", "--logger",
            $"trx;LogFileName={ReportOf(project)}"];
        if (_filters.TryGetValue(project, out var filter)) test = [.. test, "--filter", filter];
        // One of the sample's fifty seeds. The soak runs all, in ReleasedSamplesTests.
        if (project.Contains("AccountTests", StringComparison.Ordinal)) test = [.. test, "-e", "AKKARAFT_SEED=1"];
        // Nodes live for seconds, and most of their code is compiled ahead. The rest is compiled once, as fast as
        // possible. The soak runs them with the default JIT.
        var exitCode = await (project == ProcessTests
            ? shell.Run("dotnet", test, output, ("DOTNET_TieredCompilation", "0"), ("DOTNET_JITMinOpts", "1"))
            : shell.Run("dotnet", test, output));
        shell.ThrowIfInterrupted();
        return exitCode;
    }

    /// <summary>All mutants must apply, and one, a different one each time, must be caught. Null without git.</summary>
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
