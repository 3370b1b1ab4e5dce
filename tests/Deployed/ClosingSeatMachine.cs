using AkkaRaft;

namespace Raft.Service1;

public sealed record CancelAll : IRaftCommand<long>;

/// <summary>The template's machine, with a command that an operator will wish had never run.</summary>
public sealed class ClosingSeatMachine : TransactionalStateMachine
{
    public ClosingSeatMachine()
    {
        var tickets = Table<string, Ticket>("tickets");
        Command((Reserve reserve) => tickets[reserve.Seat] = new Ticket(reserve.Buyer, Clock.GetUtcNow()));
        Command((CancelAll _) =>
        {
            long count = tickets.Count;
            tickets.Clear();
            return count;
        });
        Query((BuyerOf query) => tickets.GetValueOrDefault(query.Seat)?.Buyer);
    }
}
