using AkkaRaft;
using AkkaRaft.TestKit;

namespace Raft.Service1.Tests;

/// <summary>The state machine alone, with real serialization.</summary>
public sealed class SeatMachineTests
{
    [Fact]
    public void A_seat_is_sold_once()
    {
        using var seats = new MachineTester<SeatMachine>();

        Assert.Equal(new Ticket("A1", "ann", seats.Time), seats.Apply(new Reserve("A1", "ann")));
        Assert.Throws<RequestRefusedException>(() => seats.Apply(new Reserve("A1", "bob")));
        Assert.Equal("ann", seats.Query(new BuyerOf("A1")));
    }

    /// <summary>Fails if this build could not read what the last one stored, as after a rename of a property.</summary>
    [Fact]
    public void The_build_fits_the_stored_data()
    {
        using var seats = new MachineTester<SeatMachine>();

        seats.VerifySchema((string)AppContext.GetData("SchemaFile")!);
    }
}
