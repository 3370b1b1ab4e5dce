namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>How TPC-C computes its rows and results. The state machine and its floor share this code.</summary>
internal static class WholesaleRules
{
    public static Order ToOrder(this NewOrder c, int id, DateTimeOffset time) =>
        new(c.W, c.D, id, c.C, time, null, c.Lines.Length, c.Lines.All(line => line.SupplyW == c.W));

    public static Stock Supply(this Stock stock, int quantity, bool isRemote) => stock with
    {
        Quantity = stock.Quantity - quantity + (stock.Quantity >= quantity + 10 ? 0 : 91),
        Ytd = stock.Ytd + quantity,
        OrderCount = stock.OrderCount + 1,
        RemoteCount = stock.RemoteCount + (isRemote ? 1 : 0),
    };

    public static ConfirmedLine Confirm(Item item, Stock stock, decimal amount) =>
        new(item.Name, stock.Quantity, IsBrand(item.Data) && IsBrand(stock.Data), item.Price, amount);

    public static Confirmation Confirm(Order order, Warehouse warehouse, District district, Customer customer,
        ConfirmedLine[] lines)
    {
        var total = lines.Sum(line => line.Amount) * (1 - customer.Discount) * (1 + warehouse.Tax + district.Tax);
        return new(order.Id, order.EntryDate, customer.Last, customer.Credit, customer.Discount, warehouse.Tax,
            district.Tax, Math.Round(total, 2), lines);
    }

    public static Customer Pay(this Customer old, Payment c) => old with
    {
        Balance = old.Balance - c.Amount,
        YtdPayment = old.YtdPayment + c.Amount,
        PaymentCount = old.PaymentCount + 1,
        Data = old.Credit == "BC"
            ? Left($"{old.Id} {old.D} {old.W} {c.D} {c.W} {c.Amount} {old.Data}", 500)
            : old.Data,
    };

    public static Receipt ReceiptOf(Warehouse warehouse, District district, Customer customer, DateTimeOffset time) =>
        new(warehouse.Address, district.Address, customer.Id,
            customer with { Data = customer.Credit == "BC" ? Left(customer.Data, 200) : "" }, time);

    public static Customer Receive(this Customer old, decimal total) =>
        old with { Balance = old.Balance + total, DeliveryCount = old.DeliveryCount + 1 };

    public static LastOrder Describe(Customer customer, Order order, IEnumerable<OrderLine> lines) =>
        new(customer.Id, customer.First, customer.Middle, customer.Last, customer.Balance, order.Id, order.EntryDate,
            order.CarrierId, [.. lines.Select(line =>
                new LineStatus(line.ItemId, line.SupplyWarehouseId, line.Quantity, line.Amount, line.DeliveryDate))]);

    static bool IsBrand(string data) => data.Contains("ORIGINAL", StringComparison.Ordinal);

    static string Left(string text, int length) => text.Length <= length ? text : text[..length];
}
