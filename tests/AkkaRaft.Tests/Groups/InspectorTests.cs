namespace AkkaRaft.Tests.Groups.Raw;

public enum Shelf
{
    Low,
    High,
}

public sealed record Fill(int Rows, int Length);

public sealed class Depot : TransactionalStateMachine
{
    public static readonly Guid Id = new("00000001-0002-0003-0004-000000000005");

    public Depot()
    {
        var (items, count) = (Table<(string, int), string>("items"), Cell("count", 0));
        var mixed = Table<(Guid, DateTimeOffset, Shelf, bool, decimal, double, DateOnly), int>("mixed");
        var (names, times) = (Table<string, int>("names"), Table<(TimeOnly, TimeSpan, ulong, DateTime), int>("times"));
        Command((Fill fill) =>
        {
            for (var i = 0; i < fill.Rows; i++) items[(i % 2 == 0 ? "even" : "odd", i)] = new string('x', fill.Length);
            count.Value = fill.Rows;
            var when = new DateTimeOffset(2030, 1, 2, 3, 4, 5, 6, TimeSpan.Zero);
            foreach (var shelf in Enum.GetValues<Shelf>())
            {
                mixed[(Id, when, shelf, true, 1.5m, -0.25, new DateOnly(2030, 1, 2))] = 1;
                times[(new TimeOnly(3, 4), TimeSpan.FromDays(2), ulong.MaxValue - (ulong)shelf, when.UtcDateTime)] = 1;
            }

            foreach (var name in (string[])["a", "a b", "ab", "b", "[1]", "\"q\"", "é"]) names[name] = 1;
        });
    }
}

/// <summary>Reads of a running group's raw data.</summary>
public sealed class InspectorTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task Tables_are_listed_and_their_rows_selected_by_key_prefix_and_range(string store)
    {
        await using var cluster = new LocalCluster(1, more: $"{Patient}\nakka.raft.table-store = {store}");
        var client = await cluster.StartAll<Depot>();
        await client.Propose(new Fill(3000, 100));
        // With tables on disk, some rows are then in the file, and some in the buffer.
        await client.Backup(cluster.FileNamed("flushed"));
        await client.Propose(new Fill(10, 100));

        var items = (await client.Inspector.ListTables()).Single(table => table.Name == "items");
        items.Rows.ShouldBe(3000);
        items.Bytes.ShouldBeInRange(300_000, 450_000);
        (await Keys("items", new())).Count.ShouldBe(3000);
        (await Keys("items", new() { Key = "odd" })).Count.ShouldBe(1500);
        (await Keys("items", new() { Key = """["odd",7]""" })).ShouldBe(["""["odd",7]"""]);
        (await Keys("items", new() { After = """["even",2996]""", To = """["odd",1]""" }))
            .ShouldBe(["""["even",2998]""", """["odd",1]"""]);
        (await Keys("names", new() { Prefix = "a" })).ShouldBe(["\"a\"", "\"a b\"", "\"ab\""]);
        (await Keys("names", new() { From = "b", To = "a" })).ShouldBeEmpty();
        (await client.Inspector.Rows("count").SingleAsync()).Value.ShouldBe("10");
        foreach (var table in (string[])["mixed", "times", "names"])
        {
            foreach (var key in await Keys(table, new())) (await Keys(table, new() { Key = key })).ShouldBe([key]);
        }

        (await Should.ThrowAsync<ArgumentException>(Keys("item", new()))).Message.ShouldContain("count, items");
        (await Should.ThrowAsync<ArgumentException>(Keys("items", new() { Key = """["odd","x"]""" })))
            .Message.ShouldContain("is not a key of this table");

        async Task<List<string>> Keys(string table, RaftRowFilter filter) =>
            await client.Inspector.Rows(table, filter).Select(row => row.Key).ToListAsync();
    }

    [Fact, Slow]
    public async Task A_row_and_a_transaction_that_exceed_a_message_are_read_whole()
    {
        await using var cluster = new LocalCluster(3, more: $"{Patient}\nakka.raft.max-payload-size = 4MiB");
        var client = await cluster.StartAll<Depot>();
        await cluster.Lead(2);
        await client.Propose(new Fill(2, 600_000));

        (await client.Inspector.Rows("items").Select(row => row.Value.Length).ToListAsync())
            .ShouldBe([600_002, 600_002]);
        var large = await client.Inspector.Entries().SingleAsync(entry => entry.Type == typeof(Fill).FullName);
        large.IsTransaction.ShouldBeTrue();
        large.Json.ShouldContain("\"items\"");
        (await client.Inspector.Entries(large.Id.Index).FirstAsync()).ShouldBe(large);
    }

    [Fact]
    public async Task A_failure_shows_although_its_record_is_several_pages_later()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Bank>();
        await client.Propose(new Open("ann", 10));

        // They are all appended before the first has failed, or else the record follows it directly.
        var failing = client.Propose(new Transfer("ann", "nobody", 1));
        await Task.WhenAll(Enumerable.Range(0, 8).Select(i => client.Propose(new Attach($"{i}", new byte[20_000]))));
        await Should.ThrowAsync<CommandFailedException>(failing);

        (await client.Inspector.Entries().SingleAsync(entry => entry.Failure is not null))
            .Type.ShouldBe(typeof(Transfer).FullName);
    }

    [Fact, Slow]
    public async Task Pages_continue_through_a_failover()
    {
        await using var cluster = new LocalCluster(3, more: Patient);
        var client = await cluster.StartAll<Depot>();
        await cluster.Lead(2);
        for (var rows = 200; rows <= 1000; rows += 200) await client.Propose(new Fill(rows, 10));
        await client.Propose(new Fill(200, 200));

        var count = 0;
        await foreach (var _ in client.Inspector.Rows("items"))
        {
            if (++count == 1) await cluster.Stop(2);
        }

        count.ShouldBe(1000);
        var log = await client.Inspector.Entries().Select(entry => entry.Id.Index.Value).ToListAsync();
        log.ShouldBe(Enumerable.Range(1, log.Count).Select(index => (long)index));
    }

    [Fact]
    public async Task The_log_begins_after_what_is_compacted_and_a_machine_with_fields_has_no_tables()
    {
        await using var cluster = new LocalCluster(1, more: $"{Patient}\nakka.raft.snapshot.trailing-entries = 0");
        var client = await cluster.StartAll<Tally>();
        await client.Propose(new Increase(1));
        var compacted = (await client.Backup(cluster.FileNamed("backup"))).LastEntry.Index;
        await client.Propose(new Increase(2));

        var entries = await client.Inspector.Entries().ToListAsync();

        entries[0].Id.Index.ShouldBe(compacted.Next);
        entries.Single(entry => entry.Kind == "command").Json.ShouldBe("""{"By":2}""");
        (await client.Inspector.Entries(new LogIndex(long.MaxValue)).ToListAsync()).ShouldBeEmpty();
        (await client.Inspector.ListTables()).ShouldBeEmpty();
    }
}
