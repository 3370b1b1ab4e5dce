using AkkaRaft;

namespace Raft.Service1;

/// <summary>Returns whether the buyer has the seat, so it is safe to retry.</summary>
public sealed record Reserve(string Seat, string Buyer) : IRaftCommand<bool>;

public sealed record BuyerOf(string Seat) : IRaftQuery<string?>;

/// <summary>Every node runs the same commands in the same order. Keep all state in tables.</summary>
public sealed class SeatMachine : TableStateMachine
{
    public SeatMachine()
    {
        var buyers = Table<string, string>("buyers");
        Command((Reserve command) => buyers.TryAdd(command.Seat, command.Buyer)
            || buyers[command.Seat] == command.Buyer);
        Query((BuyerOf query) => buyers.GetValueOrDefault(query.Seat));
    }
}
