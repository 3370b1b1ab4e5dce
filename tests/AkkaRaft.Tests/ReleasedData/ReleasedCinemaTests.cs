using static AkkaRaft.Tests.ReleasedData.ReleasedVenue;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>tests/released/cinema has data of format 6: a transactional machine, and its log archive.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedCinemaTests
{
    const string Name = "cinema";
    const int InSnapshot = 2;
    const int InAll = 4;

    static readonly Props s_machine = Props.Create(() => new Cinema());

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task Snapshot_log_backup_and_archive_open_intact(string store)
    {
        using var cinema = new ReleasedVenue(Name, store);
        if (cinema.IsWriting) await Write(cinema);
        await cinema.Unpack();

        await cinema.Run(Name, s_machine, async client =>
        {
            await Holds(client, InAll);
            await HoldsChanges(client, InAll);
        });
        await Restores(cinema.Backup, InSnapshot);

        var bookings = (await cinema.ArchivedEntries())
            .Where(entry => entry is { Failure: null } && entry.Type == typeof(BookSeat).FullName).ToList();
        await Folds(RaftRestorePoint.Latest, InAll);
        await Folds(RaftRestorePoint.At(bookings[^1].Id.Index.Previous), InAll - 1, poster: InAll);

        async Task Folds(RaftRestorePoint point, int count, int? poster = null)
        {
            var file = cinema.PathOf($"{count}.backup");
            await cinema.Fold(s_machine, point, file);
            await Restores(file, count, poster);
        }

        async Task Restores(string file, int count, int? poster = null)
        {
            await cinema.Restore($"restored-{count}", file);
            await cinema.Run($"restored-{count}", s_machine, client => Holds(client, count, poster));
        }
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task The_data_is_shown_takes_a_write_and_reaches_an_empty_node(string store)
    {
        using var cinema = new ReleasedVenue(Name, store);
        await cinema.Unpack();
        (await cinema.StateOf("seats")).ShouldContain($"{InSnapshot}.5");

        await cinema.Run(Name, s_machine, client => Book(client, InAll + 1));

        await cinema.RunWithNewLeader(s_machine, client => Holds(client, InAll + 1, poster: InAll));
    }

    // Its transaction needs fragments.
    static string Poster(int number) => string.Concat(Enumerable.Repeat($"film {number} ", 12_000));

    static Task<int> Book(RaftClient client, int number) =>
        client.Propose<int>(Booking(number).WithIdempotencyKey($"order {number}"));

    static async Task Holds(RaftClient client, int count, int? poster = null)
    {
        await HoldsSeats(client, count);
        (await client.Query(new ReadPoster())).ShouldBe(Poster(poster ?? count));
        // Without its key, a booking would be refused.
        for (var number = 1; number <= count; number++) (await Book(client, number)).ShouldBe(number);
    }

    static Task Write(ReleasedVenue cinema) => cinema.RunArchived(s_machine, async client =>
    {
        for (var number = 1; number <= InAll; number++)
        {
            await client.Propose<object>(new HangPoster(Poster(number)));
            await Book(client, number);
            await Should.ThrowAsync<RequestRefusedException>(client.Propose<int>(Booking(number)));
            if (number == InSnapshot) await client.Backup(cinema.Backup);
        }

        await client.Verify();
        await cinema.Archived(client);
        await cinema.Pack(Name, ReleasedVenue.Archive);
    });
}
