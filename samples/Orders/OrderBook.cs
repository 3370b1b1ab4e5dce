namespace AkkaRaft.Samples.Orders;

/// <summary>An order that the shop has accepted.</summary>
public sealed record Order(Guid Id, string Item, int Quantity, bool IsShipped)
{
    /// <summary>Whether the order has left the shop.</summary>
    public bool IsShipped { get; set; } = IsShipped;
}

/// <summary>Adds to the stock, and returns the new quantity.</summary>
public sealed record Restock(string Item, int Quantity) : IRaftCommand<int>;

/// <summary>The client chooses the id, so that it can retry safely after a timeout.</summary>
public sealed record PlaceOrder(Guid Id, string Item, int Quantity) : IRaftCommand<Order?>;

/// <summary>Marks an order as shipped.</summary>
public sealed record ShipOrder(Guid Id) : IRaftCommand<Order?>;

/// <summary>Asks for an order.</summary>
public sealed record FindOrder(Guid Id) : IRaftQuery<Order?>;

/// <summary>Asks for the next hundred orders that are not shipped, by id: an answer fits into one message.</summary>
public sealed record OpenOrders(Guid After) : IRaftQuery<Order[]>;

/// <summary>The shop's stock and orders.</summary>
public sealed class OrderBook : TransactionalStateMachine
{
    const int Page = 100;

    readonly Table<string, int> _stock;
    readonly TrackedTable<Guid, Order> _orders;

    /// <summary>Declares the tables and the handlers.</summary>
    public OrderBook()
    {
        _stock = Table<string, int>("stock");
        _orders = Table("orders", (Order order) => order.Id);
        Command((Restock restock) => _stock[restock.Item] = _stock.GetValueOrDefault(restock.Item) + restock.Quantity);
        Command<PlaceOrder, Order?>(Place);
        Command<ShipOrder, Order?>(Ship);
        Query((FindOrder find) => _orders.Find(find.Id));
        Query((OpenOrders open) =>
            _orders.After(open.After).Values.Where(order => !order.IsShipped).Take(Page).ToArray());
    }

    // A retry returns the existing order. Null if the stock is insufficient.
    Order? Place(PlaceOrder order)
    {
        if (_orders.TryGetValue(order.Id, out var known)) return known;
        var left = _stock.GetValueOrDefault(order.Item) - order.Quantity;
        if (left < 0) return null;
        _stock[order.Item] = left;
        var placed = new Order(order.Id, order.Item, order.Quantity, IsShipped: false);
        _orders.Add(placed);
        return placed;
    }

    Order? Ship(ShipOrder ship)
    {
        if (_orders.Find(ship.Id) is not { } order) return null;
        order.IsShipped = true;   // the table is tracked, so this is stored
        return order;
    }
}
