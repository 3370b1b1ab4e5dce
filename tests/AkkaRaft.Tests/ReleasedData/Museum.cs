namespace AkkaRaft.Tests.ReleasedData;

// The data in tests/released/museum names these types, so they must keep their names and members.
internal record Exhibit(int Id, string Code, string Room, string[] Tags)
{
    public string Label { get; set; } = "";
}

internal sealed record Painting(int Id, string Code, string Room, string[] Tags) : Exhibit(Id, Code, Room, Tags);

internal sealed record Pass(string Holder, DateTimeOffset Until);

internal sealed record Acquire(int Id, string Code, decimal Price) : IRaftCommand<int>;

internal sealed record IssuePass(string Holder, TimeSpan Validity);

internal sealed record TakeInventory : IRaftQuery<Inventory>;

internal sealed record Inventory(int Version, string[] Labels, int? WithCode7, int[] InRoom1, int[] Tagged0,
    decimal Spent, string[] Holders);

/// <summary>Writes what format 7 has added: indexes, expiry, and a migration that the leader evaluates.</summary>
internal sealed class Museum : TransactionalStateMachine
{
    /// <param name="curator">
    /// Signs the labels that version 2 adds, which tells a stored run of the step from a new one. Null for version 1.
    /// </param>
    public Museum(string? curator)
    {
        PayloadTypes.Get(Context.System).Register<Painting>();
        var exhibits = Table("exhibits", (Exhibit exhibit) => exhibit.Id);
        var byCode = exhibits.UniqueIndex("code", exhibit => exhibit.Code);
        var byRoom = exhibits.Index("room", exhibit => exhibit.Room);
        var byTag = exhibits.MultiIndex("tag", exhibit => exhibit.Tags);
        var prices = Table<int, decimal>(curator is null ? "costs" : "prices");
        var passes = Table("passes", (Pass pass) => pass.Holder);
        passes.ExpireAt(pass => pass.Until);

        Command((Acquire c) =>
        {
            exhibits.Add(new Painting(c.Id, c.Code, $"room {c.Id % 4}", ["oil", $"tag {c.Id % 5}"]));
            prices[c.Id] = c.Price;
            return exhibits.Count;
        });
        Command((IssuePass c) => passes.Add(new Pass(c.Holder, Clock.GetUtcNow() + c.Validity)));
        Query((TakeInventory _) => new Inventory(MachineVersion, [.. exhibits.Values.Select(one => one.Label)],
            byCode.Find("code 7")?.Id, [.. byRoom["room 1"].Values.Select(one => one.Id)],
            [.. byTag["tag 0"].Values.Select(one => one.Id)], prices.Values.Sum(), [.. passes.Keys]));

        if (curator is null) return;
        // The builds that wrote the data declared this step with Version.
        Migration(2, () =>
        {
            RenameTable("costs", "prices");
            foreach (var exhibit in exhibits.Values) exhibit.Label = Label(curator, exhibit.Id);
        });
    }

    /// <summary>Long enough that the migration needs several pieces, and that the last rows need two each.</summary>
    public static string Label(string curator, int id) =>
        string.Concat(Enumerable.Repeat($"{curator} on {id}. ", 800 * id));
}
