using static AkkaRaft.Benchmarks.Workloads.WholesaleRules;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The handlers of <see cref="Wholesale"/> on dictionaries.</summary>
internal sealed class WholesaleFloor : IDictionaryHandlers
{
    readonly Dictionary<int, Warehouse> _warehouses = [];
    readonly Dictionary<(int W, int D), District> _districts = [];
    readonly Dictionary<(int W, int D, int C), Customer> _customers = [];
    readonly Dictionary<(int W, int D, int Id), History> _payments = [];
    readonly Dictionary<(int W, int D, int O), Order> _orders = [];
    readonly Dictionary<(int W, int D, int O, int Number), OrderLine> _lines = [];
    readonly Dictionary<int, Item> _items = [];
    readonly Dictionary<(int W, int I), Stock> _stock = [];

    // These take the place of the indexes, and of the order of a table's keys.
    readonly Dictionary<(int W, int D, string Last), SortedList<(string First, int Id), int>> _namesakes = [];
    readonly Dictionary<(int W, int D, int C), int> _lastOrders = [];
    readonly Dictionary<(int W, int D), Queue<int>> _newOrders = [];

    public void Load(object command)
    {
        Fill(_warehouses);
        Fill(_districts);
        Fill(_customers);
        Fill(_payments);
        Fill(_orders);
        Fill(_lines);
        Fill(_items);
        Fill(_stock);
        foreach (var (_, c) in Rows<(int, int, int), Customer>())
            At(_namesakes, (c.W, c.D, c.Last)).Add((c.First, c.Id), c.Id);
        foreach (var (_, o) in Rows<(int, int, int), Order>()) _lastOrders[(o.W, o.D, o.CustomerId)] = o.Id;
        foreach (var ((w, d, o), _) in Rows<(int, int, int), bool>()) At(_newOrders, (w, d)).Enqueue(o);

        (TKey, TValue)[] Rows<TKey, TValue>() => (command as Import<TKey, TValue>)?.Rows ?? [];

        void Fill<TKey, TValue>(Dictionary<TKey, TValue> table) where TKey : notnull
        {
            foreach (var (key, value) in Rows<TKey, TValue>()) table[key] = value;
        }
    }

    public object? Handle(object request, DateTimeOffset time) => request switch
    {
        NewOrder c => Place(c, time),
        Payment c => Pay(c, time),
        Delivery c => Enumerable.Range(1, 10).Select(d => Deliver(c.W, d, c.CarrierId, time)).ToArray(),
        OrderStatus q => StatusOf(q.Buyer),
        _ => CountLowStock((StockLevel)request),
    };

    static TValue At<TKey, TValue>(Dictionary<TKey, TValue> table, TKey key) where TKey : notnull where TValue : new()
        => table.TryGetValue(key, out var value) ? value : table[key] = new();

    Confirmation? Place(NewOrder c, DateTimeOffset time)
    {
        // Dictionaries cannot roll back, so an order with an unknown item is refused before it writes.
        if (!_items.ContainsKey(c.Lines[^1].ItemId)) return null;
        var (warehouse, district) = (_warehouses[c.W], _districts[(c.W, c.D)]);
        var id = _lastOrders[(c.W, c.D, c.C)] = district.NextOrderId;
        _districts[(c.W, c.D)] = district with { NextOrderId = id + 1 };
        var order = _orders[(c.W, c.D, id)] = c.ToOrder(id, time);
        _newOrders[(c.W, c.D)].Enqueue(id);

        var confirmed = new ConfirmedLine[c.Lines.Length];
        foreach (var (i, (itemId, supplier, quantity)) in c.Lines.Index())
        {
            var item = _items[itemId];
            var stock = _stock.Update((supplier, itemId), s => s.Supply(quantity, supplier != c.W));
            var amount = quantity * item.Price;
            _lines[(c.W, c.D, id, i + 1)] = new(itemId, supplier, null, quantity, amount, stock.DistrictInfo[c.D - 1]);
            confirmed[i] = Confirm(item, stock, amount);
        }

        return Confirm(order, warehouse, district, _customers[(c.W, c.D, c.C)], confirmed);
    }

    Receipt Pay(Payment c, DateTimeOffset time)
    {
        var warehouse = _warehouses.Update(c.W, w => w with { Ytd = w.Ytd + c.Amount });
        var district = _districts.Update((c.W, c.D), d => d with { Ytd = d.Ytd + c.Amount });
        var key = KeyOf(c.Payer);
        var customer = _customers.Update(key, old => old.Pay(c));
        _payments[(key.W, key.D, _payments.Count + 1)] =
            new(key.C, c.W, c.D, time, c.Amount, $"{warehouse.Name}    {district.Name}");
        return ReceiptOf(warehouse, district, customer, time);
    }

    int? Deliver(int w, int d, int carrier, DateTimeOffset time)
    {
        if (!_newOrders[(w, d)].TryDequeue(out var id)) return null;
        var order = _orders.Update((w, d, id), o => o with { CarrierId = carrier });
        var total = 0m;
        for (var number = 1; number <= order.LineCount; number++)
            total += _lines.Update((w, d, id, number), line => line with { DeliveryDate = time }).Amount;
        _customers.Update((w, d, order.CustomerId), old => old.Receive(total));
        return id;
    }

    LastOrder StatusOf(Who buyer)
    {
        var key = KeyOf(buyer);
        var order = _orders[(key.W, key.D, _lastOrders[key])];
        return Describe(_customers[key], order, LinesOf(order));
    }

    int CountLowStock(StockLevel q) => Enumerable.Range(_districts[(q.W, q.D)].NextOrderId - 20, 20)
        .SelectMany(id => LinesOf(_orders[(q.W, q.D, id)])).Select(line => line.ItemId)
        .Distinct().Count(item => _stock[(q.W, item)].Quantity < q.Threshold);

    IEnumerable<OrderLine> LinesOf(Order order) =>
        Enumerable.Range(1, order.LineCount).Select(number => _lines[(order.W, order.D, order.Id, number)]);

    (int W, int D, int C) KeyOf(Who who)
    {
        if (who.Id is { } id) return (who.W, who.D, id);
        var namesakes = _namesakes[(who.W, who.D, who.Last!)];
        return (who.W, who.D, namesakes.GetValueAtIndex((namesakes.Count - 1) / 2));
    }
}
