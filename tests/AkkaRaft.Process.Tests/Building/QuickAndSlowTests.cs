namespace AkkaRaft.Process.Tests.Building;

/// <summary><c>./build.sh test</c>, <c>test slow</c> and <c>.ci/run</c>, with programs that only pretend.</summary>
public sealed class QuickAndSlowTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell)]
    public Task The_quick_tests_have_one_build_without_analyzers_and_benchmarks() => WithCheckout(async checkout =>
    {
        var run = await checkout.Run("test");

        CallsOf("build", checkout).ShouldHaveSingleItem().ShouldEndWith("[-p:RunAnalyzers=false]");
        var solution = File.ReadAllText(Path.Combine(checkout.Folder, "artifacts", "tests.slnx"));
        solution.ShouldContain("../tests/A.Tests/A.Tests.csproj");
        solution.ShouldNotContain("benchmarks");
        CallsOf("test", checkout).Count.ShouldBe(2);
        CallsOf("test", checkout).ShouldAllBe(call => call.EndsWith("[--filter][Category!=Slow]"));
        run.Output.ShouldEndWith("\n4 passed, 0 failed");
    });

    [TheoryWith(Needs.Shell), InlineData("test slow", false), InlineData("test", true)]
    public Task The_slow_tests_and_CI_enforce_the_analyzers(string line, bool isCi) => WithCheckout(async checkout =>
    {
        await checkout.Run(line, isCi);

        CallsOf("build", checkout).ShouldHaveSingleItem()
            .ShouldMatch(@"\[AkkaRaft.sln\].*\[-p:RunAnalyzers=true\]\[-p:TreatWarningsAsErrors=true\]");
    });

    [FactWith(Needs.Shell)]
    public Task The_slow_tests_run_in_the_projects_that_have_some() => WithCheckout(async checkout =>
    {
        await checkout.Run("test slow");

        CallsOf("test", checkout).ShouldHaveSingleItem().ShouldMatch(@"/B.Tests.dll\].*\[--filter\]\[Category=Slow\]$");
    });

    [FactWith(Needs.Shell)]
    public Task A_run_shows_its_progress_and_ends_with_its_slowest_tests_and_retries() => WithCheckout(async checkout =>
    {
        var run = await checkout.Run("test slow");

        run.Errors.ShouldContain(line => line.EndsWith("] B.Tests (0 passed)"));
        run.Output.ShouldMatch(@"\d:\d\d  build\n +\d+:\d\d  B.Tests\n");
        run.Output.ShouldContain("the slowest tests:\n   61.5 s  Long\n    0.1 s  Short\n");
        run.Output.ShouldContain("  2  NoLeaderException in Long\n");
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("echo 5 passed, 0 failed", "echo 2 passed, 0 failed", 0, "7 passed, 0 failed")]
    [InlineData("echo 5 passed, 0 failed", "echo 2 passed, 3 failed; exit 1", 1, "7 passed, 3 failed")]
    [InlineData("echo 5 passed, 1 failed; exit 1", "echo 2 passed, 0 failed", 1, "5 passed, 1 failed")]
    [InlineData("echo 5 passed, 0 failed", "echo killed; exit 137", 1, "5 passed, 1 failed")]
    public Task CI_counts_both_commands(string quick, string slow, int exitCode, string lastLine) =>
        WithFolder(async folder =>
    {
        File.WriteAllText(Path.Combine(folder, "build.sh"),
            $"#!/bin/sh\ncase \"$CI $*\" in 'true test') {quick} ;; 'true test slow') {slow} ;; esac\n");

        var run = await Bash.Run(folder,
            $"chmod +x build.sh; mkdir .ci; cp '{RepositoryRoot.PathOf(".ci", "run")}' .ci; bash .ci/run");

        run.Output.ShouldEndWith($"\n{lastLine}\n");
        run.ExitCode.ShouldBe(exitCode);
    });

    static List<string> CallsOf(string verb, FakeCheckout checkout) =>
        [.. checkout.Calls.Where(call => call.StartsWith($"dotnet [{verb}]", StringComparison.Ordinal))];

    Task WithCheckout(Func<FakeCheckout, Task> test) => WithFolder(folder =>
    {
        var checkout = new FakeCheckout(folder);
        checkout.AddSource("B.Tests", "public class Tests { [Fact, Slow] public void Long() { } }");
        checkout.StubResults("""
            <UnitTestResult testName="Short" outcome="Passed" duration="00:00:00.1" />
            <UnitTestResult testName="Long" outcome="Passed" duration="00:01:01.5"><Output><StdOut>started
            retry after NoLeaderException of a write: there is none
            retry after NoLeaderException of a read: there is none</StdOut></Output></UnitTestResult>
            """);
        return test(checkout);
    });
}
