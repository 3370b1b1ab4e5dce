using System.Diagnostics;
using System.Text;
using AkkaRaft.Tests.Backups;
using static AkkaRaft.Tests.Groups.RowToolTests;

namespace AkkaRaft.Tests.Groups.Operating;

/// <summary><c>akkaraft row import</c>, <c>row patch</c>, <c>propose</c> and <c>query</c>.</summary>
[Slow]
public sealed class RowPipeTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";

    static readonly ManualPage Manual = new("docs/tool.md");

    [FactWith(Needs.Shell)]
    public async Task One_pipe_repairs_136_orders_and_the_other_examples_of_the_manual_run()
    {
        await using var cluster = new LocalCluster(3, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await client.Propose(new Place(1, 1000));
        await client.Backup(cluster.FileNamed("monday.backup"));
        var before = await RowsOf(client);
        await File.WriteAllTextAsync(cluster.FileNamed("orders.jsonl"), """{"Id":2000,"BuyerId":1,"Total":5}""");

        var output = await Bash.Succeeds(cluster.FileNamed(""), (Manual["patch"] + Manual["import"] + Manual["propose"])
            .Replace(" --table orders", " --table orders $to").Replace("row patch", "row patch --yes")
            .Replace("sql --json \"select key", "sql $to --json \"select key").Replace("}'", "}' $to")
            .Replace("state --table orders $to", "state --table orders").Insert(0, $"to='{cluster.ToolOptions}'\n"));

        output.ShouldContain("orders  100\n- Total: 1000\n+ Total: 10\n");
        output.ShouldContain("Changed 136 rows at index");
        output.ShouldContain("1 added, 0 there already\n");
        output.ShouldContain("0 added, 864 there already, 136 kept with another value\n");
        output.ShouldContain("[7,17,");
        (await RowsOf(client)).Except(before).Count().ShouldBe(136 + 1 + 1);
        (await client.Inspector.Entries().CountAsync(entry => entry.Json.Contains("\"Total\":23.5"))).ShouldBe(1);
        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
    }

    [Fact]
    public async Task An_import_that_is_killed_twice_ends_with_each_row_once()
    {
        const int Count = 60_000;
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await File.WriteAllLinesAsync(cluster.FileNamed("rows"),
            Enumerable.Range(1, Count).Select(id => $$"""{"Id":{{id}},"BuyerId":{{id}},"Total":1}"""));
        var import = $"row import --table orders --file rows {cluster.ToolOptions}";

        for (var kill = 0; kill < 2; kill++)
        {
            var before = await CountOf(client);
            using var tool = System.Diagnostics.Process.Start(new ProcessStartInfo("dotnet",
                $"{typeof(Tool.OperatorProgram).Assembly.Location} {import}")
                { WorkingDirectory = cluster.FileNamed(""), RedirectStandardOutput = true })!;
            await Eventually.Holds("more rows", async () => await CountOf(client) > before || tool.HasExited);
            tool.Kill();
            await tool.WaitForExitAsync();
        }

        (await ToolRun.In(cluster.FileNamed(""), import)).ShouldExitWith(0).ShouldHaveSingleItem()
            .ShouldMatch(@"^\d+ added, [1-9]\d* there already$");
        (await CountOf(client)).ShouldBe(Count);
        (await client.Query(new OfBuyer(Count))).ShouldBe([Count]);
    }

    [Fact]
    public async Task A_bad_last_line_is_named_and_nothing_is_imported()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Orders>();
        var good = string.Concat(
            Enumerable.Range(1, 3000).Select(id => $$"""{"Id":{{id}},"BuyerId":1,"Total":1}{{"\r\n"}}"""));

        (await Refusal(Encoding.Unicode, """{"Id":0,"BuyerId":1,"Totl":1}""")).ShouldMatch("^Line 3001: .*\"Totl\"");
        (await Refusal(Encoding.UTF8, """{"Id":2,"BuyerId":1,"Total":1}"""))
            .ShouldStartWith("Line 3001: It has the key of line 2");
        (await Refusal(Encoding.Latin1, """{"Id":0,"Käufer":1}""")).ShouldStartWith("Line 3001 is not UTF-8");
        (await CountOf(client)).ShouldBe(0);

        async Task<string> Refusal(Encoding encoding, string last)
        {
            await File.WriteAllTextAsync(cluster.FileNamed("rows"), good + last, encoding);
            var run = await ToolRun.In(cluster.FileNamed(""),
                $"row import --table orders --file rows {cluster.ToolOptions}");
            run.ShouldExitWith(3).ShouldBeEmpty();
            return run.Errors.TrimEnd().Split('\n')[^1];
        }
    }

    [FactWith(Needs.Linux)]
    public async Task A_patch_of_more_than_a_message_asks_at_the_terminal_and_is_refused_whole_if_a_row_changes()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Orders>();
        await client.Propose(new Place(1, 3000));
        await File.WriteAllLinesAsync(cluster.FileNamed("rows"),
            Enumerable.Range(1, 3000).Select(id => $$"""{"key":{{id}},"BuyerId":11}"""));
        var line = $"cat '{cluster.FileNamed("rows")}' | {Terminal.Tool} row patch --table orders "
            + cluster.ToolOptions;

        (await Terminal.Answer(line, "yes", () => client.Propose(new Raise(3000)))).ShouldBe(1);
        (await client.Query(new OfBuyer(11))).ShouldBeEmpty();
        (await Terminal.Answer(line, "yes", () => Task.CompletedTask)).ShouldBe(0);
        (await client.Query(new OfBuyer(11))).Length.ShouldBe(3000);
        (await RowsOf(client))[^1].ShouldBe("""{"Id":3000,"BuyerId":11,"Total":60000}""");
    }

    static async Task<long> CountOf(RaftClient client) =>
        (await client.Inspector.ListTables()).FirstOrDefault(table => table.Name == "orders")?.Rows ?? 0;

    static async Task<List<string>> RowsOf(RaftClient client) =>
        await client.Inspector.Rows("orders").Select(row => row.Value).ToListAsync();
}
