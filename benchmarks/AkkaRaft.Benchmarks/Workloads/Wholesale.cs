using PutValue = AkkaRaft.Benchmarks.Contenders.Raft.PutValue;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The tables and the five transactions of TPC-C.</summary>
internal sealed partial class Wholesale : TransactionalStateMachine
{
    public const string Name = "wholesale";

    readonly Table<int, Warehouse> _warehouses;
    readonly Table<(int W, int D), District> _districts;
    readonly Table<(int W, int D, int C), Customer> _customers;
    readonly TableIndex<(int W, int D, string Last, string First), Customer> _customersByName;
    readonly Table<(int W, int D, int Id), History> _history;   // under the customer's district
    readonly Table<(int W, int D, int O), Order> _orders;
    readonly TableIndex<(int W, int D, int C), Order> _ordersByCustomer;
    readonly Table<(int W, int D, int O), bool> _newOrders;
    readonly Table<(int W, int D, int O, int Number), OrderLine> _lines;
    readonly Table<int, Item> _items;
    readonly Table<(int W, int I), Stock> _stock;

    public Wholesale()
    {
        _warehouses = Table<int, Warehouse>("warehouse");
        _districts = Table<(int, int), District>("district");
        _customers = Table<(int, int, int), Customer>("customer");
        _customersByName = _customers.Index("name", c => (c.W, c.D, c.Last, c.First));
        _history = Table<(int, int, int), History>("history");
        _orders = Table<(int, int, int), Order>("order");
        _ordersByCustomer = _orders.Index("customer", o => (o.W, o.D, o.CustomerId));
        _newOrders = Table<(int, int, int), bool>("new-order");
        _lines = Table<(int, int, int, int), OrderLine>("order-line");
        _items = Table<int, Item>("item");
        _stock = Table<(int, int), Stock>("stock");

        Command((NewOrder c) => Place(c));
        Command((Payment c) => Pay(c));
        Command((Delivery c) => Enumerable.Range(1, 10).Select(d => Deliver(c.W, d, c.CarrierId)).ToArray());
        Query((OrderStatus q) => StatusOf(q.Buyer));
        Query((StockLevel q) => CountLowStock(q));

        // The harness begins with this command.
        Command((PutValue _) => { });
        Query((Audit q) => AuditOf(q.W, q.D));

        Imports(_warehouses);
        Imports(_districts);
        Imports(_customers);
        Imports(_history);
        Imports(_orders);
        Imports(_newOrders);
        Imports(_lines);
        Imports(_items);
        Imports(_stock);
    }

    void Imports<TKey, TValue>(Table<TKey, TValue> table) where TKey : notnull => Command((Import<TKey, TValue> c) =>
    {
        foreach (var (key, value) in c.Rows) table[key] = value;
    });

    Confirmation Place(NewOrder c)
    {
        var (warehouse, district, customer) = (_warehouses[c.W], _districts[(c.W, c.D)], _customers[(c.W, c.D, c.C)]);
        var id = district.NextOrderId;
        _districts[(c.W, c.D)] = district with { NextOrderId = id + 1 };
        _orders[(c.W, c.D, id)] =
            new(c.W, c.D, id, c.C, Entry.Time, null, c.Lines.Length, c.Lines.All(line => line.SupplyW == c.W));
        _newOrders[(c.W, c.D, id)] = true;

        var confirmed = new ConfirmedLine[c.Lines.Length];
        foreach (var (i, (itemId, supplier, quantity)) in c.Lines.Index())
        {
            if (!_items.TryGetValue(itemId, out var item)) throw new RequestRefusedException("There is no such item.");
            var stock = _stock.Update((supplier, itemId), s => s with
            {
                Quantity = s.Quantity - quantity + (s.Quantity >= quantity + 10 ? 0 : 91),
                Ytd = s.Ytd + quantity,
                OrderCount = s.OrderCount + 1,
                RemoteCount = s.RemoteCount + (supplier == c.W ? 0 : 1),
            });
            var amount = quantity * item.Price;
            _lines[(c.W, c.D, id, i + 1)] = new(itemId, supplier, null, quantity, amount, stock.DistrictInfo[c.D - 1]);
            confirmed[i] = new(item.Name, stock.Quantity,
                IsBrand(item.Data) && IsBrand(stock.Data), item.Price, amount);
        }

        var total = confirmed.Sum(line => line.Amount) * (1 - customer.Discount) * (1 + warehouse.Tax + district.Tax);
        return new(id, Entry.Time, customer.Last, customer.Credit, customer.Discount, warehouse.Tax, district.Tax,
            Math.Round(total, 2), confirmed);
    }

