namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>Gives some customers an address, which also goes into an index, a feed and the result.</summary>
public sealed record Move(int First, int Count, string Address) : IRaftCommand<string>;

public sealed record Forget(int First, int Count);

public sealed record Customer(int Id, string Address);

public class Customers : TransactionalStateMachine
{
    public Customers()
    {
        var (customers, moves) = (Table("customers", (Customer one) => one.Id), ChangeFeed<string>("moves"));
        customers.Index("address", customer => customer.Address);
        Command((Move move) =>
        {
            foreach (var id in Enumerable.Range(move.First, move.Count)) customers[id] = new(id, move.Address);
            moves.Publish(move.Address);
            return move.Address;
        });
        Command((Forget forget) =>
        {
            foreach (var id in Enumerable.Range(forget.First, forget.Count)) customers.Remove(id);
        });
    }
}

/// <summary>Its name makes the node keep the tables on disk.</summary>
public sealed class CustomersOnDisk : Customers;
