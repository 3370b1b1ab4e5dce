using System.Collections.Concurrent;
using static AkkaRaft.Tests.Groups.DeployedGroup;

namespace AkkaRaft.Tests.Groups.Switching;

internal sealed record Pay(int Amount, string Padding = "") : IRaftCommand<long>;

internal sealed record Notice(long Number);

internal sealed record Noticed;

internal sealed record Reminded;

internal sealed record GetCounts : IRaftQuery<Counts>;

internal sealed record Counts(long Paid, long Noticed, long Reminded);

/// <summary>A deterministic machine becomes a transactional one.</summary>
public sealed class SwitchTests
{
    const string HowToSwitch = "write \": base(since: N)\" after the constructor and \"Version(N);\" in it, with N = 2";

    static readonly int[] Nodes = [1, 2, 3];

    readonly ConcurrentDictionary<long, bool> _notices = [];

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task A_group_switches_under_load_and_then_takes_a_build_without_the_old_handlers(string store)
    {
        await using var group = new DeployedGroup(3,
            $"akka.raft {{ table-store = {store}, max-payload-size = 1MiB, client.max-payload-size = 1MiB }}");
        var (client, paid) = (group.Client, 0L);
        foreach (var node in Nodes) await Deploy(group, node, () => new Deterministic());
        foreach (var node in Nodes) await group.Cluster.UsesNewestFormat(node);
        foreach (var padding in new[] { "", "", "", new string('x', 300_000) })
        {
            group.AddLoad(async () =>
            {
                await client.Propose(new Pay(1, padding));
                Interlocked.Increment(ref paid);
            });
        }

        // Before the switch, a failure has an unknown outcome if its leader is replaced before it is recorded.
        group.AddLoad(async () => (await Record.ExceptionAsync(() => client.Propose(new Pay(-1))))
            .ShouldNotBeNull().GetBaseException().ShouldBeOfType<CommandFailedException>());
        foreach (var node in Nodes) await (await Deploy(group, node, () => new Switching())).WhenReady;
        foreach (var node in Nodes) await HasSwitched(group, node);
        await group.ReplicasAreEqual();
        await (await Deploy(group, 1, () => new Switched())).WhenReady;
        await group.EndLoad();

        await Eventually.Holds("each payment has had its timer and its delivery once",
            () => client.Query(new GetCounts()), counts => counts == new Counts(paid, paid, paid), Patience);
        _notices.Count.ShouldBe((int)paid);

        // A member without data must not be sent the commands from before the switch.
        await group.Cluster.Stop(3);
        group.Cluster.DeleteFolderOf(3);
        await client.RemoveMember(new NodeId("3"));
        await Deploy(group, 3, () => new Switched(), settings => settings.WithMembers().WithJoin(true));
        await client.AddMember(group.Member(3));
        await client.WaitUntilVoter(new NodeId("3"), timeout: Patience);
        await group.Cluster.Lead(3);
        (await client.Propose(new Pay(1))).ShouldBe(paid + 1);
        await group.ReplicasAreEqual();
    }

    [Theory, InlineData("log"), InlineData("snapshot"), InlineData("backup")]
    public async Task A_build_without_a_version_refuses_deterministic_data_and_says_what_to_write(string data)
    {
        await using var group = new DeployedGroup(1);
        await Deploy(group, 1, () => new Deterministic());
        // A clean stop takes a snapshot, unless no handler has run.
        if (data == "log") await group.Client.Query(new GetCounts());
        else await group.Client.Propose(new Pay(1));
        if (data == "backup") await BackUpAndRestore(group);

        var refusal = await Refusal(await Deploy(group, 1, () => new Switched()));

        refusal.ShouldContain(HowToSwitch);
        refusal.ShouldContain("the build that switched");
        var node = await Deploy(group, 1, () => new Switching());
        await HasSwitched(group, 1);
        (await node.Propose(new Pay(1))).ShouldBe(data == "log" ? 1 : 2);
    }