    Receipt Pay(Payment c)
    {
        var warehouse = _warehouses.Update(c.W, w => w with { Ytd = w.Ytd + c.Amount });
        var district = _districts.Update((c.W, c.D), d => d with { Ytd = d.Ytd + c.Amount });
        var key = KeyOf(c.Payer);
        var customer = _customers.Update(key, old => old with
        {
            Balance = old.Balance - c.Amount,
            YtdPayment = old.YtdPayment + c.Amount,
            PaymentCount = old.PaymentCount + 1,
            Data = old.Credit == "BC"
                ? Left($"{key.C} {key.D} {key.W} {c.D} {c.W} {c.Amount} {old.Data}", 500)
                : old.Data,
        });
        _history[(key.W, key.D, _history.Count + 1)] =
            new(key.C, c.W, c.D, Entry.Time, c.Amount, $"{warehouse.Name}    {district.Name}");
        return new(warehouse.Address, district.Address, key.C,
            customer with { Data = customer.Credit == "BC" ? Left(customer.Data, 200) : "" }, Entry.Time);
    }

    int? Deliver(int w, int d, int carrier)
    {
        if (_newOrders.Prefix((w, d)).Keys.FirstOrDefault() is not { O: > 0 } oldest) return null;
        _newOrders.Remove(oldest);
        var order = _orders.Update(oldest, o => o with { CarrierId = carrier });
        var total = 0m;
        foreach (var (key, line) in _lines.Prefix(oldest))
        {
            _lines[key] = line with { DeliveryDate = Entry.Time };
            total += line.Amount;
        }

        _customers.Update((w, d, order.CustomerId),
            old => old with { Balance = old.Balance + total, DeliveryCount = old.DeliveryCount + 1 });
        return oldest.O;
    }

    LastOrder StatusOf(Who buyer)
    {
        var key = KeyOf(buyer);
        var customer = _customers[key];
        var order = _ordersByCustomer[key].Last().Value;
        return new(key.C, customer.First, customer.Middle, customer.Last, customer.Balance, order.Id, order.EntryDate,
            order.CarrierId, [.. _lines.Prefix((key.W, key.D, order.Id)).Values.Select(line =>
                new LineStatus(line.ItemId, line.SupplyWarehouseId, line.Quantity, line.Amount, line.DeliveryDate))]);
    }

    int CountLowStock(StockLevel q)
    {
        var next = _districts[(q.W, q.D)].NextOrderId;
        return _lines.Range((q.W, q.D, next - 20), (q.W, q.D, next)).Values.Select(line => line.ItemId)
            .Distinct().Count(item => _stock[(q.W, item)].Quantity < q.Threshold);
    }

    // Of the customers with that last name, ordered by first name, the one in the middle.
    (int W, int D, int C) KeyOf(Who who)
    {
        if (who.Id is { } id) return (who.W, who.D, id);
        var namesakes = _customersByName.Prefix((who.W, who.D, who.Last!)).Values.ToList();
        return (who.W, who.D, namesakes[(namesakes.Count - 1) / 2].Id);
    }

    static bool IsBrand(string data) => data.Contains("ORIGINAL", StringComparison.Ordinal);

    static string Left(string text, int length) => text.Length <= length ? text : text[..length];
}
