namespace AkkaRaft.OrderService;

/// <summary>What a build of the service has besides its table.</summary>
[Flags]
internal enum Changes
{
    None = 0,
    Migration = 1,
    Index = 2,
    Expiry = 4,
}

internal sealed record Deployment(Changes Changes);

internal sealed class Orders : TransactionalStateMachine
{
    public const string TableName = "orders";

    public Orders(Deployment deployment)
    {
        var orders = Table(TableName, (Order order) => order.Id);
        if (deployment.Changes.HasFlag(Changes.Index)) orders.Index("customer", order => order.Customer);
        if (deployment.Changes.HasFlag(Changes.Expiry)) orders.ExpireAt(order => order.Until);
        if (deployment.Changes.HasFlag(Changes.Migration))
        {
            Migration(2, () =>
            {
                foreach (var order in orders.Values) order.Country = order.Country.ToUpperInvariant();
            });
        }

        Command((ImportOrders import) => orders.AddRange(import.Orders));
        Command((AddItem add) => orders[add.Order].Items++);
        Query((PageOfOrders page) => orders.Page(100, page.Continuation));
        LongQuery((CountOpenOrders _) => orders.Values.Count(order => order.Status == OrderStatus.Open));
        LongQuery((SumTotals _) => orders.Values.Sum(order => order.Total));
    }
}
