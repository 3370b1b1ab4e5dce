namespace AkkaRaft.Process.Tests;

/// <summary>docs/benchmarks has the real figures; none is judged here.</summary>
[Slow]
public sealed class MeasuringTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>The leader compacts its log before the voter's first start, and again during its absence.</summary>
    [Fact, Trait("RaftBug", "B62")]
    public async Task Late_and_returning_nodes_catch_up_by_snapshot_under_load_and_each_write_is_applied_once()
    {
        var said = await Run("long-run", "--entries", "12000", "--away", "6000");

        said.Count(line => line.Contains("node 3 has caught up", StringComparison.Ordinal)).ShouldBe(2);
        said.Count(line => line.Contains("it continued from the leader's snapshot", StringComparison.Ordinal))
            .ShouldBe(2);
        said[^1].ShouldContain("each write was applied exactly once");
    }

    [Fact]
    public async Task A_state_is_taken_restored_and_sent_within_a_heap_of_the_state_and_400_MB() =>
        (await Run("big-state", "--megabytes", "16"))[^1].ShouldContain("all 3 nodes have all 1024 values");

    async Task<IReadOnlyList<string>> Run(params string[] arguments)
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-test-");
        await using var launcher = ChildProcess.Start(
            LauncherProgram.WithArguments(
            [.. arguments, "--data", folder.FullName, "--base-port", $"{FreePorts.InARow(3) - 1}"]));
        var exitCode = await launcher.Exited.WaitAsync(TimeSpan.FromMinutes(6));

        foreach (var line in launcher.Output.Lines) Report.WriteLine(line);
        exitCode.ShouldBe(0, string.Join(Environment.NewLine, launcher.Errors.Last(10)));
        folder.Delete(recursive: true);
        return [.. launcher.Output.Lines];
    }
}
