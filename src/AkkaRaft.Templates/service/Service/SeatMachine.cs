using AkkaRaft;

namespace Raft.Service1;

public sealed record Ticket(string Seat, string Buyer, DateTimeOffset SoldAt);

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
        // A tracked table: what a command changes in a row's object is stored when its handler returns.
        var tickets = Table("tickets", (Ticket ticket) => ticket.Seat);
        Command((Reserve c) =>
        {
            tickets.TryAdd(new Ticket(c.Seat, c.Buyer, Clock.GetUtcNow()));
            var ticket = tickets[c.Seat];
            if (ticket.Buyer != c.Buyer) throw new RequestRefusedException($"Seat {c.Seat} is taken.");
            return ticket;
        });
        Query((BuyerOf q) => tickets.Find(q.Seat)?.Buyer);
    }
}
