using AkkaRaft.OrderService;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.DataCare;

/// <summary>The rows of the benchmark: orders of nine members, with the ids 1 to <paramref name="Rows"/>.</summary>
internal sealed record OrderTable(int Rows)
{
    /// <summary>The concurrent writes change these orders, which come after the others and never expire.</summary>
    public const int BusyRows = 1000;

    /// <summary>A batch fits into one entry of the log.</summary>
    const int BatchRows = 250;

    const int BatchesInFlight = 8;

    static readonly string[] s_countries = ["de", "fr", "no", "pl", "us"];
    static readonly DateTimeOffset s_opened = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public int AllRows => Rows + BusyRows;

    /// <summary>Multiplying by a large prime scatters the customers, as an index finds them in a real shop.</summary>
    public static Order OrderOf(long id, DateTimeOffset? until = null)
    {
        var customer = (int)(id * 2654435761 % 100_003);
        return new Order(id, customer, $"customer{customer}@example.org", (OrderStatus)(id % 4), id % 50_000 / 100m,
            s_opened.AddSeconds(id), until) { Items = (int)(id % 7), Country = s_countries[id % s_countries.Length] };
    }

    public AddItem NextWrite() => new(Rows + 1 + Random.Shared.Next(BusyRows));

    public Task ImportBusyRows(RaftClient client) => Import(client, Rows + 1, BusyRows, until: null);

    public Task Import(RaftClient client, DateTimeOffset? until = null) => Import(client, 1, Rows, until);

    static Task Import(RaftClient client, int first, int rows, DateTimeOffset? until) => Parallel.ForEachAsync(
        Enumerable.Range(first, rows).Chunk(BatchRows),
        new ParallelOptions { MaxDegreeOfParallelism = BatchesInFlight },
        async (ids, cancellation) => await client.Propose(
            new ImportOrders([.. ids.Select(id => OrderOf(id, until))]), Patience, cancellation));
}
