namespace AkkaRaft.Process.Tests.Banking;

/// <summary>The demo of samples/Ledger: sharded actors, a read model, loans, names, reminders and letters.</summary>
[Slow]
public sealed class LedgerSampleTests(ITestOutputHelper output) : ClusterTest(output)
{
    // A busy machine pauses processes for seconds.
    const string Times = """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 6s
        akka.cluster.split-brain-resolver.down-all-when-unstable = 1m
        """;

    [Fact]
    public Task The_sample_survives_the_kill_of_each_node() => WithFolder(async folder =>
    {
        new ManualPage("docs/persistence.md")["the sample"].ShouldBe("dotnet run --project samples/Ledger\n");
        new ManualPage("docs/from-akka-net.md")["the sample"].ShouldBe("dotnet run --project samples/Ledger\n");
        string[] arguments = [Bank.CurrentProgram, $"--Hocon={Times}"];
        await using var demo = ChildProcess.Start(new ProcessStartInfo("dotnet", arguments)
            { Environment = { ["TMPDIR"] = folder, ["TMP"] = folder } });

        (await demo.Exited.WaitAsync(10 * Patience)).ShouldBe(0, string.Join('\n', demo.Errors.Lines));

        demo.Output.Lines.Count(line => line.EndsWith("work on the other two.", StringComparison.Ordinal)).ShouldBe(3);
        demo.Output.Lines[^3].ShouldBe("The bank has lent 2400, which is exactly what its borrowers owe.");
        demo.Output.Lines[^2].ShouldStartWith("Each name has one customer, and each reminder and letter");
        demo.Output.Lines[^1].ShouldEndWith("The read model has counted each deposit once.");
        Directory.GetDirectories(folder, "akkaraft-*").ShouldBeEmpty();
    });
}
