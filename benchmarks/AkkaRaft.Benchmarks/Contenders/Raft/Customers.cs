namespace AkkaRaft.Benchmarks.Contenders.Raft;

internal enum Indexing
{
    None,

    /// <summary>A unique index by mail, and one by city, as tables that the handlers maintain.</summary>
    Handmade,

    /// <summary>The same two as declared indexes.</summary>
    Declared,

    /// <summary>Only the declared unique index.</summary>
    Unique,

    Expiry,
}

internal sealed record AddCustomers(int First, int Count, DateTimeOffset? Until = null);

/// <summary>Changes both index keys.</summary>
internal sealed record MoveCustomer(int Id, int Number);

/// <summary>Changes no index key. Without a receiver it writes one row, and changes no balance.</summary>
internal sealed record Pay(int From, int? To = null);

internal sealed record SumBalances : IRaftQuery<long>;

internal sealed record CountCustomers : IRaftQuery<int>;

internal sealed record CountIndexed : IRaftQuery<int>;

internal sealed record Customer(int Id, DateTimeOffset? Until)
{
    public string Mail { get; set; } = "";

    public int City { get; set; }

    public long Balance { get; set; }

    public int Payments { get; set; }
}

/// <summary>A tracked table with each kind of <see cref="Indexing"/>. Each customer begins with 100.</summary>
internal sealed class Customers : TransactionalStateMachine
{
    public const string Name = "customers-";

    readonly (Table<string, int> ByMail, Table<(int City, int Id), bool> ByCity)? _handmade;

    public Customers(Indexing indexing)
    {
        var customers = Table("customers", (Customer customer) => customer.Id);
        var byMail = indexing is Indexing.Declared or Indexing.Unique
            ? customers.UniqueIndex("mail", customer => customer.Mail)
            : null;
        if (indexing == Indexing.Declared) customers.Index("city", customer => customer.City);
        if (indexing == Indexing.Expiry) customers.ExpireAt(customer => customer.Until);
        if (indexing == Indexing.Handmade)
            _handmade = (Table<string, int>("customers-by-mail"), Table<(int, int), bool>("customers-by-city"));

        // The harness begins with this command.
        Command((PutValue _) => { });
        Command((AddCustomers add) =>
        {
            for (var id = add.First; id < add.First + add.Count; id++)
                customers.Add(Settle(new Customer(id, add.Until) { Balance = 100 }, id));
        });
        Command((MoveCustomer move) =>
        {
            var customer = customers[move.Id];
            _handmade?.ByMail.Remove(customer.Mail);
            _handmade?.ByCity.Remove((customer.City, customer.Id));
            Settle(customer, move.Number);
        });
        Command((Pay pay) =>
        {
            customers[pay.From].Payments++;
            if (pay.To is not { } to) return;
            customers[pay.From].Balance--;
            customers[to].Balance++;
        });
        // With the rows that are due, because a benchmark waits for their removal.
        Query((CountCustomers _) => (int)customers.Stored.Rows.Count);
        LongQuery((CountIndexed _) => byMail!.Keys.Count());
        LongQuery((SumBalances _) => customers.Values.Sum(customer => customer.Balance));
    }

    // Multiplying by an odd number keeps the mails unique, and scatters them.
    Customer Settle(Customer customer, int number)
    {
        (customer.Mail, customer.City) = ($"{unchecked((uint)number * 2654435761):x8}@example.org", number % 997);
        _handmade?.ByMail.Add(customer.Mail, customer.Id);
        _handmade?.ByCity[(customer.City, customer.Id)] = true;
        return customer;
    }
}
