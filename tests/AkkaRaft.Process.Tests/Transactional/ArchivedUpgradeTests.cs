using System.Net;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>A transactional machine with tables, timers, an outbox, a feed and idempotency keys.</summary>
[Slow]
public sealed class ArchivedUpgradeTests(ITestOutputHelper output) : ClusterTest(output)
{
    // The acknowledged booking of each seat, from seat 1 on.
    readonly List<string> _bookings = [];

    [FactWith(Needs.Shell | Needs.History)]
    public Task An_upgrade_and_a_rollback_lose_nothing_and_their_archive_restores() => WithFolder(async folder =>
    {
        var backup = Path.Combine(folder, "folded.backup");
        await using (var shop = new TicketShop(folder, "tickets", size: 3))
        {
            await UpgradeTwice(shop);
            await shop.Fold(backup);
        }

        await using var restored = new TicketShop(folder, "restored", size: 1);
        var run = await ToolProgram.Run(
            "restore", backup, "1", restored.Peers, "--cluster", "restored", "--data", restored.DataOf(1));
        run.ExitCode.ShouldBe(0, $"{run}");
        await restored.Deploy(1, TicketShop.ThisBuild);
        await HasAllSales(restored);
    });

    async Task UpgradeTwice(TicketShop shop)
    {
        var released = await ReleasedPrograms.Of("Tickets");
        await Task.WhenAll(shop.Nodes.Select(node => shop.Deploy(node, released)));
        await shop.Send(HttpMethod.Put, "shows/hamlet?seats=2000");
        await Sell(shop);
        var first = await WhenArchived();

        await Roll(LastRelease.Format, TicketShop.ThisBuild, $"--Raft:MaxFormat={LastRelease.Format}");
        await Roll(LastRelease.Format, released);
        await Roll(Release.NewestFormat, TicketShop.ThisBuild);

        (await WhenArchived()).First.ShouldBe(first.First, "the fold begins with the released build's backup");

        async Task Roll(int format, string program, params string[] arguments)
        {
            foreach (var node in shop.Nodes)
            {
                var deployed = shop.Deploy(node, program, arguments);
                // A limited rate, since the node that starts needs the cores.
                using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
                while (!deployed.IsCompleted && await pace.WaitForNextTickAsync()) await Sell(shop);
                await deployed;
                // So each build leads followers of the other, and continues the other's archive.
                await Patiently.Do("a transfer", () => shop.Client.TransferLeadership(NodeId.Parse($"{node}")));
                await Sell(shop);
                await Patiently.ReplicasAreEqual(shop.Client, Patience);
            }

            await Eventually.Holds($"format {format}", () => shop.StatusOf(3),
                status => status.Upgrade?.Format == format);
            await Sell(shop);
            await HasAllSales(shop);
        }

        async Task<RaftArchiveRange> WhenArchived()
        {
            var last = (await Task.WhenAll(shop.Nodes.Select(shop.StatusOf))).Max(status => status.CommitIndex);
            // A backup that meets an election is retried after a minute.
            await Eventually.Holds("a backup", () => Directory.GetFiles(shop.Archive, "*.backup").Length > 0,
                2 * Patience);
            // A backup that is ahead of the uploaded log is a range of its own for a moment. A gap never closes.
            var ranges = await Eventually.Holds($"an archive without a gap up to {last}",
                async () => (await RaftArchive.Open(BackupStore.Open(shop.Archive))).Ranges,
                all => WholeOf(all) is not null);
            return WholeOf(ranges)!;

            RaftArchiveRange? WholeOf(IReadOnlyList<RaftArchiveRange> all) =>
                all.FirstOrDefault(range => range.Last >= last && all.All(other => other.First >= range.First));
        }
    }

    async Task Sell(TicketShop shop)
    {
        _bookings.Add(await Book(shop, _bookings.Count + 1));
        await shop.Send(HttpMethod.Post, $"bookings/{IdOf(_bookings[^1])}/payment");
    }

    async Task HasAllSales(TicketShop shop)
    {
        await Eventually.Holds($"{_bookings.Count} paid seats", () => shop.Send(HttpMethod.Get, "sales"),
            sales => sales.Body == $$"""{"hamlet":{{_bookings.Count}}}""");
        for (var seat = 1; seat <= _bookings.Count; seat++)
        {
            (await Book(shop, seat)).ShouldBe(_bookings[seat - 1], "a retry gets the result that any build has stored");
            (await shop.Send(HttpMethod.Get, $"bookings?buyer={seat}")).Body.ShouldContain(IdOf(_bookings[seat - 1]));
        }
    }

    static async Task<string> Book(TicketShop shop, int seat)
    {
        var answer = await shop.Send(HttpMethod.Post, $"shows/hamlet/bookings?buyer={seat}&seat={seat}", $"k{seat}");
        answer.Status.ShouldBe(HttpStatusCode.OK, answer.Body);
        return answer.Body;
    }

    static string IdOf(string booking) => (string)JsonNode.Parse(booking)!["id"]!;
}
