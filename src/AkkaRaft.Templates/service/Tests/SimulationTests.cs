using AkkaRaft.TestKit;

namespace Raft.Service1.Tests;

/// <summary>Three nodes under crashes, partitions and disk faults, in virtual time. A failure names its seed.</summary>
public sealed class SimulationTests
{
    [Fact]
    public void No_seat_gets_two_buyers() => Simulate.Seeds(5, cluster => cluster
        .Nodes(3).StateMachine(() => new SeatMachine()).Faults(Faults.All)
        .Clients(3, random => new Reserve($"A{random.Between(1, 50)}", random.Pick("ann", "bob", "cy")))
        .Check(history =>
        {
            var sales = history.Operations.Where(operation => operation.Output is Ticket)
                .Select(operation => (Reserve)operation.Input).Distinct();
            return sales.CountBy(sale => sale.Seat).FirstOrDefault(seat => seat.Value > 1).Key is { } twice
                ? Verdict.Failed($"Seat {twice} was sold twice.")
                : Verdict.Passed;
        }));
}
