namespace AkkaRaft.Process.Tests.Building;

/// <summary><c>./build.sh test FILTER</c>, with a <c>dotnet</c> that only records its arguments.</summary>
public sealed class TestFilterTests(ITestOutputHelper output) : ClusterTest(output)
{
    [TheoryWith(Needs.Shell)]
    [InlineData("SumTests"), InlineData("Adds_two"), InlineData("adds_TWO"), InlineData("SumTests.Adds")]
    [InlineData("Lib.Sums"), InlineData("Lib.Sums.SumTests.Adds_two_numbers"), InlineData("DerivedTests.Inherited")]
    public Task A_filter_builds_and_runs_only_the_project_that_matches(string filter) => WithCheckout(async checkout =>
    {
        var run = await checkout.Run($"test {filter}");

        // So nothing was installed, and no mutant has run.
        checkout.Calls.Length.ShouldBe(3);
        checkout.Calls[0].ShouldStartWith("dotnet [build][tests/AkkaRaft.Tests/AkkaRaft.Tests.csproj]");
        checkout.Calls[1].ShouldEndWith($"[--filter][FullyQualifiedName~{filter}]");
        checkout.Calls[2].ShouldContain("[-shutdown]");
        run.Output.ShouldEndWith("\n1 passed, 0 failed");
        run.ExitCode.ShouldBe(0);
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("unit", "(FullyQualifiedName!~Tests.Groups.&Category!=Integration)")]
    [InlineData("process", "(FullyQualifiedName~Tests.Groups.|Category=Integration)")]
    public Task A_filter_narrows_a_part(string part, string ofPart) => WithCheckout(async checkout =>
    {
        await checkout.Run($"test {part} SumTests");

        checkout.Calls[1].ShouldEndWith($"[--filter][{ofPart}&FullyQualifiedName~SumTests]");
    });

    [FactWith(Needs.Shell)]
    public Task A_filter_provides_only_what_the_matching_files_need() => WithCheckout(async checkout =>
    {
        checkout.Stub("npm");

        await checkout.Run("test ManifestTests");

        checkout.Calls[0].ShouldStartWith("npm [install]");
        checkout.Calls[1].ShouldStartWith("dotnet [build][tests/A.Tests/A.Tests.csproj]");
    });

    [TheoryWith(Needs.Shell)]
    [InlineData("test Subtracts", "no test has 'Subtracts' in its name")]
    [InlineData("test Helper", "no test has 'Helper' in its name")]
    [InlineData("test unit ManifestTests", "no test of the part unit has 'ManifestTests' in its name")]
    public Task A_filter_without_a_match_fails_before_the_build(string line, string error) =>
        WithCheckout(async checkout =>
    {
        var run = await checkout.Run(line);

        run.ExitCode.ShouldBe(2);
        run.Errors.ShouldBe([$"build.sh: {error}. The parts are slow, all, unit, process and portable"]);
        checkout.Calls.ShouldBeEmpty();
    });

    [FactWith(Needs.Shell)]
    public Task A_filter_for_which_the_runner_finds_nothing_fails() => WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet");

        var run = await checkout.Run("test DerivedTests.Missing");

        run.Output.ShouldEndWith("failed: no test has 'DerivedTests.Missing' in its name\n0 passed, 1 failed");
        run.ExitCode.ShouldBe(1);
    });

    [FactWith(Needs.Shell), Slow]
    public async Task Each_checkout_uses_and_stops_only_its_own_compiler_server()
    {
        var servers = new List<string>();
        await WithCheckout(Run);
        await WithCheckout(Run);

        servers[0].ShouldNotBe(servers[1]);

        async Task Run(FakeCheckout checkout)
        {
            checkout.Stub("dotnet", "[ $1 != build ] || echo $SharedCompilationId >server.txt");
            await checkout.Run("test portable");
            servers.Add(File.ReadAllText(Path.Combine(checkout.Folder, "server.txt")).Trim());

            checkout.Calls.ShouldNotContain(call => call.Contains("build-server"));
            checkout.Calls[^1].ShouldEndWith($"VBCSCompiler.dll][-shutdown][-pipename:{servers[^1]}]");
            File.Exists(checkout.Calls[^1].Split('[', ']')[1]).ShouldBeTrue();
        }
    }

    [FactWith(Needs.Shell)]
    public Task Each_soak_draws_a_fresh_seed() => WithCheckout(async checkout =>
    {
        checkout.Stub("dotnet", """[ $1 = build ] || echo "$AKKARAFT_CHAOS_SEED" >"$AKKARAFT_CHAOS_LOG" """);

        var first = await checkout.Run("soak process --operations 10");
        var second = await checkout.Run("soak process --operations 10");

        first.Output.ShouldMatch("^[0-9]+$");
        second.Output.ShouldNotBe(first.Output);
    });

    Task WithCheckout(Func<FakeCheckout, Task> test) => WithFolder(folder =>
    {
        var checkout = new FakeCheckout(folder);
        checkout.StubResults("""<UnitTestResult testName="Passes" outcome="Passed" />""");
        checkout.AddProject("AkkaRaft.Analyzers.Tests");
        checkout.AddSource("AkkaRaft.Tests", """
            namespace Lib.Sums;
            public sealed class SumTests
            {
                [Theory, InlineData(1)]
                public async Task Adds_two_numbers(int one) { }
                public void Helper() { }
            }
            """);
        checkout.AddSource("AkkaRaft.Tests", "public sealed class DerivedTests(int x) : Contract;");
        checkout.AddSource("A.Tests",
            "public class ManifestTests { [FactWith(Needs.NpmValidators)] public void Is_valid() { } }");
        return test(checkout);
    });
}
