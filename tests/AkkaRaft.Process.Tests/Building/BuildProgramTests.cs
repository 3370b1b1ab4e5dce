using System.Text.RegularExpressions;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>build/AkkaRaft.Build, with a <c>dotnet</c> that only records its arguments.</summary>
public sealed partial class BuildProgramTests(ITestOutputHelper output) : ClusterTest(output)
{
    [TheoryWith(Needs.Shell)]
    [InlineData("demo --nodes 5", "launcher.dll][demo][--nodes][5]")]
    [InlineData("mutants --only B69,B70", "mutants.dll][--only][B69,B70]")]
    [InlineData("bench micro", "/artifacts/bench][--filter][*]")]
    [InlineData("bench micro --list flat", "/artifacts/bench][--list][flat]")]
    [InlineData("bench --full", "[--][compare][--full]")]
    [InlineData("soak", "[--faults][Recoveries][Upgrades][All][--hours][1]")]
    [InlineData("soak --seed=5", "/artifacts/soak][--seed=5]")]
    public Task A_verb_passes_its_arguments_on_and_returns_the_exit_code(string line, string call) =>
        WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet", "[ $1 = build ] || exit 7");

        (await checkout.Run(line)).ExitCode.ShouldBe(7);

        // Only "mutants" starts the compiler server, and may stop it afterwards.
        var mayStopCompiler = line.StartsWith("mutants", StringComparison.Ordinal);
        checkout.Calls.Last(made => !(mayStopCompiler && made.Contains("[-shutdown]", StringComparison.Ordinal)))
            .ShouldEndWith(call);
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("pack", "this"), InlineData("pack --all-platforms", "all"), InlineData("pack --portable", "")]
    public Task Pack_chooses_the_platforms_of_the_tool(string line, string platforms) => WithCheckout(async checkout =>
    {
        Directory.CreateDirectory(Path.Combine(checkout.Folder, "src"));
        checkout.Stub("dotnet", "exit 7");

        (await checkout.Run(line)).ExitCode.ShouldBe(7);

        checkout.Calls.ShouldHaveSingleItem().ShouldContain($"[-p:ToolPlatforms={platforms}]");
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("docs --serve", 8080), InlineData("docs --serve 9090", 9090)]
    public Task The_site_is_served_on_loopback_at_the_given_port(string line, int port) =>
        WithCheckout(async checkout =>
    {
        Directory.CreateDirectory(Path.Combine(checkout.Folder, "docs"));
        File.WriteAllText(Path.Combine(checkout.Folder, "docs", "README.md"), "");
        checkout.Stub("docfx", """
            mkdir -p artifacts/site/api artifacts/site/public
            echo {} >artifacts/site/index.json
            touch artifacts/site/public/search-worker.js
            """);

        (await checkout.Run(line)).ExitCode.ShouldBe(0);

        checkout.Calls[^1].ShouldBe($"docfx [serve][artifacts/site][--hostname][localhost][--port][{port}]");
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("help", 0), InlineData("clean --help", 0), InlineData("test -h", 0)]
    [InlineData("soak process --help", 0), InlineData("nonsense", 2), InlineData("test units", 2)]
    [InlineData("clean all", 2), InlineData("soak process --rounds", 2), InlineData("soak properties --times x", 2)]
    [InlineData("test unit A B", 2), InlineData("test Name~A", 2)]
    [InlineData("soak persistence --help", 0), InlineData("soak persistence --faults 0", 2)]
    [InlineData("docs --help", 0), InlineData("docs all", 2), InlineData("pack linux", 2)]
    [InlineData("docs --serve 0", 2), InlineData("docs --serve 65536", 2), InlineData("docs 8080", 2)]
    public Task Help_and_mistakes_change_nothing(string line, int exitCode) => WithCheckout(async checkout =>
    {
        var built = Directory.CreateDirectory(Path.Combine(checkout.Folder, "src", "A", "bin")).FullName;

        (await checkout.Run(line)).ExitCode.ShouldBe(exitCode);

        checkout.Calls.ShouldBeEmpty();
        Directory.Exists(built).ShouldBeTrue();
    });

    [TheoryWith(Needs.Shell | Needs.DiskImages), Slow]
    [InlineData("soak persistence", "^1000000 100 [0-9]+$")]
    [InlineData("soak persistence --events 500 --faults 3 --seed 9", "^500 3 9$")]
    public Task The_soak_of_the_journal_gives_its_test_the_sizes(string line, string sizes) =>
        WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet", """
            [ $1 = build ] ||
              echo "$AKKARAFT_JOURNAL_EVENTS $AKKARAFT_JOURNAL_FAULTS $AKKARAFT_CHAOS_SEED" >"$AKKARAFT_CHAOS_LOG"
            """);

        (await checkout.Run(line)).Output.ShouldMatch(sizes);

        checkout.Calls[^1].ShouldEndWith($"~Persisting.{nameof(Persisting.OutageTests)}]");
    });

    [FactWith(Needs.Shell)]
    public Task The_help_of_the_benchmark_installs_nothing() => WithCheckout(async checkout =>
    {
        await checkout.Run("bench --help");

        checkout.Calls.ShouldHaveSingleItem().ShouldEndWith("[compare][--help]");
    });

    [TheoryWith(Needs.Shell)]
    [InlineData(false, 0, "2 skipped\n1 passed, 0 failed")]
    [InlineData(true, 1, "2 skipped, and counted as failed because CI=true\n1 passed, 2 failed")]
    public Task Skipped_tests_are_listed_and_fail_only_in_CI(bool isCi, int exitCode, string end) =>
        WithCheckout(async checkout =>
    {
        checkout.StubResults("""
            <UnitTestResult testName="A.Runs" outcome="Passed" />
            <UnitTestResult testName="A.Mounts" outcome="NotExecuted">
            <Output><ErrorInfo><Message>needs root</Message></ErrorInfo></Output></UnitTestResult>
            """);

        var run = await checkout.Run("test portable", isCi);

        run.Output.ShouldContain("skipped, needs root:\n  A.Mounts\n");
        run.Output.ShouldContain("skipped, needs git, and a clone of the repository:\n  mutants\n");
        run.Output.ShouldEndWith(end);
        run.ExitCode.ShouldBe(exitCode);
    });

    [FactWith(Needs.Shell)]
    public Task The_summary_names_each_failed_test_and_its_error() => WithCheckout(async checkout =>
    {
        checkout.StubResults("""
            <UnitTestResult testName="A.Adds" outcome="Failed">
            <Output><ErrorInfo><Message>expected 2
            but was 3</Message></ErrorInfo></Output></UnitTestResult>
            """);

        var run = await checkout.Run("test portable");

        run.Output.ShouldContain("failed: A.Adds\n  expected 2\n  but was 3\n  run it again: ./build.sh test A.Adds\n");
        run.Output.ShouldEndWith("0 passed, 1 failed");
    });

    [TheoryWith(Needs.Shell), InlineData("exit 0"), InlineData("[ $1 != test ]"), InlineData("[ $1 != build ]")]
    public Task A_project_that_runs_nothing_or_does_not_build_is_a_failure(string script) =>
        WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet", script);

        var run = await checkout.Run("test portable");

        run.Output.ShouldEndWith("0 passed, 1 failed");
        run.ExitCode.ShouldBe(1);
    });

    [FactWith(Needs.Shell), Slow]
    public Task The_parts_unit_and_process_together_are_all_tests() => WithCheckout(async checkout =>
    {
        foreach (var name in (string[])["AkkaRaft.Tests", "AkkaRaft.Analyzers.Tests", "AkkaRaft.Process.Tests"])
            checkout.AddProject(name);

        var (all, unit, process) = (await Tested("test all"), await Tested("test unit"), await Tested("test process"));

        all.Count.ShouldBe(4);
        unit.Intersect(process).ShouldBeEmpty();
        var (left, taken) = (unit.Except(all).ShouldHaveSingleItem(), process.Except(all).ShouldHaveSingleItem());
        left.Replace("!~", "~").Replace("!=", "=").Replace('&', '|').ShouldBe(taken);
        taken.ShouldStartWith(all.Except(unit).Except(process).ShouldHaveSingleItem());

        async Task<List<string>> Tested(string line)
        {
            var before = checkout.Calls.Length;
            await checkout.Run(line);
            return [.. checkout.Calls.Skip(before).Where(call => call.Contains("[test]", StringComparison.Ordinal))
                .Select(call => call.Replace($"/artifacts/{line.Replace(' ', '/')}/", "/", StringComparison.Ordinal))];
        }
    });

    /// <summary>The child ignores the signal, and has left a process behind whose parent has ended.</summary>
    [TheoryWith(Needs.Shell | Needs.Linux), InlineData(130), InlineData(143), Slow]
    public Task A_signal_ends_every_child(int exitCode) => WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet", """
            [ $1 != build ] || exit 0
            trap '' INT TERM
            (tail -f /dev/null >/dev/null 2>&1 & echo $!)
            echo $$
            exec tail -f /dev/null >/dev/null 2>&1
            """);
        await using var build = checkout.Start("simulate");
        await Eventually.Holds("both run", () => build.Output.Lines.Count == 2);

        if (exitCode == 130) build.Interrupt();
        else build.Terminate();

        (await build.Exited.WaitAsync(Patience)).ShouldBe(exitCode);
        foreach (var id in build.Output.Lines) await Eventually.Holds($"process {id} has ended", () => HasEnded(id));
    });

    [FactWith(Needs.Shell), Slow]
    public Task Every_build_command_of_the_manual_is_accepted() => WithCheckout(async checkout =>
    {
        var lines = ManualPage.All.SelectMany(page => Command().Matches(page.Text))
            .Select(command => command.Groups["line"].Value.Trim()).Distinct().ToList();
        checkout.Stub("dotnet", "exit 7");
        foreach (var project in (string[])["AkkaRaft.Tests", "AkkaRaft.Hosting.Tests", "AkkaRaft.Dashboard.Tests"])
            checkout.CopyTestSources(project);
        checkout.AddProject("AkkaRaft.Analyzers.Tests");

        lines.Count.ShouldBeGreaterThan(10);
        foreach (var line in lines) (await checkout.Run(line)).ExitCode.ShouldBeOneOf([0, 1, 7], line);
    });

    static bool HasEnded(string id)
    {
        try
        {
            // In a container nobody may reap it.
            return File.ReadAllText($"/proc/{id}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return true;
        }
    }

    Task WithCheckout(Func<FakeCheckout, Task> test) => WithFolder(folder => test(new FakeCheckout(folder)));

    [GeneratedRegex(@"\./build\.sh (?<line>[a-z][^`#\n]*)")]
    private static partial Regex Command();
}
