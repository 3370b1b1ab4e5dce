namespace AkkaRaft.Samples.Orders;

/// <summary>An order that the shop has accepted.</summary>
public sealed record Order(Guid Id, string Item, int Quantity, bool IsShipped);

/// <summary>Adds to the stock, and returns the new quantity.</summary>
public sealed record Restock(string Item, int Quantity);

/// <summary>The client chooses the id, so that it can retry safely after a timeout.</summary>
public sealed record PlaceOrder(Guid Id, string Item, int Quantity);

/// <summary>Marks an order as shipped.</summary>
public sealed record ShipOrder(Guid Id);

/// <summary>Asks for an order.</summary>
public sealed record FindOrder(Guid Id);

/// <summary>Asks for the next hundred orders that are not shipped, by id: an answer fits into one message.</summary>
public sealed record OpenOrders(Guid After);

/// <summary>
/// The shop's stock and orders. All replicas are equal because they apply the same commands in the same order. So no
/// handler may read a clock or use randomness; the endpoints do that.
/// </summary>
public sealed class OrderBook : RaftStateMachine
{
    const int Page = 100;

    SortedDictionary<string, int> _stock = new(StringComparer.Ordinal);
    SortedDictionary<Guid, Order> _orders = [];

    /// <summary>Opens an empty book.</summary>
    public OrderBook()
    {
        Command<Restock, int>(restock => _stock[restock.Item] = InStock(restock.Item) + restock.Quantity);
        Command<PlaceOrder, Order?>(Place);
        Command<ShipOrder, Order?>(Ship);
        Query<FindOrder, Order?>(find => _orders.GetValueOrDefault(find.Id));
        Query<OpenOrders, Order[]>(open =>
            [.. _orders.Values.Where(order => !order.IsShipped && order.Id > open.After).Take(Page)]);
        Snapshot(() => new Books([.. _stock], [.. _orders.Values]), books =>
        {
            _stock = new(books.Stock.ToDictionary(), StringComparer.Ordinal);
            _orders = new(books.Orders.ToDictionary(order => order.Id));
        });
    }

    // A retry returns the existing order. Null if the stock is insufficient.
    Order? Place(PlaceOrder order)
    {
        if (_orders.TryGetValue(order.Id, out var known)) return known;
        var left = InStock(order.Item) - order.Quantity;
        if (left < 0) return null;
        _stock[order.Item] = left;
        return _orders[order.Id] = new Order(order.Id, order.Item, order.Quantity, IsShipped: false);
    }

    Order? Ship(ShipOrder ship) =>
        _orders.TryGetValue(ship.Id, out var order) ? _orders[ship.Id] = order with { IsShipped = true } : null;

    int InStock(string item) => _stock.GetValueOrDefault(item);

    /// <summary>The content of a snapshot.</summary>
    public sealed record Books(KeyValuePair<string, int>[] Stock, Order[] Orders);
}
