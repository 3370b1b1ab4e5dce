using AkkaRaft.Node;

namespace AkkaRaft.Tests.Groups;

/// <summary>Publishes each increase, and waits in one by 0.</summary>
public sealed class WaitingTally : TableStateMachine
{
    public WaitingTally()
    {
        var (filler, increases) = (Table<int, byte[]>("filler"), ChangeFeed<long>("increases"));
        Command((Increase increase) =>
        {
            if (increase.By == 0) Gate.Wait();
            // Too large for a snapshot at the stop, so the next start replays the log.
            if (filler.Count == 0) filler[0] = new byte[17 * 1024 * 1024];
            increases.Publish(increase.By);
            return increase.By;
        });
    }

    internal static Task Gate { get; set; } = Task.CompletedTask;
}

/// <summary>
/// A forced recovery commits all that the survivor has, which the old history may never have had. While it replays
/// that, its state still has the old history's id.
/// </summary>
public sealed class RecoveredReplayTests : IAsyncLifetime
{
    readonly LocalCluster _cluster = new(1, more: "akka.raft { apply-max-entries = 1, client.request-timeout = 60s }");
    readonly TaskCompletionSource _gate = new();
    ChangePosition _first;

    RaftGroup Survivor => _cluster.Groups[1];

    public async Task InitializeAsync()
    {
        var client = await _cluster.StartAll<WaitingTally>();
        await client.Propose(new Increase(1));
        var second = (await client.ProposeDetailed<long>(new Increase(2))).Index;
        await client.Propose(new Increase(0));
        _first = (await client.Changes<long>("increases").FirstAsync()).Position;
        await _cluster.Stop(1);
        await _cluster.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            return await node.Recover(new NodeId("1"));
        });
        WaitingTally.Gate = _gate.Task;
        _cluster.Start<WaitingTally>(1);
        await Eventually.Holds("a partial replay",
            async () => await Survivor.GetStatus() is { Role: RaftRole.Leader } own && own.AppliedIndex == second);
    }

    public async Task DisposeAsync()
    {
        _gate.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_stop_gives_the_archiver_no_entries()
    {
        List<LogEntry> handed = [];
        var read = new ReadCommitted(LogIndex.Zero, 0) { OnStepDown = (_, entries) => handed.AddRange(entries) };
        (await Survivor.Read(read, default)).ShouldNotBeNull().History.ShouldNotBe(0UL);

        var stopping = Survivor.StopWithoutTransfer();
        await Eventually.Holds("the stop", async () => (await Survivor.GetStatus()).Role != RaftRole.Leader);
        _gate.SetResult();
        await stopping;

        handed.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_reader_of_the_old_history_gets_no_change()
    {
        var (settings, node) = (Survivor.Settings, _cluster.SystemOf(1).ActorSelection("/system/raft-default/node"));
        var reply = Akka.Actor.Futures.Ask<ChangesReply>(node, new ChangesRequest(settings.ClusterId, settings.GroupId,
            Reader: 1, "increases", _first.History, _first.ActionOrdinal));

        (await reply).Rows.ShouldBeEmpty();
        // An empty Read would tell the reader that it has seen all changes, and it would never log the outage.
        (await reply).Outcome.ShouldBe(ChangesOutcome.Unavailable);
        _gate.SetResult();
        (await Should.ThrowAsync<ChangesUnavailableException>(
            Survivor.Changes<long>("increases", _first).FirstAsync().AsTask())).IsOtherHistory.ShouldBeTrue();
    }
}
