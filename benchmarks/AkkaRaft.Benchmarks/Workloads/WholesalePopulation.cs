namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>TPC-C's initial rows, as commands that each fit into one entry.</summary>
internal sealed class WholesalePopulation
{
    public const int Items = 100_000;
    public const int Districts = 10;
    public const int Customers = 3000;

    const int DeliveredOrders = 2100;

    static readonly string[] Syllables =
        ["BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING"];

    readonly Random _random = new(1);
    readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();

    public static string LastName(int n) => Syllables[n / 100] + Syllables[n / 10 % 10] + Syllables[n % 10];

    public IEnumerable<object> Commands(int warehouses) => Batches(350, Items,
            i => (i, new Item(_random.Between(1, 10_000), _random.Text(14, 24), _random.Money(100, 10_000), Brand())))
        .Concat(Enumerable.Range(1, warehouses).SelectMany(OfWarehouse));

    static IEnumerable<object> Batches<TKey, TValue>(int size, int rows, Func<int, (TKey, TValue)> row) =>
        Enumerable.Range(1, rows).Select(row).Chunk(size).Select(batch => new Import<TKey, TValue>(batch));

    IEnumerable<object> OfWarehouse(int w) =>
        Batches(1, 1, _ => (w, new Warehouse(_random.Text(6, 10), Place(), Share(2000), 300_000.00m)))
        .Concat(Batches(Districts, Districts,
            d => ((w, d), new District(_random.Text(6, 10), Place(), Share(2000), 30_000.00m, Customers + 1))))
        .Concat(Batches(125, Items, i => ((w, i), new Stock(_random.Between(10, 100),
            [.. Enumerable.Range(0, Districts).Select(_ => _random.Text(24, 24))], 0, 0, 0, Brand()))))
        .Concat(Enumerable.Range(1, Districts).SelectMany(d => OfDistrict(w, d)));

    IEnumerable<object> OfDistrict(int w, int d)
    {
        int[] buyers = [.. Enumerable.Range(1, Customers)];
        _random.Shuffle(buyers);
        int[] counts = [.. buyers.Select(_ => _random.Between(5, 15))];
        (int W, int D, int O, int Number)[] lines =
            [.. counts.SelectMany((count, i) => Enumerable.Range(1, count).Select(n => (w, d, i + 1, n)))];
        return Batches(50, Customers, c => ((w, d, c), NewCustomer(w, d, c)))
            .Concat(Batches(300, Customers, c => ((w, d, c), new History(c, w, d, _now, 10.00m, _random.Text(12, 24)))))
            .Concat(Batches(200, Customers, o => ((w, d, o), new Order(w, d, o, buyers[o - 1], _now,
                o <= DeliveredOrders ? _random.Between(1, 10) : null, counts[o - 1], true))))
            .Concat(Batches(900, Customers - DeliveredOrders, i => ((w, d, DeliveredOrders + i), true)))
            .Concat(Batches(300, lines.Length, i => (lines[i - 1], NewLine(w, lines[i - 1].O <= DeliveredOrders))));
    }

    Customer NewCustomer(int w, int d, int c) => new(w, d, c, _random.Text(8, 16), "OE",
        LastName(c <= 1000 ? c - 1 : _random.Skewed(255, 0, 999, 157)), Place(), Digits(16), _now,
        _random.Next(10) == 0 ? "BC" : "GC", 50_000.00m, Share(5000), -10.00m, 10.00m, 1, 0, _random.Text(300, 500));

    OrderLine NewLine(int w, bool isDelivered) => new(_random.Between(1, Items), w, isDelivered ? _now : null, 5,
        isDelivered ? 0.00m : _random.Money(1, 999_999), _random.Text(24, 24));

    Address Place() =>
        new(_random.Text(10, 20), _random.Text(10, 20), _random.Text(10, 20), _random.Text(2, 2), Digits(4) + "11111");

    string Brand() =>
        _random.Next(10) == 0 ? _random.Text(9, 21) + "ORIGINAL" + _random.Text(9, 21) : _random.Text(26, 50);

    string Digits(int count) => _random.GetString("0123456789", count);

    decimal Share(int maxBasisPoints) => _random.Between(0, maxBasisPoints) * 0.0001m;
}
