using System.Text.Json.Nodes;

namespace AkkaRaft.Coordination.Tests;

/// <summary>What an operator sees while a restored group grants no lock, and so no lease for a shard.</summary>
[Slow]
public sealed class RestoreWaitTests
{
    [FactWith(Needs.Shell)]
    public async Task Holds_and_explain_show_the_wait_for_locks_and_how_long_it_lasts()
    {
        await using var data = new ReleasedGroup("0.6", "coordination", isRestored: true);
        var system = await data.Start(Raft.RemotingConfig());
        var group = Raft.Get(system).Start(Props.Create<CoordinationMachine>(), RaftSettings.Create(system));
        await data.WhenUpgraded();
        await using var locks = new RaftLocks(group.Client);
        var node = $"--cluster restored --system released --peers 1={(await group.GetStatus()).Address} --timeout 30s";

        (await locks.TryAcquire("bank-shard-accounts-7")).ShouldBeNull("nobody holds it, but the group waits");
        var tool = await Task.WhenAll(Tool("holds --json"), Tool("explain"), Tool("holds release wait"));

        var (holds, explain, release) = (tool[0], tool[1], tool[2]);
        holds.ExitCode.ShouldBe(1, holds.Output);
        var hold = JsonNode.Parse(holds.Output)!;
        ((string?)hold["kind"]).ShouldBe("wait");
        ((string)hold["subject"]!).ShouldContain("sharded entities");
        ((string)hold["reason"]!).ShouldContain("may still run");
        ((string)hold["remedy"]!).ShouldMatch(@"ends by itself in [1-5]?\d\.\d s.*old nodes are stopped");
        explain.Output.ShouldContain("the group withholds all locks");
        explain.Output.ShouldContain("This ends by itself:\n  * wait: all locks");
        release.ExitCode.ShouldBe(2, release.Output);

        Task<(int ExitCode, string Output)> Tool(string command) =>
            Bash.Run(AppContext.BaseDirectory, $"akkaraft {command} --group coordination {node}");
    }
}