    [Fact, Slow]
    public async Task An_empty_member_of_the_wrong_kind_stops_and_says_what_to_write()
    {
        await using var group = new DeployedGroup(3);
        foreach (var node in new[] { 1, 2 })
            await Deploy(group, node, () => new Deterministic(), own => own.WithMembers(own.Members.Take(2)));
        await group.Client.Propose(new Pay(1));

        var late = await Deploy(group, 3, () => new Switched(), own => own.WithJoin(true));
        await group.Client.AddMember(group.Member(3), learner: true);

        (await late.WhenStopped.WaitAsync(Patience)).Cause.ShouldNotBeNull().Message.ShouldContain(HowToSwitch);
        (await group.Client.Propose(new Pay(1))).ShouldBe(2);
    }

    [Theory, InlineData("snapshot"), InlineData("backup"), InlineData("recovery"), Slow]
    public async Task A_transactional_group_stays_one(string data)
    {
        await using var group = new DeployedGroup(data == "recovery" ? 3 : 1);
        foreach (var node in data == "recovery" ? Nodes : [1]) await Deploy(group, node, () => new Switched());
        await group.Client.Propose(new Pay(1));
        if (data == "backup") await BackUpAndRestore(group);
        if (data == "recovery") await Recover(group);

        (await Refusal(await Deploy(group, 1, () => new Deterministic()))).ShouldContain("cannot switch back");

        (await (await Deploy(group, 1, () => new Switched())).Propose(new Pay(1))).ShouldBe(2);
    }

    [Fact]
    public async Task A_deterministic_build_refuses_a_transactional_log_without_a_snapshot()
    {
        await using var group = new DeployedGroup(1);
        await group.Deploy(1, () => new Empty());
        await group.Client.Query(new GetCounts());

        (await Refusal(await Deploy(group, 1, () => new Deterministic())))
            .ShouldContain("refuses to start: the group's log holds transactions");
    }

    [Fact]
    public async Task A_transactional_group_that_was_recovered_from_an_empty_log_stays_one()
    {
        await using var group = new DeployedGroup(3);
        await (await group.Deploy(1, () => new Empty())).WhenReady;
        await group.Cluster.Stop(1);
        // Node 2 never returns, so no agreement records the kind.
        await group.Cluster.Offline(1, async (system, settings) =>
        {
            await using var offline = await RaftOfflineNode.Open(system, settings);
            return await offline.Recover(new NodeId("1"), new NodeId("2"));
        });
        await (await group.Deploy(1, () => new Empty())).Query(new GetCounts());

        (await Refusal(await Deploy(group, 1, () => new Deterministic())))
            .ShouldContain("the group's log holds transactions");
    }

    [Fact]
    public async Task A_machine_with_fields_switches_in_one_version()
    {
        await using var group = new DeployedGroup(1);
        await group.Deploy(1, () => new Tally());
        await group.Client.Propose(new Increase(5));

        await group.Deploy(1, () => new TallyInTables());

        await HasSwitched(group, 1);
        (await group.Client.Propose<long>(new Increase(1))).ShouldBe(6);
        (await Refusal(await group.Deploy(1, () => new Tally()))).ShouldContain("cannot switch back");
        (await (await group.Deploy(1, () => new TallyInTables())).Propose<long>(new Increase(1))).ShouldBe(7);
    }

    static async Task<string> Refusal(RaftGroup node) =>
        (await Should.ThrowAsync<RaftNodeException>(node.WhenReady.WaitAsync(Patience))).Message;

    static Task HasSwitched(DeployedGroup group, int node) => Eventually.Holds("version 2, and a compacted log",
        async () => await group.Cluster.Groups[node].GetStatus() is { Upgrade.MachineVersion: 2, BaseIndex.Value: > 0 },
        Patience);

