using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Groups.Queried;

public enum Status
{
    Open,
    Paid,
}

public readonly record struct BuyerId(int Value);

public sealed record Address(string City, string Zip);

public sealed record Line(string Article, decimal Price);

public sealed record Order(int Id, BuyerId BuyerId, Status Status, decimal Total, Address ShipTo, List<Line> Lines);

public sealed record Note(string? Text, bool IsRead, Guid Token, DateTimeOffset At, double Weight,
    Dictionary<Status, int> Counts, List<List<string>> Lists, Uri Link);

public sealed record Trip(TimeSpan Took, List<DateTimeOffset> Stops, DateTime Planned);

public sealed record Wallet(string Owner, decimal Amount);

public abstract record Payment(decimal Amount);

public sealed record Card(decimal Amount, string Last4) : Payment(Amount);

public sealed record Cash(decimal Amount) : Payment(Amount);

[Flags]
public enum Extras
{
    None = 0,
    Gift = 1,
    GiftWrap = 2,
    Express = 4,
    Insured = 8,
    Premium = Express | Insured,
}

public sealed record Scan(DateTimeOffset At, Guid Van, decimal Fee, double Weight, TimeSpan Took, Extras Extras);

public sealed record Shipment(DateTimeOffset At, Guid Van, Extras Extras, Scan Last);

[Flags]
public enum FileRights
{
    Read = 1,
    Write = 2,
    All = Read | Write,
}

[Flags]
public enum AdminRights
{
    Read = 1,
    Write = 2,
    Delete = 4,
    All = Read | Write | Delete,
}

public sealed record Grant(FileRights Files, AdminRights Admin, List<string> Tags);

public sealed record Fill;

/// <summary>A table for each kind of data that <c>akkaraft sql</c> must show.</summary>
public sealed class SqlShop : TransactionalStateMachine
{
    public static readonly Guid Token = new("0b9f6c1e-52a7-4d0c-9c55-3f1f5d0a7e11");

    public SqlShop()
    {
        var orders = Table("orders", (Order order) => order.Id);
        var (notes, wallets) = (Table<int, Note?>("notes"), Table<int, Wallet>("wallets"));
        var (payments, late) = (Table<Guid, Payment>("payments"), Table<int, decimal>("late"));
        var stock = Table<(Status, DateOnly, BuyerId, char), long>("stock \"a\".b");
        var (upper, lower) = (Table<string, string>("Names"), Table<string, byte[]>("names"));
        var trips = Table<(DateTimeOffset, TimeSpan), Trip>("trips");
        var shipments = Table<(int, Extras), Shipment>("shipments");
        var hashes = Table<int, ulong>("hashes");
        var grants = Table<string, Grant>("grants");
        var visits = Cell<int>("sqlite_visits");
        Table<(string, int), Address>("empty");
        Command((Fill _) =>
        {
            orders.Add(new(1, new(7), Status.Paid, 0.10m, new("Oslo", "0150"), [new("pen", 0.10m)]));
            orders.Add(new(2, new(7), Status.Paid, 0.20m, new("Rome", "00118"), [new("pen", 0.20m)]));
            orders.Add(new(3, new(8), Status.Open, 100m, new("Oslo", "0151"), [new("ink", 90.5m), new("pad", 9.5m)]));
            orders.Add(new(4, new(9), Status.Open, 9.90m, new("Rome", "00119"), [new("pad", 9.90m)]));

            var noon = new DateTimeOffset(2030, 1, 31, 12, 0, 0, TimeSpan.Zero);
            notes[1] = new("=1+1", true, Token, noon.AddSeconds(0.5), 0.1 + 0.2, new() { [Status.Paid] = 2 },
                [["a"], []], new("urn:a"));
            notes[2] = notes[1]! with { Text = "a,\"b\"\n\0ü", IsRead = false, At = noon };
            notes[3] = notes[1]! with { Text = "", At = noon.AddHours(-1).ToOffset(TimeSpan.FromHours(9)) };
            notes[4] = null;
            foreach (var (took, stop) in new[] { (TimeSpan.FromDays(9.5), 1), (TimeSpan.FromDays(12), 3) })
                trips[(notes[stop]!.At, took)] = new(took, [notes[stop]!.At], noon.DateTime);

            Extras[] extras =
                [Extras.Gift, Extras.GiftWrap, Extras.Gift | Extras.Express, Extras.Premium, (Extras)17, Extras.None];
            foreach (var (id, flags) in extras.Index())
            {
                var last = new Scan(noon.AddHours(id), id == 0 ? Token : Guid.Empty, 10m, 10, TimeSpan.FromSeconds(10),
                    flags);
                shipments[(id, flags)] = new(last.At, last.Van, flags, last);
            }

            string[] texts = ["2030-01-05T10:00:00Z/42", "2030-01-05T12:00:00+02:00", $"{Token}".ToUpperInvariant()];
            foreach (var text in texts)
                grants[text] = new(FileRights.All, AdminRights.Read | AdminRights.Write, [text]);

            ulong[] large = [(1UL << 63) + 1, 1UL << 63, long.MaxValue, ulong.MaxValue, 7];
            foreach (var (id, hash) in large.Index()) hashes[id] = hash;

            (string, decimal)[] amounts =
            [
                ("c", 1.000000000000000003m), ("a", 1.000000000000000001m), ("d", 1m), ("b", 1.000000000000000002m),
                ("z", decimal.MaxValue), ("z", 0.01m), ("e", 9m), ("f", -10m),
            ];
            foreach (var (id, (owner, amount)) in amounts.Index()) wallets[id] = new(owner, amount);
            for (var id = 0; id < 300; id++) late[id] = id == 250 ? 1m / 3 : 1m;
            (payments[Token], payments[Guid.Empty]) = (new Card(5m, "0042"), new Cash(2.5m));
            stock[(Status.Paid, new(2030, 1, 31), new(7), 'x')] = long.MaxValue;
            stock[(Status.Open, new(2030, 2, 1), new(8), 'y')] = 1;
            (upper["007"], lower["a"], visits.Value) = ("Bond", [1, 2, 3], 5);
        });
    }
}

/// <summary>A backup of a filled <see cref="SqlShop"/>.</summary>
public sealed class SqlShopBackup : IAsyncLifetime
{
    public const string Patient = "akka.raft.client.request-timeout = 60s\n";

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-shop-");

    public string File => Path.Combine(_folder.FullName, "shop.backup");

    /// <summary>Does the work of the command in this process.</summary>
    /// <returns>The lines of stdout and of stderr.</returns>
    internal static async Task<(string[] Lines, List<string> Errors)> Ask(string path, string? query,
        SqlFormat format = SqlFormat.Csv)
    {
        using var data = RaftStoredData.Open(path);
        using var database = new SqlDatabase();
        using var progress = new SqlProgress(_ => { }, TimeProvider.System);
        await using var output = new StringWriter { NewLine = "\n" };
        if (query is not null) database.CheckSyntax(query);
        var errors = await SqlCommand.Answer(data, database, query, new SqlOutput(output, format), progress);
        return ($"{output}".Split('\n')[..^1], errors);
    }

    public async Task InitializeAsync()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<SqlShop>();
        await client.Propose(new Fill());
        await client.Backup(File);
    }

    public Task DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return Task.CompletedTask;
    }
}
