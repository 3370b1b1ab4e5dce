using AkkaRaft.Node;

namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>Waits in an increase by 0. It has no tables, of which a stop would take a snapshot.</summary>
public sealed class WaitingTally : RaftStateMachine
{
    public WaitingTally() => Command((Increase increase) =>
    {
        if (increase.By == 0) Gate.Wait();
        return increase.By;
    });

    internal static Task Gate { get; set; } = Task.CompletedTask;
}

/// <summary>A forced recovery commits all that the survivor has, which the old history may never have had.</summary>
public sealed class RecoveredArchiveTests
{
    [Fact]
    public async Task A_stop_during_the_replay_gives_the_archiver_no_entries_under_the_old_history()
    {
        await using var cluster = new LocalCluster(1,
            more: "akka.raft { apply-max-entries = 1, client.request-timeout = 60s }");
        var client = await cluster.StartAll<WaitingTally>();
        var first = (await client.ProposeDetailed<long>(new Increase(1))).Index;
        await client.Propose(new Increase(0));
        await cluster.Stop(1);
        await cluster.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            return await node.Recover(new NodeId("1"));
        });
        TaskCompletionSource gate = new();
        WaitingTally.Gate = gate.Task;
        var survivor = cluster.Start<WaitingTally>(1);
        await Eventually.Holds("a partial replay",
            async () => await survivor.GetStatus() is { Role: RaftRole.Leader } own && own.AppliedIndex >= first);
        List<LogEntry> handed = [];
        var read = new ReadCommitted(first, 0) { OnStepDown = (_, entries) => handed.AddRange(entries) };
        (await survivor.Read(read, default)).ShouldNotBeNull().History.ShouldNotBe(0UL);

        var stopping = survivor.StopWithoutTransfer();
        await Eventually.Holds("the stop", async () => (await survivor.GetStatus()).Role != RaftRole.Leader);
        gate.SetResult();
        await stopping;

        handed.ShouldBeEmpty();
    }
}
