using System.Text.Json.Nodes;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Groups.Inspected;

public sealed record Lend(string Book, string Reader) : IRaftCommand<int>;

public sealed record Return(string Book);

public sealed record Remind(string Reader);

public sealed record Letter(string Reader);

public sealed record Posted(string Reader);

public sealed record Stock(int Books);

public sealed record Loan(string Reader);

public sealed class Library : TransactionalStateMachine
{
    public Library()
    {
        var (loans, shelves) = (Table<string, Loan>("loans"), Table<(string, int), string?>("shelves"));
        var (count, news, letters) = (Cell<int>("count"), ChangeFeed<string>("news"), Outbox<Letter>());
        Command((Lend lend) =>
        {
            if (!loans.TryAdd(lend.Book, new Loan(lend.Reader))) throw new InvalidOperationException("It is out.");
            Every(TimeSpan.FromDays(14), lend.Book, new Remind(lend.Reader));
            return ++count.Value;
        });
        Command((Return back) =>
        {
            var reader = loans[back.Book].Reader;
            loans.Remove(back.Book);
            CancelTimer(back.Book);
            At(DateTimeOffset.UnixEpoch, "thanks", new Remind(reader));
        });
        Command((Remind remind) => { letters.Send(new Letter(remind.Reader), remind.Reader); });
        Command((Posted posted) => news.Publish(posted.Reader));
        Command((Stock stock) =>
        {
            shelves[("old", 0)] = null;
            shelves.Clear();
            for (var i = 0; i < stock.Books; i++) shelves[("new", i)] = i == 0 ? null : new string('x', 1000);
        });
    }
}

