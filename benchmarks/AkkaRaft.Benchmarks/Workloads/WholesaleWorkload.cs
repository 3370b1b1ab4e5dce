using static AkkaRaft.Benchmarks.Load.SteadyCommands;
using static AkkaRaft.Benchmarks.Workloads.WholesalePopulation;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>TPC-C's inputs and mix, without keying and think times. A delivery is answered when it is done.</summary>
internal sealed class WholesaleWorkload(int warehouses) : ITpcWorkload
{
    static readonly Random Dice = Random.Shared;

    int _orders = warehouses * Districts * Customers;
    int _payments = warehouses * Districts * Customers;

    public string Machine => Wholesale.Name;

    public string Name => Wholesale.Name;

    public int Scale => warehouses;

    public IEnumerable<object> Population() => new WholesalePopulation().Commands(warehouses);

    public Task Transact(RaftClient client) => NextRequest() switch
    {
        NewOrder order => Place(client, order),
        Payment payment => Pay(client, payment),
        Delivery delivery => client.Propose(delivery, Patience),
        OrderStatus status => client.Query(status, timeout: Patience),
        var level => client.Query((StockLevel)level, timeout: Patience),
    };

    public object NextRequest()
    {
        var (w, d) = (Dice.Between(1, warehouses), Dice.Between(1, Districts));
        return Dice.Next(100) switch
        {
            < 45 => new NewOrder(w, d, CustomerId(), Lines(w)),
            < 88 => new Payment(w, d, Dice.Next(100) < 85 ? Pick(w, d) : Pick(Other(w), Dice.Between(1, Districts)),
                Dice.Money(100, 500_000)),
            < 92 => new OrderStatus(Pick(w, d)),
            < 96 => new Delivery(w, Dice.Between(1, 10)),
            _ => new StockLevel(w, d, Dice.Between(10, 20)),
        };
    }

    public (string Sql, int[] Arguments) NextCall()
    {
        var (w, d) = (Dice.Between(1, warehouses), Dice.Between(1, Districts));
        return Dice.Next(100) switch
        {
            < 45 => ("select new_order($1, $2, $3)", [w, d, warehouses]),
            < 88 => ("select payment($1, $2, $3)", [w, d, warehouses]),
            < 92 => ("select order_status($1, $2)", [w, d]),
            < 96 => ("select delivery($1, $2)", [w, Dice.Between(1, 10)]),
            _ => ("select stock_level($1, $2, $3)", [w, d, Dice.Between(10, 20)]),
        };
    }

    public async Task<List<string>> Check(RaftClient client)
    {
        Dictionary<(int W, int D), DistrictAudit> audits = [];
        for (var w = 1; w <= warehouses; w++)
        {
            for (var d = 1; d <= Districts; d++)
                audits[(w, d)] = await client.Query(new Audit(w, d), timeout: Patience);
        }

        List<string> faults = [.. audits.Values.SelectMany(audit => audit.Faults)];
        var paid = audits.Values.SelectMany(audit => audit.PaidAt).ToList();
        foreach (var ((w, d), audit) in audits)
        {
            if (audit.WarehouseYtd != audits.Where(other => other.Key.W == w).Sum(other => other.Value.DistrictYtd))
                faults.Add($"condition 1 in warehouse {w}");
            if (audit.WarehouseYtd != paid.Where(at => at.W == w).Sum(at => at.Amount))
                faults.Add($"condition 8 in warehouse {w}");
            if (audit.DistrictYtd != paid.Where(at => (at.W, at.D) == (w, d)).Sum(at => at.Amount))
                faults.Add($"condition 9 in district {w}/{d}");
        }

        var stored = (audits.Values.Sum(audit => audit.Orders), audits.Values.Sum(audit => audit.Payments));
        if (stored != (_orders, _payments))
            faults.Add($"{stored} orders and payments instead of {(_orders, _payments)}");
        return faults;
    }

    static Who Pick(int w, int d) => Dice.Next(100) < 60
        ? new(w, d, null, LastName(Dice.Skewed(255, 0, 999, 223)))
        : new(w, d, CustomerId(), null);

    static int CustomerId() => Dice.Skewed(1023, 1, Customers, 259);

    Wanted[] Lines(int w)
    {
        Wanted[] lines = [.. Enumerable.Range(0, Dice.Between(5, 15)).Select(_ =>
            new Wanted(Dice.Skewed(8191, 1, Items, 5987), Dice.Next(100) == 0 ? Other(w) : w, Dice.Between(1, 10)))];
        if (Dice.Next(100) == 0) lines[^1] = lines[^1] with { ItemId = Items + 1 };
        return lines;
    }

    async Task Place(RaftClient client, NewOrder order)
    {
        try
        {
            await client.Propose(order, Patience);
            Interlocked.Increment(ref _orders);
        }
        catch (RequestRefusedException) when (order.Lines[^1].ItemId > Items)
        {
            // The specification has one order in a hundred roll back.
        }
    }

    async Task Pay(RaftClient client, Payment payment)
    {
        await client.Propose(payment, Patience);
        Interlocked.Increment(ref _payments);
    }

    int Other(int w) => warehouses == 1 ? w : ((w - 1 + Dice.Between(1, warehouses - 1)) % warehouses) + 1;
}