    static async Task BackUpAndRestore(DeployedGroup group)
    {
        var (cluster, file) = (group.Cluster, group.Cluster.FileNamed("backup"));
        await group.Client.Backup(file);
        await cluster.Stop(1);
        cluster.DeleteFolderOf(1);
        cluster.Configure("akka.raft.cluster-id = restored");
        await cluster.Offline(1, async (system, settings) =>
        {
            await using var restored = await RaftOfflineNode.Restore(system, settings, file);
            return restored.Report;
        });
    }

    static async Task Recover(DeployedGroup group)
    {
        await group.Cluster.Lead(1);
        await group.Cluster.Stop(3);
        await group.Cluster.Stop(2);
        await group.Cluster.Stop(1);
        await group.Cluster.Offline(1, async (system, settings) =>
        {
            await using var offline = await RaftOfflineNode.Open(system, settings);
            return await offline.Recover(new NodeId("1"));
        });
    }

    Task<RaftGroup> Deploy(DeployedGroup group, int node, Func<RaftStateMachine> build,
        Func<RaftSettings, RaftSettings>? change = null) =>
        group.Deploy(node, build, new OutboxHandlers().Add(new Notary(_notices)), change);

    sealed class Notary(ConcurrentDictionary<long, bool> notices) : IOutboxHandler<Notice>
    {
        public Task<object?> Deliver(Notice message, OutboxContext context, CancellationToken cancellationToken)
        {
            notices[message.Number] = true;
            return Task.FromResult<object?>(new Noticed());
        }
    }

    sealed class Deterministic : TableStateMachine
    {
        public Deterministic()
        {
            var (counts, notices) = (Cell("counts", new Counts(0, 0, 0)), Outbox<Notice>());
            Command((Pay pay) => Paid(pay, counts, notices, name => After(Soon, name, new Reminded())));
            Command((Noticed _) => { counts.Value = counts.Value with { Noticed = counts.Value.Noticed + 1 }; });
            Command((Reminded _) => { counts.Value = counts.Value with { Reminded = counts.Value.Reminded + 1 }; });
            Query((GetCounts _) => counts.Value);
        }
    }

    sealed class Switching() : Transactional(since: 2);

    sealed class Switched() : Transactional(since: 1);

    abstract class Transactional : TransactionalStateMachine
    {
        protected Transactional(int since) : base(since)
        {
            var (counts, notices) = (Cell("counts", new Counts(0, 0, 0)), Outbox<Notice>());
            var receipt = Cell<Guid>("receipt");
            Version(2);
            Command((Pay pay) =>
            {
                // Replicas would differ if this ran on each of them.
                if (Entry.Version == 2) receipt.Value = Guid.NewGuid();
                return Paid(pay, counts, notices, name => After(Soon, name, new Reminded()));
            });
            Command((Noticed _) => { counts.Value = counts.Value with { Noticed = counts.Value.Noticed + 1 }; });
            Command((Reminded _) => { counts.Value = counts.Value with { Reminded = counts.Value.Reminded + 1 }; });
            Query((GetCounts _) => counts.Value);
        }
    }

    sealed class Empty : TransactionalStateMachine
    {
        public Empty() => Query((GetCounts _) => new Counts(0, 0, 0));
    }

    sealed class TallyInTables : TransactionalStateMachine
    {
        long _value;

        public TallyInTables() : base(since: 2, tablesSince: 2)
        {
            var value = Cell<long>("value");
            Version(2, () => value.Value = _value);
            Command<Increase>(increase => _value += increase.By);
            Command<Increase>(increase => value.Value += increase.By, since: 2);
            Snapshot(() => _value, saved => _value = saved);
        }
    }

    static TimeSpan Soon => TimeSpan.FromMilliseconds(50);

    static long Paid(Pay pay, Cell<Counts> counts, Outbox<Notice> notices, Action<string> remind)
    {
        var paid = (counts.Value = counts.Value with { Paid = counts.Value.Paid + 1 }).Paid;
        notices.Send(new Notice(paid));
        remind($"reminder {paid}");
        ArgumentOutOfRangeException.ThrowIfNegative(pay.Amount);
        return paid;
    }
}