/// <summary>What the tools for stopped nodes, the status and the activity log make of a transactional group.</summary>
public sealed class StoredTransactionsTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";
    const string Types = "AkkaRaft.Tests.Groups.Inspected";

    [Fact]
    public async Task The_log_shows_each_transaction_with_its_cause_writes_and_outcome()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var group = Start(cluster);
        await group.Propose(new Lend("emma", "ann"));
        await Should.ThrowAsync<CommandFailedException>(() => group.Propose(new Lend("emma", "bob")));
        await group.Propose(new Return("emma"));
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await group.Changes<string>("news").FirstAsync(limit.Token);
        (await group.Client.GetActivity(new NodeId("1"))).Traffic.Committed.ShouldBe(3);

        var entries = await StopAndRead(cluster);

        entries.First(entry => entry.Kind == "no-op").Json.ShouldEndWith("\"transactional\":true}");
        var all = entries.FindAll(entry => entry.IsTransaction);
        var id = (string)JsonNode.Parse(all[3].Json)!["writes"]![0]!["id"]!;
        string.Join('\n', all.Select(WithoutPosition)).ShouldBe($$"""
            {{Types}}.Lend  result: 1
              put  loans  "emma"  {"Reader":"ann"}
              put  count  1
              set-timer  "emma"  {{Types}}.Remind  {"Reader":"ann"}  after: "14.00:00:00"  every: "14.00:00:00"
            {{Types}}.Lend  failed: "System.InvalidOperationException: It is out."
            {{Types}}.Return
              remove  loans  "emma"
              cancel-timer  "emma"
              set-timer  "thanks"  {{Types}}.Remind  {"Reader":"ann"}  at: "1970-01-01T00:00:00Z"
            {{Types}}.Remind  fires: "thanks"  set_at: {{all[2].Id.Index}}
              send  {{id}}  key: "ann"  {{Types}}.Letter  {"Reader":"ann"}
            {{Types}}.Posted  sent_at: {{all[3].Id.Index}}
              publish  news  System.String  "ann"
            """);
        StoredText.JsonOf(all[0]).ShouldContain("\"failure\":null,\"transaction\":true,\"value\":{\"writes\":["
            + $$$"""{"op":"put","table":"loans","key":"emma","type":"{{{Types}}}.Loan","value":{"Reader":"ann"}},""");
        entries.Where(entry => !entry.IsTransaction).Select(StoredText.JsonOf)
            .ShouldAllBe(line => !line.Contains("\"transaction\":", StringComparison.Ordinal));
        OfType("Lend").ShouldBe(all[..2]);
        OfType("timer").ShouldBe([all[3]]);
        OfType("Remind").ShouldBe([all[3]]);
        OfType("outbox").ShouldContain(all[4]);

        List<RaftStoredEntry> OfType(string type) => entries.FindAll(entry => StoredText.IsOf(entry, type));
    }

    [Fact]
    public async Task A_repeat_of_an_idempotency_key_names_the_first_command()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var group = Start(cluster);
        for (var i = 0; i < 2; i++) await group.Propose(new Lend("emma", "ann").WithIdempotencyKey("key"));

        var all = (await StopAndRead(cluster)).FindAll(entry => entry.IsTransaction);

        WithoutPosition(all[0]).ShouldContain("\n  put  ~idempotency-keys  ");
        WithoutPosition(all[1]).ShouldBe($"{Types}.Lend  repeats: {all[0].Id.Index}  result: 1");
    }

    [Fact]
    public async Task A_large_transaction_is_shown_whole_after_its_fragments()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        await Start(cluster).Propose(new Stock(300));

        var entries = await StopAndRead(cluster);

        var place = entries.FindIndex(entry => entry.IsTransaction);
        entries[place - 1].Kind.ShouldBe("fragment");
        WithoutPosition(entries[place]).Split('\n')[^301..].ShouldBe(
        [
            "  clear  shelves", "  put  shelves  [\"new\",0]  null",
            .. Enumerable.Range(1, 299).Select(i => $"  put  shelves  [\"new\",{i}]  \"{new string('x', 1000)}\""),
        ]);
    }

    [Fact]
    public async Task A_restored_and_a_recovered_group_keep_their_rows_and_stay_transactional()
    {
        await using var old = new LocalCluster(1, more: Patient);
        await using var restored = new LocalCluster(1, "restored", Patient);
        var (group, backup) = (Start(old), old.FileNamed("backup"));
        await group.Propose(new Lend("emma", "ann"));
        await group.Client.Backup(backup);
        await old.Stop(1);

        foreach (var path in new[] { backup, DataOf(old) })
        {
            using var data = RaftStoredData.Open(path);
            (await data.Rows().Select(row => $"{row.Table} {row.Value}").ToListAsync())
                .ShouldBe(["count 1", """loans {"Reader":"ann"}"""]);
        }

        RaftOfflineLog.Read(DataOf(old)).IsIntact.ShouldBeTrue();
        await old.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Open(system, settings);
            return await node.Recover(new NodeId("1"));
        });
        await restored.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, backup);
            return node.Report;
        });
        foreach (var cluster in new[] { old, restored })
        {
            group = Start(cluster);
            await group.WhenReady;
            (await group.Client.GetStatus(new NodeId("1"))).Upgrade!.IsTransactional.ShouldBeTrue();
            (await group.Propose(new Lend("kim", "bob"))).ShouldBe(2);
            (await StopAndRead(cluster)).Last(entry => entry.Kind == "command").IsTransaction.ShouldBeTrue();
        }
    }

    static RaftGroup Start(LocalCluster cluster)
    {
        var system = cluster.NewSystem(1);
        return Raft.Get(system)
            .Start(Props.Create<Library>(), RaftSettings.Create(system), new OutboxHandlers().Add(new Post()));
    }

    static string DataOf(LocalCluster cluster) => Path.GetDirectoryName(cluster.FolderOf(1))!;

    static async Task<List<RaftStoredEntry>> StopAndRead(LocalCluster cluster)
    {
        await cluster.Stop(1);
        using var data = RaftStoredData.Open(DataOf(cluster));
        return [.. data.Entries().Where(entry => entry.Kind != "schema")];
    }

    static string WithoutPosition(RaftStoredEntry entry) => StoredText.TextOf(entry).Split("Z  ", 2)[1];

    sealed class Post : IOutboxHandler<Letter>
    {
        public Task<object?> Deliver(Letter message, OutboxContext context, CancellationToken cancellationToken) =>
            Task.FromResult<object?>(new Posted(message.Reader));
    }
}
