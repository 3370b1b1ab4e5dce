using AkkaRaft.Tests.Backups;

namespace AkkaRaft.Tests.Groups;

/// <summary>What the tool shows of a group with indexes and expiry.</summary>
public sealed class IndexToolTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";

    [Fact, Slow]
    public async Task Hidden_tables_can_be_read_and_background_work_is_no_command()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Passes>();
        await client.Propose(new Pass(1, "ann", DateTimeOffset.MaxValue));
        await client.Propose(new Pass(2, "bob", DateTimeOffset.UtcNow.AddDays(-1)));

        var log = await Eventually.Holds("an index pass and an expiry",
            () => client.Inspector.Entries().ToListAsync().AsTask(),
            all => all.Exists(entry => entry.Kind == "expiry") && all.Exists(entry => entry.Kind == "index"));

        log.Where(entry => entry.Kind == "command").ShouldAllBe(entry => entry.Type!.EndsWith("Pass"));
        log.Where(entry => entry.Kind is "index" or "expiry").ShouldAllBe(entry => entry.Session == null);
        log.Select(entry => entry.Kind).Distinct().ShouldBeSubsetOf(RaftStoredEntry.Kinds);
        var tables = (await client.Inspector.ListTables()).Select(table => table.Name).ToList();
        tables[0].ShouldBe("passes");
        foreach (var table in tables.Where(table => !table.Contains("idempotency")))
            (await client.Inspector.Rows(table).CountAsync()).ShouldBe(1, table);
        var entries = tables.Single(table => table.StartsWith("~passes.owner#", StringComparison.Ordinal));
        (await Run(cluster, "test", $"state --table {entries} --key ann")).ShouldExitWith(0).ShouldHaveSingleItem()
            .ShouldContain("""["ann",1]""");
    }

    [Fact]
    public async Task Held_expiry_is_resumed_although_there_are_no_timers()
    {
        await using var original = new LocalCluster(1, more: Patient);
        var client = await original.StartAll<Passes>();
        await client.Propose(new Pass(1, "ann", DateTimeOffset.MaxValue));
        await client.Backup(original.FileNamed("backup"));
        await using var copy = new LocalCluster(1, "copy", Patient);
        await copy.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, original.FileNamed("backup"));
            return node.Report;
        });
        var group = copy.Start<Passes>(1);
        await Eventually.Holds("expiry is held", IsHeld);

        var run = await Run(copy, "copy", "timers resume --held");

        run.ShouldExitWith(0).ShouldBe(["resume: 0 timers"]);
        run.Errors.ShouldContain("expiry");
        await Eventually.Holds("expiry is resumed", async () => !await IsHeld());

        async Task<bool> IsHeld() => (await group.GetStatus()).Indexes.Any(index => index.IsHeld);
    }

    static Task<ToolRun> Run(LocalCluster cluster, string id, string verb) => ToolRun.In(cluster.FileNamed(""),
        $"{verb} --cluster {id} --system {cluster.SystemOf(1).Name} --peers 1={cluster.AddressOf(1)} --timeout 60s");

    public sealed record Pass(int Id, string Owner, DateTimeOffset Until);

    public sealed class Passes : TransactionalStateMachine
    {
        public Passes()
        {
            var passes = Table("passes", (Pass pass) => pass.Id);
            passes.UniqueIndex("owner", pass => pass.Owner);
            passes.ExpireAt(pass => pass.Until);
            Command((Pass pass) => passes.Add(pass));
        }
    }
}
