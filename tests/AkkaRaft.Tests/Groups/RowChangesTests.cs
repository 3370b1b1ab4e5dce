using System.Collections.Concurrent;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Groups.Builds;

/// <summary>The types of a transactional machine change in a rolling deployment.</summary>
public sealed class RowChangesTests
{
    static readonly string[] Changes = ["member", "subtype", "enum", "number"];

    readonly ConcurrentQueue<string> _delivered = [];

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task No_request_fails_and_no_value_is_lost(string store)
    {
        await using var group = await WithOneNewNode($"akka.raft {{ table-store = {store}, snapshot.entries = 300 }}");
        var client = group.Client;
        ConcurrentDictionary<string, long> balances = [];
        AddLoad("plain");
        foreach (var what in Changes)
        {
            await group.Cluster.Lead(1);
            await client.Propose(new NewLedger.Change(what));
            await group.Cluster.Lead(2);
            await client.Query(new Show(what));
            await group.Cluster.Lead(1);
            balances[what] = await client.Propose(new Deposit(what));
        }

        await group.Cluster.Lead(1);
        await client.Propose(new NewLedger.Open("opened", Frozen: true));
        await group.Cluster.Lead(1);
        (await client.Query(new NewLedger.Ticks())).ShouldBe(0);

        foreach (var what in Changes) AddLoad(what);
        await (await Old(group, 1)).WhenReady;
        group.Warnings.ShouldContain(warning => warning.Contains("has data that this build of"));
        foreach (var node in new[] { 3, 1, 2 })
        {
            await (await New(group, node)).WhenReady;
            await client.Propose(new Deposit("another"));
        }

        await group.EndLoad();
        (await client.Query(new Show("opened"))).ShouldContain("Frozen = True");
        (await client.Query(new Show("member"))).ShouldContain("Frozen = True");
        (await client.Query(new Show("subtype"))).ShouldContain("Credit");
        (await client.Query(new Show("enum"))).ShouldContain("Gold");
        balances["number"].ShouldBeGreaterThan(int.MaxValue);
        await group.ReplicasAreEqual();

        void AddLoad(string id) => group.AddLoad(async () =>
        {
            var expected = balances.AddOrUpdate(id, 1, (_, balance) => balance + 1);
            (await client.Propose(new Deposit(id))).ShouldBe(expected);
            (await client.Query(new Show(id))).ShouldContain($"Balance = {expected},");
        });
    }

    [Fact, Slow]
    public async Task Work_waits_for_a_new_build_that_restarts_and_other_work_passes_it()
    {
        await using var group = await WithOneNewNode(hangs: true);
        var client = group.Client;
        await client.Propose(new NewLedger.Change("member"));
        await client.Propose(new NewLedger.StartActions());
        var ticks = await client.Query(new NewLedger.Ticks());

        await group.Cluster.Stop(3);
        var deposit = client.Propose(new Deposit("member"));
        for (var i = 1; i <= 20; i++) (await client.Propose(new Deposit("plain"))).ShouldBe(i);
        deposit.IsCompleted.ShouldBeFalse();
        await New(group, 3);

        (await deposit).ShouldBe(1);
        (await client.Query(new Show("member"))).ShouldContain("Frozen = True");
        await Eventually.Holds("the timer fires", async () => await client.Query(new NewLedger.Ticks()) > ticks + 5);
        await Eventually.Holds("the letter is delivered", () => !_delivered.IsEmpty);
        _delivered.ShouldAllBe(letter => letter.Contains("Urgent = True"));
    }

