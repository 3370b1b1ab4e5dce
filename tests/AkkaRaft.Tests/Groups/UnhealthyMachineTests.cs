using Akka.Actor.Setup;

namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class UnhealthyMachineTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    static readonly ReadOptions Here = new() { From = ReadFrom.LocalNode };

    [Fact]
    public async Task A_query_that_hangs_is_named_and_does_not_reach_the_next_leader()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.stall-timeout = 1s");
        var release = new TaskCompletionSource();
        var client = await Start(cluster, _ => release.Task.Wait());
        try
        {
            var failed = await Should.ThrowAsync<RaftException>(() => client.Query(new Report(), timeout: Patience));

            failed.Message.ShouldContain($"{typeof(Report)} has blocked the leader");
            (await client.Propose(new Open("ann", 1), Patience)).ShouldBeTrue();
            (await client.Diagnose()).OddNodes.Findings.Where(found => found.Cause == RaftCause.MachineUnhealthy)
                .ShouldHaveSingleItem().Evidence.Single().Fact.ShouldContain($"query {typeof(Report)}");
        }
        finally
        {
            release.SetResult();
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_replica_stays_in_doubt_until_the_cause_is_gone_or_it_is_resynced(bool resyncs)
    {
        await using var cluster = new LocalCluster(3);
        var isFull = true;
        var client = await Start(cluster, node =>
        {
            if (node == 3 && Volatile.Read(ref isFull)) throw new IOException("No space left on device");
        });

        await client.Propose(new Deposit("ann", 100), Patience);
        await client.Propose(new Deposit("bob", 0), Patience);

        var status = await Eventually.Holds("the alarm", () => cluster.Groups[3].GetStatus(),
            status => status is { StateCheck.Divergence: not null, Machine.Condition: RaftMachineCondition.InDoubt });
        status.Machine.Trouble!.ShouldContain("No space left on device");
        var change = cluster.Groups[3].Changes<Deposit>("deposits").FirstAsync().AsTask();
        await RequireQuarantine(cluster);
        if (resyncs) await client.Resync(new NodeId("3"), new NodeId("1"), cluster.FileNamed("old"), Patience);
        else Volatile.Write(ref isFull, false);
        await Eventually.Holds("equal replicas", () => client.Verify(Patience), check => check.AreAllEqual);
        (await cluster.Groups[3].Query(new Balances(), Here, Patience)).ShouldBe("[ann, 100][bob, 0]");
        (await change.WaitAsync(Patience)).Value.Account.ShouldBe("ann");
    }

    [Fact]
    public async Task The_minority_of_a_check_hands_over_and_stays_one_while_another_member_is_down()
    {
        await using var cluster = new LocalCluster(3);
        var client = await cluster.StartAll<Bank>();
        await cluster.Lead(3);
        await client.Propose(new Slip("ann", new Uri($"tcp://{cluster.AddressOf(3)}").Port), Patience);

        await Eventually.Holds("an alarm", () => client.Verify(Patience), check => check.Divergence is not null);
        await Eventually.Holds("another leader", async () => (await client.FindLeader(Patience)).Node.Value != "3");
        await cluster.Stop(2);
        await client.Verify(Patience);

        await RequireQuarantine(cluster);
        await Should.ThrowAsync<RaftException>(() => client.TransferLeadership(new NodeId("3")));
        (await client.Query(new Balances(), timeout: Patience)).ShouldBe("[ann, 0]");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_operator_chooses_the_state_if_only_the_leader_can_apply_a_command(bool keepsWrite)
    {
        await using var cluster = new LocalCluster(3);
        var runs = new int[4];
        var client = await Start(cluster, node =>
        {
            runs[node]++;
            ArgumentOutOfRangeException.ThrowIfNotEqual(node, 1);
        });
        await cluster.Lead(1);
        await client.Propose(new Deposit("ann", 100), Patience);
        await Eventually.Holds("the alarm", () => cluster.Groups[1].GetStatus(),
            status => status.Machine.Condition == RaftMachineCondition.Diverged);
        // A follower must not pass for healthy while it replays: as the leader it could finish no state check.
        // After an early election the two confirm each other's failure, and neither replays.
        await Eventually.Holds("a second replay", () => cluster.Groups[3].GetStatus(),
            status => runs[3] >= 3 || status.Machine.Trouble is null);

        foreach (var node in keepsWrite ? "23" : "1")
            await client.Resync(new($"{node}"), new(keepsWrite ? "1" : "2"), cluster.FileNamed($"old{node}"), Patience);

        await Eventually.Holds("equal replicas", () => client.Verify(Patience), check => check.AreAllEqual);
        (await client.Query(new Balances(), timeout: Patience)).ShouldBe(keepsWrite ? "[ann, 100]" : "");
    }

    static async Task RequireQuarantine(LocalCluster cluster)
    {
        var (client, soon) = (cluster.Groups[1].Client, TimeSpan.FromMilliseconds(500));
        await Should.ThrowAsync<RaftException>(() => cluster.Groups[3].Query(new Balances(), Here, soon));
        (await client.Backup(cluster.FileNamed("backup"))).Node.Value.ShouldNotBe("3");
    }

    static async Task<RaftClient> Start(LocalCluster cluster, Action<int> log)
    {
        foreach (var node in Enumerable.Range(1, 3))
        {
            var system = cluster.NewSystem(node);
            cluster.Groups[node] = Raft.Get(system)
                .Start(Props.Create<LoggingBank>(new Action(() => log(node))), RaftSettings.Create(system));
        }

        foreach (var node in cluster.Groups.Keys) await cluster.UsesNewestFormat(node);
        await cluster.Groups[1].Propose(new Draw(), Patience);
        return cluster.Groups[1].Client;
    }

    public sealed record Report : IRaftQuery<int>;

    public sealed record Deposit(string Account, int Amount);

    public sealed class LoggingBank : Bank
    {
        public LoggingBank(Action log)
        {
            var deposits = ChangeFeed<Deposit>("deposits");
            Command((Deposit deposit) =>
            {
                Accounts[deposit.Account] = deposit.Amount;
                deposits.Publish(deposit);
                if (deposit.Amount > 0) log();
            });
            Query((Report _) =>
            {
                log();
                return 0;
            });
        }
    }
}
