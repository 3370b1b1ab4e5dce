namespace AkkaRaft.OrderService;

/// <summary>A handwritten batch command, as a team would write it to load a table.</summary>
internal sealed record ImportOrders(Order[] Orders);

internal sealed record AddItem(long Order);

internal sealed record CountOpenOrders : IRaftQuery<int>;

internal sealed record SumTotals : IRaftQuery<decimal>;

internal sealed record PageOfOrders(string? Continuation) : IRaftQuery<TablePage<long, Order>>;

internal enum OrderStatus
{
    Open,
    Paid,
    Shipped,
    Returned,
}

internal sealed record Order(long Id, int Customer, string Mail, OrderStatus Status, decimal Total,
    DateTimeOffset Placed, DateTimeOffset? Until)
{
    public int Items { get; set; }

    public string Country { get; set; } = "";
}
