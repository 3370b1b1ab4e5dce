namespace AkkaRaft.Tests.Groups;

/// <summary>What a <c>Migration</c> does in real processes, beyond what a simulated cluster has.</summary>
public sealed class StandbyTests
{
    static readonly TimeSpan Patience = DeployedGroup.Patience;

    [Fact, Slow]
    public async Task The_local_reads_of_a_node_in_standby_go_to_the_leader()
    {
        await using var group = new DeployedGroup(3);
        for (var node = 1; node <= 3; node++) await group.Deploy(node, () => new Till(Build.Euros));
        await group.Client.Propose(new Pay(5));

        var canary = await group.Deploy(3, () => new Till(Build.Cents));
        await Eventually.Holds("the standby", () => canary.GetStatus(Patience),
            status => status is { Machine.Standby: not null, Leader: not null });

        (await canary.Query(new Takings(), ReadConsistency.Local, Patience)).ShouldBe("5 euros");
    }

    [Fact, Slow]
    public async Task No_group_migrates_while_another_one_of_its_process_fails_its_rehearsal()
    {
        await using var cluster = new LocalCluster(1);
        foreach (var till in Start(Build.Euros, Build.Euros)) await till.Propose(new Pay(5), Patience);
        await cluster.Stop(1);

        var halted = Start(Build.Cents, Build.Throwing);
        await Eventually.Holds("the finding", () => halted[1].GetStatus(Patience), status => status.Holds.Count > 0);
        await Eventually.Holds("the wait", () => halted[0].GetStatus(Patience),
            status => status.Upgrade?.HeldUp.Any(what => what.Contains("group second")) == true);
        await cluster.Stop(1);

        foreach (var till in Start(Build.Euros, Build.Euros)) (await TakingsOf(till)).ShouldBe("5 euros");
        await cluster.Stop(1);
        foreach (var till in Start(Build.Cents, Build.Cents)) (await TakingsOf(till)).ShouldBe("500 cents");

        RaftGroup[] Start(Build first, Build second)
        {
            var system = cluster.NewSystem(1);
            return [StartTill(system, first, "first"), StartTill(system, second, "second")];
        }
    }

    [Fact, Slow]
    public async Task After_a_restore_a_pending_Migration_runs_before_any_handler()
    {
        await using var original = new LocalCluster(1);
        var till = StartTill(original.NewSystem(1), Build.Euros);
        await till.Propose(new Pay(5), Patience);
        await till.Client.Backup(original.FileNamed("backup"));
        await using var copy = new LocalCluster(1, "copy");
        await copy.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, original.FileNamed("backup"));
            return node.Report;
        });

        till = StartTill(copy.NewSystem(1), Build.Cents);
        await till.Propose(new Pay(1), Patience);

        (await TakingsOf(till)).ShouldBe("600 cents");
    }

    [Fact, Slow]
    public async Task The_highest_Migration_runs_before_any_handler_although_it_is_declared_first()
    {
        await using var group = new DeployedGroup(1);
        var till = await group.Deploy(1, () => new Till(Build.Cents));
        await till.Propose(new Pay(5), Patience);

        till = await group.Deploy(1, () => new Till(Build.ThrowingAfterCents));

        var status = await Eventually.Holds("the finding", () => till.GetStatus(Patience),
            status => status.Holds.Count > 0 || status.Machine.Trouble is not null);
        status.Machine.Standby.ShouldNotBeNull().ShouldContain("the step of version 3");
    }

    [Fact, Slow]
    public async Task The_trial_finds_one_unreadable_row_at_the_end_of_a_large_table()
    {
        await using var group = new DeployedGroup(1);
        var book = await group.Deploy(1, () => new WideBook());
        await book.Propose(new Pay(short.MaxValue + 1), Patience);

        book = await group.Deploy(1, () => new NarrowBook());

        var status = await Eventually.Holds("the verdict", () => book.GetStatus(Patience),
            status => status.Holds.Count > 0 || status.Upgrade?.MachineVersion == 2);
        status.Machine.Standby.ShouldNotBeNull().ShouldContain("the row with the key 5000 is unreadable");
    }

    static Task<string> TakingsOf(RaftGroup till) => till.Query(new Takings(), timeout: Patience);

    static RaftGroup StartTill(ActorSystem system, Build build, string group = "default") => Raft.Get(system)
        .Start(Props.Create(() => new Till(build)), RaftSettings.Create(system).WithGroupId(new GroupId(group)));

    public enum Build
    {
        Euros,
        Cents,
        Throwing,
        ThrowingAfterCents,
    }

    public sealed record Pay(int Euros);

    public sealed record Takings : IRaftQuery<string>;

    public sealed class Till : TransactionalStateMachine
    {
        public Till(Build build)
        {
            var total = Cell<int>("total");
            if (build == Build.ThrowingAfterCents) Migration(3, () => throw new FormatException("Broken."));
            if (build != Build.Euros)
                Migration(2, () => total.Value *= build != Build.Throwing ? 100 : throw new FormatException("Broken."));
            Command((Pay pay) => total.Value += pay.Euros * (build == Build.Euros ? 1 : 100));
            Query((Takings _) => $"{total.Value} {(build == Build.Euros ? "euros" : "cents")}");
        }
    }

    public sealed record WideLine(int Euros);

    [Formerly("AkkaRaft.Tests.Groups.StandbyTests+WideLine")]
    public sealed record NarrowLine(short Euros);

    /// <summary>Stores a payment in the last of many lines.</summary>
    public sealed class WideBook : TransactionalStateMachine
    {
        public WideBook()
        {
            var lines = Table<int, WideLine>("lines");
            Command((Pay pay) =>
            {
                for (var id = 1; id <= 5000; id++) lines[id] = new WideLine(id < 5000 ? 0 : pay.Euros);
            });
        }
    }

    public sealed class NarrowBook : TransactionalStateMachine
    {
        public NarrowBook()
        {
            var lines = Table<int, NarrowLine>("lines");
            Migration(2, () => { });
            Command((Pay pay) => lines.Add(0, new NarrowLine((short)pay.Euros)));
        }
    }
}
