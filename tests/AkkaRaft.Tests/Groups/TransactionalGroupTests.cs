namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class TransactionalGroupTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task Random_results_outlast_a_failover_and_a_restart_of_all(string store)
    {
        await using var cluster = new LocalCluster(3, more: $$"""
            akka.raft { table-store = {{store}}, max-payload-size = 4MiB, snapshot.bytes = 256KiB }
            """);
        var client = await cluster.StartAll<Cloakroom>();
        await cluster.Lead(1);

        var drawing = Task.WhenAll(Enumerable.Range(0, 2000).Select(key =>
            client.Propose(new HandIn(key, key % 500 == 0 ? new string('x', 300_000) : "coat"), Patience)));
        await cluster.Lead(2);
        var tickets = await drawing;
        for (var node = 1; node <= 3; node++) await cluster.Stop(node);
        client = await cluster.StartAll<Cloakroom>();

        (await client.Query(new AllTickets(), timeout: Patience)).ShouldBe(tickets);
        await Eventually.Holds("equal replicas", () => client.Verify(Patience), check => check.AreAllEqual);
    }

    [Fact]
    public async Task A_disk_error_that_the_handler_catches_faults_the_node_and_commits_no_default()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft { table-store = disk, state-check = off }");
        var client = await cluster.StartAll<Cloakroom>();
        await Task.WhenAll(
            Enumerable.Range(0, 2000).Select(key => client.Propose(new HandIn(key, $"({key})"), Patience)));
        await client.Backup(cluster.FileNamed("backup"), new() { From = NodeId.Parse("3") });
        await cluster.Stop(3);
        var file = Directory.GetFiles(cluster.FolderOf(3), "tables-*", SearchOption.AllDirectories)
            .Single(name => char.IsAsciiDigit(name[^1]));
        var bytes = await File.ReadAllBytesAsync(file);
        while (bytes.AsSpan().IndexOf("(1000)"u8) is >= 0 and var place) bytes[place] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        var corrupt = cluster.Start<Cloakroom>(3);
        await cluster.Lead(3);

        (await client.Propose(new Brush(1000), Patience)).ShouldBe("(1000), brushed");

        await Eventually.Holds("its repair", async () => (await corrupt.GetStatus()).Repair is { Faults: > 0 });
    }

    public sealed record HandIn(int Hook, string Coat) : IRaftCommand<int>;

    public sealed record Brush(int Hook) : IRaftCommand<string>;

    public sealed record AllTickets : IRaftQuery<int[]>;

    public sealed class Cloakroom : TransactionalStateMachine
    {
        public Cloakroom()
        {
            var coats = Table<int, string>("coats");
            var tickets = Table<int, int>("tickets");
            Command((HandIn coat) =>
            {
                coats.Add(coat.Hook, coat.Coat);
                return tickets[coat.Hook] = Random.Shared.Next();
            });
            Command((Brush brush) =>
            {
                var coat = "nothing";
                _ = Record.Exception(() => coat = coats[brush.Hook]);
                return $"{coat}, brushed";
            });
            Query((AllTickets _) => tickets.Values.ToArray());
        }
    }
}
