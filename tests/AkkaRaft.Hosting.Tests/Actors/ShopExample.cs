using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using AkkaRaft.Persistence;

namespace AkkaRaft.Hosting.Tests.Actors;

public sealed record Buy(string Order, string Product);

public sealed record Purchase(string Order, string Product);

public sealed record Purchased(string Order, bool IsSold);

public sealed record ProductSold(string Product, string Order);

public sealed record SoldOut;

public sealed record CountSale(string Product);

public sealed record SalesOf(string Product) : IRaftQuery<int>;

public sealed record StateOf(string Order) : IRaftQuery<string>;

/// <summary>The code of docs/projections.md, docs/watches.md and of an actor's reply in docs/outbox.md.</summary>
internal static class ShopExample
{
    public static AkkaConfigurationBuilder Declare(AkkaConfigurationBuilder akka) => akka
        .WithRaftPersistence(journal: events => events.AddWriteEventAdapter<SoldTagger>("sold", [typeof(ProductSold)]))
        .WithActors((system, registry) => registry.Register<Products>(system.ActorOf<Products>()))
        .WithRaft<Sales>()
        .WithRaftOutbox<Purchase, Products>(reply: (sent, answer) => new Purchased(sent.Order, answer is ProductSold));

    public static AkkaConfigurationBuilder ProjectTag(AkkaConfigurationBuilder akka)
    {
        akka.WithRaftProjection<Sales>("sales", tag: "sold",
            envelope => envelope.Event is ProductSold sold ? new CountSale(sold.Product) : null);
        return akka;
    }

    public static AkkaConfigurationBuilder ProjectQuery(AkkaConfigurationBuilder akka)
    {
        akka.WithRaftProjection<Sales>("sales",
            (system, offset) => system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier).AllEvents(offset),
            envelope => envelope.Event is ProductSold sold ? new CountSale(sold.Product) : null);
        return akka;
    }

    public static async Task Follow(IRaft<Sales> sales, Action<int> show, CancellationToken stop)
    {
        await foreach (var count in sales.Watch(new SalesOf("tea"), stop))
            show(count);
    }

    public static void Map(WebApplication app)
    {
        app.MapGet("/sales/{product}/live", (string product, IRaft<Sales> sales, CancellationToken stop) =>
            TypedResults.ServerSentEvents(sales.Watch(new SalesOf(product), stop)));
    }
}

public sealed class Sales : TransactionalStateMachine
{
    public Sales()
    {
        var counts = Table<string, int>("counts");
        Command((CountSale c) => { counts[c.Product] = counts.GetValueOrDefault(c.Product) + 1; });
        Query((SalesOf q) => counts.GetValueOrDefault(q.Product));

        var (orders, purchases) = (Table<string, string>("orders"), Outbox<Purchase>());
        Command((Buy c) =>
        {
            orders.Add(c.Order, "open");
            purchases.Send(new Purchase(c.Order, c.Product), key: c.Product);
        });
        Command((Purchased c) => { orders[c.Order] = c.IsSold ? "sold" : "canceled"; });
        Query((StateOf q) => orders[q.Order]);
    }
}

/// <summary>Has two of each product.</summary>
public sealed class Products : ReceivePersistentActor
{
    readonly List<ProductSold> _sold = [];

    public Products()
    {
        Recover<ProductSold>(_sold.Add);
        Command<Purchase>(purchase =>
        {
            var sale = new ProductSold(purchase.Product, purchase.Order);
            if (_sold.Contains(sale)) Sender.Tell(sale);
            else if (_sold.Count(other => other.Product == sale.Product) == 2) Sender.Tell(new SoldOut());
            else Persist(sale, Sell);
        });
    }

    public override string PersistenceId => "products";

    void Sell(ProductSold sale)
    {
        _sold.Add(sale);
        Sender.Tell(sale);
    }
}

public sealed class SoldTagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, ["sold"]);
}
