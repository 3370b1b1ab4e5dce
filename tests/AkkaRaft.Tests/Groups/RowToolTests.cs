using AkkaRaft.Tests.Backups;
using AkkaRaft.Tool;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Groups;

/// <summary><c>akkaraft row</c>, and <c>akkaraft state --index</c>.</summary>
public sealed class RowToolTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";

    [FactWith(Needs.Shell), Slow]
    public async Task The_examples_of_the_manual_correct_rows_and_no_feed_sees_it()
    {
        await using var cluster = new LocalCluster(3, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await cluster.Lead(2);
        await client.Propose(new Place(1, 50));
        var page = new ManualPage("docs/tool.md");
        var target = Target(cluster, nodes: 3);

        var output = await Bash.Succeeds(cluster.FileNamed(""), (page["by-index"] + page["row"])
            .Replace("akkaraft state ", $"akkaraft state {target} ").Replace("akkaraft log ", $"akkaraft log {target} ")
            .Replace(" --table orders --key 4", $" {target} --yes --table orders --key 4"));

        output.ShouldContain("orders  47  {\"Id\":47,\"BuyerId\":7,\"Total\":470}\n");
        output.ShouldContain("orders  42\n- Total: 420\n+ Total: 42.50\n");
        output.ShouldContain("change feeds and the outbox see nothing");
        output.ShouldMatch(@"~edit.*\n  put  orders  42  .*42\.50.*\n.*~edit.*\n(.*\n)*  remove  orders  43\n");
        (await client.Query(new OfBuyer(3))).ShouldBe([3, 13, 23, 33]);
        await client.Propose(new Place(60, 1));
        (await client.Changes<int>("placed").Select(change => change.Value).Take(2).ToListAsync()).ShouldBe([1, 60]);
        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
    }

    [Fact, Slow]
    public async Task Without_a_terminal_or_with_a_mistake_nothing_is_changed()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await client.Propose(new Place(1, 1));
        var (target, folder) = (Target(cluster), cluster.FileNamed(""));
        await File.WriteAllTextAsync(cluster.FileNamed("same.json"), """{ "Total": 10, "Id": 1, "BuyerId": 1 }""");

        var unasked = await Row("remove --key 1");
        unasked.ShouldExitWith(3)[1].ShouldStartWith("""- {"Id":1,"BuyerId":1,"Total":10}""");
        unasked.Errors.ShouldContain("add --yes");
        var misspelled = await Row("""put --key 1 --yes --value {"Id":1,"BuyerId":1,"Totl":5}""");
        misspelled.ShouldExitWith(3).ShouldBeEmpty();
        misspelled.Errors.ShouldContain("no member \"Totl\"");
        (await Row("remove --key 2 --yes")).ShouldExitWith(1);
        (await Row("put --key 1 --yes")).ShouldExitWith(2);
        (await Row("put --key 1 --file same.json")).ShouldExitWith(0).ShouldBeEmpty();

        (await client.Inspector.Entries().ToListAsync()).ShouldNotContain(entry => entry.Kind == "edit");

        Task<ToolRun> Row(string words) => ToolRun.In(folder, $"row {words} --table orders {target}");
    }

    [FactWith(Needs.Linux), Slow]
    public async Task On_a_terminal_it_asks_and_refuses_a_row_that_changes_meanwhile()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await client.Propose(new Place(1, 1));

        (await Answer("", () => Task.CompletedTask)).ShouldBe(3);
        (await Answer("yes", () => client.Propose(new Raise(1)))).ShouldBe(1);
        (await client.Query(new OfBuyer(1))).ShouldBe([1]);
        (await Answer("yes", () => Task.CompletedTask)).ShouldBe(0);
        (await client.Query(new OfBuyer(1))).ShouldBeEmpty();

        Task<int> Answer(string answer, Func<Task> meanwhile) =>
            Terminal.Answer($"{Terminal.Tool} row remove --table orders --key 1 {Target(cluster)}", answer, meanwhile);
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task An_index_gives_the_same_rows_from_a_running_group_and_from_a_backup(string store)
    {
        await using var cluster = new LocalCluster(1, more: $"{Patient}\nakka.raft.table-store = {store}");
        var client = await cluster.StartAll<Orders>();
        await client.Propose(new Place(1, 3000));
        await client.Backup(cluster.FileNamed("backup"));
        var expected = Enumerable.Range(1, 3000).Where(id => id % 10 >= 3).OrderBy(id => id % 10).ToList();

        foreach (var source in (string[])[Target(cluster), "backup"])
        {
            var first = await State("buyer --from 3 --limit 2");
            first.Errors.ShouldContain("[3,13]");
            var rest = await State("buyer --after [3,13] --limit 0");
            first.ShouldExitWith(0).Concat(rest.ShouldExitWith(0))
                .Select(line => int.Parse(line.Split("  ")[1], CultureInfo.InvariantCulture)).ShouldBe(expected);
            var unknown = await State("byer");
            unknown.ShouldExitWith(3);
            unknown.Errors.ShouldContain("has no index \"byer\". Its indexes are [buyer]");

            Task<ToolRun> State(string words) =>
                ToolRun.In(cluster.FileNamed(""), $"state {source} --table orders --index {words}");
        }
    }

    [Fact, Slow]
    public async Task A_row_that_exceeds_a_message_is_edited_in_pieces()
    {
        await using var group = new DeployedGroup(1, "akka.raft.max-payload-size = 4MiB");
        await group.Deploy(1, () => new Raw.Depot());
        await group.Client.Propose(new Raw.Fill(1, 300_000));
        var json = $"\"{new string('y', 300_000)}\"";
        var edit = new Proto.RowEdit { Table = "items", Key = """["even",0]""", Json = json };

        await group.Client.Inspector.Edit(edit, await group.Client.Inspector.Preview(edit));

        (await group.Client.Inspector.Rows("items").SingleAsync()).Value.ShouldBe(json);
    }

    [Fact]
    public async Task A_deterministic_group_refuses_an_edit_even_without_a_preview()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var inspector = (await cluster.StartAll<Bank>()).Inspector;
        var edit = new Proto.RowEdit { Table = "accounts", Key = "ann" };

        (await Should.ThrowAsync<RequestRefusedException>(inspector.Preview(edit)))
            .Message.ShouldContain(nameof(TransactionalStateMachine));
        (await Should.ThrowAsync<CommandRejectedException>(inspector.Edit(edit, new())))
            .Message.ShouldContain(nameof(TransactionalStateMachine));
    }

    [Theory]
    [InlineData("""{"A":1,"B":{"C":[1,2]}}""", """{"B":{"C":[1,3]},"A":1}""", "- B.C[1]: 2|+ B.C[1]: 3")]
    [InlineData("""{"Old":1,"L":[1]}""", """{"L":[],"New":1}""", "- Old: 1|- L: [1]|+ L: []|+ New: 1")]
    [InlineData("1.0", "1.00", "- 1.0|+ 1.00")]
    public void The_difference_names_each_changed_member(string before, string after, string lines) =>
        RowDifference.Of(new() { Json = before }, new() { Json = after }).ShouldBe(lines.Split('|'));

    static string Target(LocalCluster cluster, int nodes = 1) =>
        $"--cluster test --system {cluster.SystemOf(1).Name} --timeout 60s --peers "
        + string.Join(',', Enumerable.Range(1, nodes).Select(node => $"{node}={cluster.AddressOf(node)}"));

    public sealed record Order(int Id, int BuyerId, decimal Total);

    public sealed record Place(int First, int Count);

    public sealed record Raise(int Id);

    public sealed record OfBuyer(int BuyerId) : IRaftQuery<int[]>;

    public sealed class Orders : TransactionalStateMachine
    {
        public Orders()
        {
            var (orders, placed) = (Table("orders", (Order order) => order.Id), ChangeFeed<int>("placed"));
            var byBuyer = orders.Index("buyer", order => order.BuyerId);
            Command((Place place) =>
            {
                foreach (var id in Enumerable.Range(place.First, place.Count))
                    orders.Add(new Order(id, id % 10, 10 * id));
                placed.Publish(place.First);
            });
            Command((Raise raise) => orders.Update(orders[raise.Id] with { Total = 2 * orders[raise.Id].Total }));
            Query((OfBuyer of) => byBuyer[of.BuyerId].Values.Select(order => order.Id).ToArray());
        }
    }
}
