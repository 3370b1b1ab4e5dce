using AkkaRaft.Benchmarks.Contenders.Raft;
using static AkkaRaft.Benchmarks.Workloads.WholesaleRules;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The tables and the five transactions of TPC-C.</summary>
internal sealed class Wholesale : MeasuredMachine
{
    public const string Name = "wholesale";

    readonly TableIndex<(int W, int D, string Last, string First), Customer> _customersByName;
    readonly TableIndex<(int W, int D, int C), Order> _ordersByCustomer;
    readonly Table<int, Item> _items;
    readonly Table<(int W, int I), Stock> _stock;

    public Wholesale()
    {
        Warehouses = Table<int, Warehouse>("warehouse");
        Districts = Table<(int, int), District>("district");
        Customers = Table<(int, int, int), Customer>("customer");
        _customersByName = Customers.Index("name", c => (c.W, c.D, c.Last, c.First));
        Payments = Table<(int, int, int), History>("history");
        Orders = Table<(int, int, int), Order>("order");
        _ordersByCustomer = Orders.Index("customer", o => (o.W, o.D, o.CustomerId));
        NewOrders = Table<(int, int, int), bool>("new-order");
        Lines = Table<(int, int, int, int), OrderLine>("order-line");
        _items = Table<int, Item>("item");
        _stock = Table<(int, int), Stock>("stock");

        Command((NewOrder c) => Place(c));
        Command((Payment c) => Pay(c));
        Command((Delivery c) => Enumerable.Range(1, 10).Select(d => Deliver(c.W, d, c.CarrierId)).ToArray());
        Query((OrderStatus q) => StatusOf(q.Buyer));
        Query((StockLevel q) => CountLowStock(q));

        // The harness begins with this command.
        Command((PutValue _) => { });
        Query((Audit q) => WholesaleAudit.Of(this, q.W, q.D));

        Imports(Warehouses);
        Imports(Districts);
        Imports(Customers);
        Imports(Payments);
        Imports(Orders);
        Imports(NewOrders);
        Imports(Lines);
        Imports(_items);
        Imports(_stock);
    }

    public Table<int, Warehouse> Warehouses { get; }

    public Table<(int W, int D), District> Districts { get; }

    public Table<(int W, int D, int C), Customer> Customers { get; }

    public Table<(int W, int D, int Id), History> Payments { get; }   // under the customer's district

    public Table<(int W, int D, int O), Order> Orders { get; }

    public Table<(int W, int D, int O), bool> NewOrders { get; }

    public Table<(int W, int D, int O, int Number), OrderLine> Lines { get; }

    void Imports<TKey, TValue>(Table<TKey, TValue> table) where TKey : notnull => Command((Import<TKey, TValue> c) =>
    {
        foreach (var (key, value) in c.Rows) table[key] = value;
    });

    Confirmation Place(NewOrder c)
    {
        var (warehouse, district, customer) = (Warehouses[c.W], Districts[(c.W, c.D)], Customers[(c.W, c.D, c.C)]);
        var id = district.NextOrderId;
        Districts[(c.W, c.D)] = district with { NextOrderId = id + 1 };
        var order = Orders[(c.W, c.D, id)] = c.ToOrder(id, Entry.Time);
        NewOrders[(c.W, c.D, id)] = true;

        var confirmed = new ConfirmedLine[c.Lines.Length];
        foreach (var (i, (itemId, supplier, quantity)) in c.Lines.Index())
        {
            if (!_items.TryGetValue(itemId, out var item)) throw new RequestRefusedException("There is no such item.");
            var stock = _stock.Update((supplier, itemId), s => s.Supply(quantity, supplier != c.W));
            var amount = quantity * item.Price;
            Lines[(c.W, c.D, id, i + 1)] = new(itemId, supplier, null, quantity, amount, stock.DistrictInfo[c.D - 1]);
            confirmed[i] = Confirm(item, stock, amount);
        }

        return Confirm(order, warehouse, district, customer, confirmed);
    }

    Receipt Pay(Payment c)
    {
        var warehouse = Warehouses.Update(c.W, w => w with { Ytd = w.Ytd + c.Amount });
        var district = Districts.Update((c.W, c.D), d => d with { Ytd = d.Ytd + c.Amount });
        var key = KeyOf(c.Payer);
        var customer = Customers.Update(key, old => old.Pay(c));
        Payments[(key.W, key.D, Payments.Count + 1)] =
            new(key.C, c.W, c.D, Entry.Time, c.Amount, $"{warehouse.Name}    {district.Name}");
        return ReceiptOf(warehouse, district, customer, Entry.Time);
    }

    int? Deliver(int w, int d, int carrier)
    {
        if (NewOrders.Matching((w, d)).Keys.FirstOrDefault() is not { O: > 0 } oldest) return null;
        NewOrders.Remove(oldest);
        var order = Orders.Update(oldest, o => o with { CarrierId = carrier });
        var total = 0m;
        foreach (var (key, line) in Lines.Matching(oldest))
        {
            Lines[key] = line with { DeliveryDate = Entry.Time };
            total += line.Amount;
        }

        Customers.Update((w, d, order.CustomerId), old => old.Receive(total));
        return oldest.O;
    }

    LastOrder StatusOf(Who buyer)
    {
        var key = KeyOf(buyer);
        var customer = Customers[key];
        var order = _ordersByCustomer[key].Last().Value;
        return Describe(customer, order, Lines.Matching((key.W, key.D, order.Id)).Values);
    }

    int CountLowStock(StockLevel q)
    {
        var next = Districts[(q.W, q.D)].NextOrderId;
        return Lines.Range((q.W, q.D, next - 20), (q.W, q.D, next)).Values.Select(line => line.ItemId)
            .Distinct().Count(item => _stock[(q.W, item)].Quantity < q.Threshold);
    }

    // Of the customers with that last name, ordered by first name, the one in the middle.
    (int W, int D, int C) KeyOf(Who who)
    {
        if (who.Id is { } id) return (who.W, who.D, id);
        var namesakes = _customersByName.Matching((who.W, who.D, who.Last!)).Values.ToList();
        return (who.W, who.D, namesakes[(namesakes.Count - 1) / 2].Id);
    }
}
