using System.Text.RegularExpressions;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>tests/released/museum has data of format 7: indexes, expiry, and a migration in progress.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedMuseumTests
{
    const string Name = "museum", Interrupted = "interrupted";
    const string ReleasedCurator = "Ann", TodaysCurator = "Bob";
    const int Exhibits = 10;

    [Theory, InlineData("museum", "memory"), InlineData("museum", "disk"), Slow]
    [InlineData("museum-0.6", "memory"), InlineData("museum-0.6", "disk")]
    public async Task Indexes_expiry_and_each_stage_of_a_migration_open_intact(string folder, string store)
    {
        using var museum = new ReleasedVenue(Name, store, folder);
        if (museum.IsWriting) await Write(museum);
        await museum.Unpack();

        // This folder is migrated, and the archive has all pieces and their agreement. So today's step must not run.
        await museum.Run(Name, Machine(TodaysCurator), async client =>
        {
            await Holds(client, ReleasedCurator);
            await ExpiresOnePass(client);
        });
        await museum.Fold(Machine(TodaysCurator), RaftRestorePoint.Latest, museum.PathOf("latest.backup"));
        await museum.Restore("folded", museum.PathOf("latest.backup"));
        await museum.Run("folded", Machine(TodaysCurator), client => Holds(client, ReleasedCurator));

        // The backup and the other folder have half of the pieces. Version 1 ignores those, and version 2 starts over.
        if (folder != Name) await AcceptPendingStep(museum);
        await museum.Run(Interrupted, Machine(TodaysCurator), client => Holds(client, TodaysCurator));
        await museum.Restore("restored", museum.Backup);
        await museum.Run("restored", Machine(null), async client =>
        {
            await Holds(client, curator: null);
            (await client.Query(new TakeInventory())).Holders.ShouldBe(["patron"]);
            (await client.Inspector.Rows("passes").CountAsync()).ShouldBe(2, "the pass that is due is still stored");
            await client.ResumeTimers(RaftSelection.Held);
            await ExpiresOnePass(client);
        });
        await museum.Run("restored", Machine(TodaysCurator), client => Holds(client, TodaysCurator));
    }

    [Theory, InlineData("museum", "memory"), InlineData("museum", "disk"), Slow]
    [InlineData("museum-0.6", "memory"), InlineData("museum-0.6", "disk")]
    public async Task The_data_is_shown_takes_a_write_and_reaches_an_empty_node(string folder, string store)
    {
        using var museum = new ReleasedVenue(Name, store, folder);
        await museum.Unpack();
        (await museum.StateOf("exhibits")).ShouldContain("code 7");

        await museum.Run(Name, Machine(TodaysCurator),
            client => client.Propose(new IssuePass("guide", TimeSpan.FromDays(1))));

        await museum.RunWithNewLeader(Machine(TodaysCurator), async client =>
        {
            await Holds(client, ReleasedCurator);
            (await client.Query(new TakeInventory())).Holders.ShouldContain("guide");
        });
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task The_backup_has_some_pieces_of_the_migration_but_not_all(string store)
    {
        using var museum = new ReleasedVenue(Name, store);
        await museum.Unpack();
        var pieces = await Pieces(museum);

        var backup = RaftBackup.Verify(museum.Backup);

        backup.LastEntry.Index.ShouldBeInRange(pieces[1], pieces[^2]);
    }

    [Fact]
    public async Task A_search_of_the_log_says_that_it_has_left_out_the_migration()
    {
        using var museum = new ReleasedVenue(Name, "memory");
        await museum.Unpack();

        var search = await Backups.ToolRun.In(museum.PathOf(""), "log --archive archive --table exhibits --key 7");

        search.ShouldExitWith(0).ShouldHaveSingleItem().ShouldContain(nameof(Acquire));
        search.Errors.ShouldContain("The writes of a migration were not searched");
    }

    // From release 0.6 on, the data shows that the build with the step has served before that step.
    static Task AcceptPendingStep(ReleasedVenue museum) =>
        museum.Run(Interrupted, Machine("Somebody else"), async client =>
        {
            var refused = await Should.ThrowAsync<RaftException>(Acquire(client, 99, 1m));
            refused.Message.ShouldContain("has served with Version(2), but the group is still in version 1");

            // The status may not show the verdict behind that refusal at this very moment.
            var setting = await Eventually.Holds("the status names the override", async () => Regex.Match(
                    $"{(await client.GetStatus(new NodeId("1"))).Machine.Standby}", "accept-schema = (s[0-9a-f]+)"),
                found => found.Success, ReleasedVenue.Patience);
            museum.AcceptedSchema = setting.Groups[1].Value;
        });

    static Props Machine(string? curator) => Props.Create(() => new Museum(curator));

    static Task<int> Acquire(RaftClient client, int id, decimal price) =>
        client.Propose(new Acquire(id, $"code {id}", price).WithIdempotencyKey($"invoice {id}"));

    static async Task Holds(RaftClient client, string? curator)
    {
        await Eventually.Holds("the machine's version", async () =>
            (await client.Query(new TakeInventory())).Version == (curator is null ? 1 : 2), ReleasedVenue.Patience);
        // Without its key, the repeat would fail. The key was stored for a price of 10.00.
        (await Acquire(client, 3, 10m)).ShouldBe(3);
        var refused = await Should.ThrowAsync<RequestRefusedException>(client.Propose(new Acquire(99, "code 7", 1)));
        refused.Detail.ShouldBe(new DuplicateKey("exhibits", "code"));

        var inventory = await client.Query(new TakeInventory());
        inventory.Labels.ShouldBe(
            Enumerable.Range(1, Exhibits).Select(id => curator is null ? "" : Museum.Label(curator, id)));
        (inventory.WithCode7, inventory.Spent).ShouldBe((7, 100m));
        inventory.InRoom1.ShouldBe([1, 5, 9]);
        inventory.Tagged0.ShouldBe([5, 10]);
    }

    static Task ExpiresOnePass(RaftClient client) => Eventually.Holds("only the pass that is still valid",
        async () => (await client.Query(new TakeInventory())).Holders is ["patron"]
            && await client.Inspector.Rows("passes").CountAsync() == 1, ReleasedVenue.Patience);

    static async Task<List<LogIndex>> Pieces(ReleasedVenue museum) =>
    [
        .. (await museum.ArchivedEntries()).Where(entry => entry.Type == MigrationPieces.Name)
            .Select(entry => entry.Id.Index),
    ];

    static async Task Write(ReleasedVenue museum)
    {
        await museum.RunArchived(Machine(null), async client =>
        {
            for (var id = 1; id <= Exhibits; id++) await Acquire(client, id, 10.00m);
            await client.Propose(new IssuePass("patron", TimeSpan.FromDays(365 * 500)));
            await client.Propose(new IssuePass("visitor", TimeSpan.FromSeconds(30)));
            await museum.Archived(client);
        });
        await museum.RunArchived(Machine(ReleasedCurator), async client =>
        {
            await Holds(client, ReleasedCurator);
            await client.Verify();
            await museum.Archived(client);
            var pieces = await Pieces(museum);
            File.Delete(museum.Backup);
            await museum.Fold(Machine(null), RaftRestorePoint.At(pieces[pieces.Count / 2]), museum.Backup);
            await museum.Restore(Interrupted, museum.Backup);
            await museum.Pack(Name, Interrupted, ReleasedVenue.Archive);
            (await client.Query(new TakeInventory())).Holders.ShouldContain("visitor");
        });
    }
}
