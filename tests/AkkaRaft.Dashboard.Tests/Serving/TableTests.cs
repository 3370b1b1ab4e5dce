using System.Text.Json.Nodes;
using AkkaRaft.Coordination;
using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Tests.Groups;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Dashboard.Tests.Serving;

public sealed class TableTests(OneNode one) : IClassFixture<OneNode>
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task The_holders_of_a_coordination_group_are_shown_also_after_it_has_stopped()
    {
        await using var cluster = new LocalCluster(1, "dashboard-locks");
        var client = await cluster.StartAll<CoordinationMachine>();
        using var locks = new RaftLocks(client, new CoordinationOptions { LeaseDuration = TimeSpan.FromMinutes(1) });
        var held = await locks.Acquire("<b>report</b>", s_patience, "web-1");
        await using var page = await ServedPage.Start(options =>
        {
            options.Clients.Add(client);
            options.Clients.Add(one.Client);
            options.Tables.Add(new RaftDashboardTable("Locks and leases", ["Name", "Owner", "Fencing token"],
                (client, cancellation) => new RaftLocks(client).ListHolders(cancellation)
                    .Select(holder => new[] { holder.Name, holder.Owner, $"{holder.FencingToken}" })));
        });
        string[] row = ["<b>report</b>", "web-1", $"{held.FencingToken}"];

        var data = await Eventually.Holds("the table is shown", page.Data, data => Tables(data, 1).Count == 1);

        FirstRow(data).ShouldBe(row);
        Tables(data, 0).ShouldBeEmpty("the other group runs another machine");
        (await page.Browser.GetStringAsync("/raft/data")).ShouldNotContain('<');

        await cluster.Groups[1].Stop();

        data = await Eventually.Holds("it is marked as old", page.Data, data =>
            Tables(data, 1)[0]!["trouble"] is not null);
        FirstRow(data).ShouldBe(row);

        static JsonArray Tables(JsonNode data, int group) => data["groups"]![group]!["tables"]!.AsArray();

        static IEnumerable<string?> FirstRow(JsonNode data) =>
            Tables(data, 1)[0]!["rows"]![0]!.AsArray().Select(cell => (string?)cell);
    }

    [Fact]
    public async Task An_endless_table_is_truncated_to_its_first_rows_and_short_cells()
    {
        var cell = new string('a', 199) + "😀";

        var shown = await Watch(() => AsyncEnumerable.Range(0, int.MaxValue).Select(_ => new[] { cell }))
            .Poll(s_patience);

        (shown!.Rows.Count, shown.HasMore).ShouldBe((200, true));
        shown.Rows[0].ShouldBe([new string('a', 199) + "…"]);
    }

    [Fact]
    public async Task A_group_that_refuses_the_first_query_is_not_asked_again()
    {
        var asked = 0;
        var watch = Watch(() =>
        {
            asked++;
            throw new QueryFailedException("no handler");
        });

        (await watch.Poll(s_patience), await watch.Poll(s_patience), asked).ShouldBe((null, null, 1));
    }

    [Fact]
    public async Task A_named_group_shows_its_error() =>
        (await Watch(() => throw new QueryFailedException("no handler"), one.Client.Settings.GroupId)
            .Poll(s_patience))!
            .Trouble.ShouldBe("no handler");

    [Fact]
    public async Task A_row_of_the_wrong_length_is_reported() =>
        (await Watch(() => AsyncEnumerable.Repeat<string[]>(["a", "b"], 1)).Poll(s_patience))!
            .Trouble.ShouldStartWith("A row has 2 cells for 1 columns.");

    [Fact]
    public async Task A_table_that_ignores_its_token_does_not_hold_up_the_page()
    {
        var time = new FakeTimeProvider();
        var look = Watch(Never, one.Client.Settings.GroupId, time).Poll(TimeSpan.FromSeconds(1));

        time.Advance(TimeSpan.FromSeconds(1));

        (await look)!.Trouble.ShouldBe("The group did not answer in time.");

        static async IAsyncEnumerable<string[]> Never()
        {
            yield return await new TaskCompletionSource<string[]>().Task;
        }
    }

    TableWatch Watch(Func<IAsyncEnumerable<string[]>> rows, GroupId? group = null, TimeProvider? time = null) => new(
        new RaftDashboardTable("Things", ["Name"], (_, _) => rows()) { Group = group }, one.Client,
        time ?? TimeProvider.System);
}