    [Fact, Slow]
    public async Task After_a_rollback_what_needs_the_new_build_fails_and_names_it()
    {
        await using var group = await WithOneNewNode("akka.raft.outbox.max-attempts = 1", hangs: true);
        var client = group.Client;
        foreach (var what in Changes) await client.Propose(new NewLedger.Change(what));
        await client.Propose(new NewLedger.StartActions());

        await Old(group, 3);

        (await Should.ThrowAsync<CommandFailedException>(client.Propose(new Deposit("enum")))).Message
            .ShouldContain("Gold");
        (await Should.ThrowAsync<QueryFailedException>(client.Query(new Show("subtype")))).Message
            .ShouldContain("Credit");
        (await Should.ThrowAsync<TooStaleException>(group.Cluster.Groups[3].Query(new Show("subtype"),
            new ReadOptions { From = ReadFrom.LocalNode }))).Message.ShouldContain("Credit");
        await Should.ThrowAsync<CommandRejectedException>(client.Propose(new NewLedger.Change("member")));
        (await client.Propose(new Total("member", "member"))).ShouldBe(0, "it writes nothing");
        await Eventually.Holds("the timer is held",
            async () => await client.ListTimers().ToListAsync() is [{ State: RaftActionState.Held }]);
        await Eventually.Holds("the letter is kept", async () => await client.ListOutbox().ToListAsync()
            is [{ State: RaftActionState.Failed, Error: { } error }] && error.Contains("Urgent"));
        _delivered.ShouldBeEmpty();
        await group.ReplicasAreEqual();
        (await group.Cluster.Groups[3].GetStatus()).Actions.Findings().First().ToString().ShouldContain("rollback");
        await group.Cluster.Stop(3);
        using var data = RaftStoredData.Open(Path.GetDirectoryName(group.Cluster.FolderOf(3))!);
        data.Entries().Where(entry => entry.Kind == "timer").ShouldHaveSingleItem().Json
            .ShouldContain("\"held\":true");
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task After_a_rollback_the_old_build_writes_rows_and_keeps_their_new_members(string store)
    {
        await using var group = await WithOneNewNode($"akka.raft.table-store = {store}");
        await group.Client.Propose(new NewLedger.Change("member"));

        await Old(group, 3);
        (await group.Client.Propose(new Deposit("member"))).ShouldBe(1);
        await Eventually.Holds("the warning", () => group.Warnings.Any(text => text.Contains("keep its value")));

        await (await New(group, 3)).WhenReady;
        await group.Cluster.Lead(3);
        (await group.Cluster.Groups[3].Query(new Show("member"), new ReadOptions { From = ReadFrom.LocalNode }))
            .ShouldMatch("Balance = 1,.*Frozen = True");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_setting_or_an_attribute_lets_a_build_drop_a_member(bool bySetting)
    {
        await using var group = new DeployedGroup(1);
        await New(group, 1, hangs: true);
        await group.Client.Propose(new NewLedger.Change("member"));
        await group.Client.Propose(new NewLedger.StartActions());

        group.Cluster.Configure(
            $"{DeployedGroup.AnySchema}\nakka.raft.drop-unknown-members = {(bySetting ? "on" : "off")}");
        await group.Cluster.Stop(1);
        var system = group.Cluster.NewSystem(1);
        if (!bySetting)
            PayloadTypes.Get(system).Changed(typeof(OldLedger.Account), null, new RemovedAttribute("Frozen"))
                .Changed(typeof(OldLedger.Letter), null, new RemovedAttribute("Urgent"));
        Raft.Get(system).Start(Props.Create(() => new OldLedger()), RaftSettings.Create(system),
            new OutboxHandlers().Add(new LetterBox<OldLedger.Letter>(_delivered)));

        (await group.Client.Propose(new Deposit("member"))).ShouldBe(1);
        await Eventually.Holds("the letter is delivered", () => !_delivered.IsEmpty);
    }

    [Fact, Slow]
    public async Task Two_builds_that_each_lack_something_stop_passing_the_leadership()
    {
        await using var group = await WithOneNewNode();
        var client = group.Client;
        await group.Cluster.Lead(3);
        await client.Propose(new OldLedger.MakeLegacy("legacy"));
        await client.Propose(new NewLedger.Change("enum"));

        // No build reads both rows.
        (await Should.ThrowAsync<CommandFailedException>(client.Propose(new Total("legacy", "enum")))).Message
            .ShouldContain("Legacy");

        await group.Cluster.Lead(1);
        (await client.Propose(new Deposit("enum"))).ShouldBe(1, "transfers to the newer build have no limit");
    }

    async Task<DeployedGroup> WithOneNewNode(string more = "", bool hangs = false)
    {
        // Each build lacks something of the other, and the tests are about how they serve together all the same.
        var group = new DeployedGroup(3, $"{DeployedGroup.AnySchema}\n{more}");
        await Task.WhenAll((await Old(group, 1)).WhenReady, (await Old(group, 2)).WhenReady,
            (await New(group, 3, hangs)).WhenReady);
        await group.Cluster.Lead(3);
        await group.Cluster.Lead(1);
        return group;
    }

    // Elections prefer the old build.
    Task<RaftGroup> Old(DeployedGroup group, int node) => group.Deploy(node, () => new OldLedger(),
        new OutboxHandlers().Add(new LetterBox<OldLedger.Letter>(_delivered)),
        settings => settings.WithElectionPriority(90));

    Task<RaftGroup> New(DeployedGroup group, int node, bool hangs = false) => group.Deploy(node, () => new NewLedger(),
        new OutboxHandlers().Add(new LetterBox<NewLedger.Letter>(_delivered, hangs)));
}
