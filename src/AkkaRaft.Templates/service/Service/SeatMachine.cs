using AkkaRaft;

namespace Raft.Service1;

public sealed record Ticket(string Buyer, DateTimeOffset SoldAt);

public sealed record Reserve(string Seat, string Buyer) : IRaftCommand<Ticket>;

public sealed record BuyerOf(string Seat) : IRaftQuery<string?>;

/// <summary>
/// Each command is a transaction: the leader runs its handler, and replicates what it wrote. Keep all state in tables.
/// A handler may run more than once, so call other systems through an outbox.
/// </summary>
public sealed class SeatMachine : TransactionalStateMachine
{
    public SeatMachine()
    {
        var tickets = Table<string, Ticket>("tickets");
        Command((Reserve c) =>
        {
            var ticket = tickets.GetValueOrDefault(c.Seat) ?? new Ticket(c.Buyer, Clock.GetUtcNow());
            if (ticket.Buyer != c.Buyer) throw new RequestRefusedException($"Seat {c.Seat} is taken.");
            return tickets[c.Seat] = ticket;
        });
        Query((BuyerOf q) => tickets.GetValueOrDefault(q.Seat)?.Buyer);
    }
}
