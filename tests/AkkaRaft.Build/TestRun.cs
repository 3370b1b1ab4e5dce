namespace AkkaRaft.Build;

/// <summary>The verbs <c>test</c> and <c>smoke</c>.</summary>
internal sealed class TestRun(Shell shell, Installer installer)
{
    public const string Mutants = "tests/AkkaRaft.Mutants";
    public const string ProcessTests = "tests/AkkaRaft.Process.Tests/AkkaRaft.Process.Tests.csproj";
    public const string WithoutSmoke = "Category!=Smoke";

    public const Needs ForProcessTests = Needs.Strace | Needs.IpRoute | Needs.Compose | Needs.Systemd
        | Needs.NpmValidators | Needs.Curl | Needs.DiskImages;

    const Needs ForUnitTests = Needs.PostgreSql | Needs.Chromium | Needs.Promtool | Needs.OpenSsl;

    readonly TestResults _results = new();

    static string Reports => Directory.CreateDirectory(Path.Combine("artifacts", "test")).FullName;

    public async Task Test(string[] arguments)
    {
        var (unit, process) = arguments switch
        {
            [] or ["all"] => (true, true),
            ["unit"] => (true, false),
            ["process"] => (false, true),
            _ => throw BuildException.Usage($"test takes unit or process, not '{string.Join(' ', arguments)}'"),
        };
        var projects = Outputs.Projects("tests", "*Tests.csproj").Concat(Outputs.Projects("samples", "*Tests.csproj"))
            .Where(project => project == ProcessTests ? process : unit).ToList();
        await installer.Provide((unit ? ForUnitTests : Needs.None) | (process ? ForProcessTests : Needs.None));

        var keepsCompiler = Environment.GetEnvironmentVariable("UseSharedCompilation") != "false";
        Tune(compileNodesAhead: process);
        if (await shell.Run("dotnet", ["build", "AkkaRaft.sln", "-c", "Release"]) != 0)
            await RunWhatBuilds(projects);
        else if (unit && process)
            await RunSideBySide(projects);
        else
            await RunInTurn(projects, withMutant: unit);

        if (!keepsCompiler) await shell.Run("dotnet", ["build-server", "shutdown", "--vbcscompiler"], TextWriter.Null);
        shell.ThrowIfInterrupted();
        _results.Print();
    }

    public async Task Smoke()
    {
        await installer.Provide(Needs.Wine | Needs.PowerShell | Needs.Actionlint);
        await shell.Build(ProcessTests);
        _results.Add(ReportOf(ProcessTests), await RunProject(ProcessTests, filter: "Category=Smoke"));
        shell.ThrowIfInterrupted();
        _results.Print();
    }

    public static void Tune(bool compileNodesAhead)
    {
        // No test process lives long enough to gain from PGO: without it the simulation needs 53 s of CPU, not 86 s.
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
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

    async Task RunWhatBuilds(List<string> projects)
    {
        foreach (var project in projects)
        {
            if (await shell.Run("dotnet", ["build", project, "-c", "Release", "--verbosity", "quiet"]) == 0)
                await RunInTurn([project], withMutant: false);
            else
                _results.Fail($"{project} does not build");
        }

        if (_results.Failed == 0) _results.Fail("AkkaRaft.sln does not build");
    }

    /// <summary>Tests that start processes mostly wait, for disks and timeouts. The others run beside them.</summary>
    async Task RunSideBySide(List<string> projects)
    {
        List<string> waiting = [ProcessTests, .. projects.Where(project =>
            project.EndsWith("Hosting.Tests.csproj", StringComparison.Ordinal)
            || project.EndsWith("Dashboard.Tests.csproj", StringComparison.Ordinal))];
        var (log, exitCodes) = (Path.Combine(Reports, "processes.log"), new Dictionary<string, int>());

        await Task.WhenAll(InBackground(), RunInTurn(projects.Except(waiting), withMutant: true));

        Console.Write(await File.ReadAllTextAsync(log));
        foreach (var project in waiting) _results.Add(ReportOf(project), exitCodes[project]);

        async Task InBackground()
        {
            await using var output = new StreamWriter(log) { AutoFlush = true };
            foreach (var project in waiting) exitCodes[project] = await RunProject(project, output);
        }
    }

    async Task RunInTurn(IEnumerable<string> projects, bool withMutant)
    {
        foreach (var project in projects) _results.Add(ReportOf(project), await RunProject(project));
        if (withMutant) await RunOneMutant();
    }

    async Task<int> RunProject(string project, TextWriter? output = null, string filter = WithoutSmoke)
    {
        await (output ?? Console.Out).WriteLineAsync($"== {Path.GetFileNameWithoutExtension(project)}");
        File.Delete(ReportOf(project));
        string[] test = ["test", project, "-c", "Release", "--no-build", "--logger",
            $"trx;LogFileName={ReportOf(project)}"];
        // In hexadecimal milliseconds: nodes that live for seconds skip tier-1 compilation, a quarter of their CPU.
        var exitCode = await (project == ProcessTests
            ? shell.Run("dotnet", [.. test, "--filter", filter], output, ("DOTNET_TC_CallCountingDelayMs", "1000"))
            : shell.Run("dotnet", test, output));
        shell.ThrowIfInterrupted();
        return exitCode;
    }

    /// <summary>All mutants must apply, and one of them, a different one each time, must be caught.</summary>
    async Task RunOneMutant()
    {
        Console.WriteLine("== mutants");
        string[] one = [Shell.Assembly(Mutants, "mutants"), "--rotate", "--built", "--budget", "90", "--jobs", "1"];
        if (installer.Machine.Missing(Needs.Git) is { } reason) _results.Skip("mutants", reason);
        else if (await shell.Run("dotnet", one) == 0) _results.Pass();
        else _results.Fail("the mutant test has failed");
    }
}
