namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>TPC-C's twelve consistency conditions. The client checks 1, 8 and 9, which span districts.</summary>
internal static class WholesaleAudit
{
    public static DistrictAudit Of(Wholesale tables, int w, int d)
    {
        SortedSet<int> broken = [];
        var district = tables.Districts[(w, d)];
        var orders = tables.Orders.Matching((w, d)).ToDictionary(row => row.Key.O, row => row.Value);
        var open = tables.NewOrders.Matching((w, d)).Keys.Select(key => key.O).ToHashSet();
        var (lineCounts, delivered, paid) = (new int[district.NextOrderId + 1], new decimal[3001], new decimal[3001]);
        foreach (var (key, line) in tables.Lines.Matching((w, d)))
        {
            var order = orders[key.O];
            lineCounts[key.O]++;
            Require(7, line.DeliveryDate is null == order.CarrierId is null);
            if (line.DeliveryDate is not null) delivered[order.CustomerId] += line.Amount;
        }

        var history = tables.Payments.Matching((w, d)).Values.ToList();
        foreach (var payment in history) paid[payment.CustomerId] += payment.Amount;
        var deliveries = 0;
        foreach (var (key, customer) in tables.Customers.Matching((w, d)))
        {
            Require(10, customer.Balance == delivered[key.C] - paid[key.C]);
            Require(12, customer.Balance + customer.YtdPayment == delivered[key.C]);
            deliveries += customer.DeliveryCount;
        }

        Require(2, orders.Keys.Max() == district.NextOrderId - 1);
        Require(2, open.Count == 0 || open.Max() == orders.Keys.Max());
        Require(3, open.Count == 0 || open.Max() - open.Min() + 1 == open.Count);
        Require(4, orders.Values.Sum(order => order.LineCount) == lineCounts.Sum());
        Require(5, orders.All(order => order.Value.CarrierId is null == open.Contains(order.Key)));
        Require(6, orders.All(order => order.Value.LineCount == lineCounts[order.Key]));
        Require(11, orders.Count - open.Count == 2100 + deliveries);
        return new([.. broken.Select(condition => $"condition {condition} in district {w}/{d}")],
            tables.Warehouses[w].Ytd, district.Ytd, orders.Count, history.Count,
            [.. history.GroupBy(payment => (payment.WarehouseId, payment.DistrictId))
                .Select(at => (at.Key.WarehouseId, at.Key.DistrictId, at.Sum(payment => payment.Amount)))]);

        void Require(int condition, bool holds)
        {
            if (!holds) broken.Add(condition);
        }
    }
}
