using static AkkaRaft.Tests.ReleasedData.ReleasedVenue;

namespace AkkaRaft.Tests.ReleasedData;

/// <summary>tests/released/theatre has data of format 5, with tables in memory and on disk.</summary>
[Trait("Category", "Integration")]
public sealed class ReleasedTheatreTests
{
    const string Name = "theatre";
    const int InSnapshot = 2;
    const int InAll = 4;

    static readonly Props s_machine = Props.Create(() => new Theatre());

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task Snapshot_log_and_backup_open_intact(string store)
    {
        using var theatre = new ReleasedVenue(Name, store);
        if (theatre.IsWriting) await Write(theatre);
        await theatre.Unpack();

        await theatre.Run(Name, s_machine, async client =>
        {
            await HoldsSeats(client, InAll);
            await HoldsChanges(client, InAll);
        });

        await theatre.Restore("restored", theatre.Backup);
        await theatre.Run("restored", s_machine, client => HoldsSeats(client, InSnapshot));
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task The_data_is_shown_takes_a_write_and_reaches_an_empty_node(string store)
    {
        using var theatre = new ReleasedVenue(Name, store);
        await theatre.Unpack();
        (await theatre.StateOf("seats")).ShouldContain($"{InSnapshot}.5");

        await theatre.Run(Name, s_machine, client => client.Propose<object>(Booking(InAll + 1)));

        await theatre.RunWithNewLeader(s_machine, client => HoldsSeats(client, InAll + 1));
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task The_data_switches_to_a_transactional_machine(string store)
    {
        using var theatre = new ReleasedVenue(Name, store);
        await theatre.Unpack();

        await theatre.Run(Name, Props.Create(() => new TransactionalTheatre(2)), async client =>
        {
            await Eventually.Holds("version 2",
                async () => (await client.GetStatus(new NodeId("1"))).Upgrade?.MachineVersion == 2, Patience);
            await client.Propose<object>(Booking(InAll + 1));
        });

        await theatre.Run(Name, Props.Create(() => new TransactionalTheatre(1)), async client =>
        {
            await client.Propose<object>(Booking(InAll + 2));
            await HoldsSeats(client, InAll + 2);
        });
    }

    /// <summary>A booking that fails follows each one, so that the log holds records of failures.</summary>
    static Task Write(ReleasedVenue theatre) => theatre.Run(Name, s_machine, async client =>
    {
        for (var number = 1; number <= InAll; number++)
        {
            await client.Propose<object>(Booking(number));
            await Should.ThrowAsync<CommandFailedException>(client.Propose<object>(new BookSeat("B", 9, -1)));
            if (number == InSnapshot) await client.Backup(theatre.Backup);
        }

        await theatre.Pack(Name);
    });
}
