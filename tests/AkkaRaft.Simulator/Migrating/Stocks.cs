namespace AkkaRaft.Simulator.Migrating;

public sealed class OldItem
{
    public string Key { get; init; } = "";

    public int Value { get; set; }
}

[Formerly("AkkaRaft.Simulator.Migrating.OldItem")]
public sealed class NewItem
{
    public string Key { get; init; } = "";

    public int Value { get; set; }

    public string? Note { get; set; }
}

/// <summary>The command of a timer that a step sets.</summary>
public sealed record Announce;

/// <summary>A map in a tracked table, whose name the next build corrects.</summary>
public sealed class OldStock : TransactionalStateMachine
{
    public OldStock(bool hasIndexes)
    {
        var badges = hasIndexes ? new Badges(Table("badges", (Badge badge) => badge.Id), isNext: false) : null;
        var items = Table("stok", (OldItem item) => item.Key);
        ChangeFeed<string>("news");
        var dropped = Cell<int>("dropped");
        Command<Put>(put => { Set(put.Key, put.Value); });
        Command((Add add) => !items.ContainsKey(add.Key) && Set(add.Key, add.Value));
        Command((Delete delete) => items.Remove(delete.Key));
        Query<Get>(get => badges?.AreLookupsRight() == false ? -1 : items.GetValueOrDefault(get.Key)?.Value);

        bool Set(string key, int value)
        {
            if (dropped.Value++ == 0) items.Add(new OldItem { Key = "never deleted" });
            if (!items.TryGetValue(key, out var item)) items.Add(item = new OldItem { Key = key });
            item.Value = value;
            badges?.Write(value, Entry.Time);
            return true;
        }
    }
}

/// <summary>
/// The next build. Its steps shift all values by a random offset, which they store in a cell, and fill an index. So a
/// client reads a wrong value if a replica has only a part of a run, a mix of two runs, or a run that missed a write.
/// </summary>
public sealed class NewStock : TransactionalStateMachine
{
    readonly TrackedTable<string, NewItem> _items;
    readonly Table<(string Key, int Value), bool> _index;
    readonly Table<int, string> _ballast;
    readonly Cell<int> _offset;
    readonly ChangeFeed<string> _news;
    readonly Variation _variation;
    readonly Badges? _badges;

    /// <param name="hasIndexes">Whether its queries use indexes.</param>
    public NewStock(bool hasIndexes)
    {
        _items = Table("stock", (NewItem item) => item.Key);
        (_index, _ballast) = (Table<(string, int), bool>("index"), Table<int, string>("ballast"));
        (_offset, _news) = (Cell<int>("offset"), ChangeFeed<string>("news"));
        _variation = new Variation(() => Clock);
        Migration(2, Shift);
        Migration(3, FillIndex);

        Command<Put>(put => { Set(put.Key, put.Value); });
        Command((Add add) => !_items.ContainsKey(add.Key) && Set(add.Key, add.Value));
        Command((Delete delete) =>
        {
            if (_items.Remove(delete.Key, out var item)) _index.Remove((item.Key, item.Value));
            return item is not null;
        });
        Command((Announce _) => _news.Publish($"migrated with {_ballast.Count} rows of ballast"));
        if (hasIndexes)
        {
            _badges = new Badges(Table("badges", (Badge badge) => badge.Id), isNext: true);
            var byValue = _items.Index("value", item => (item.Key, item.Value));
            // No client writes -1, so the check of linearizability finds it.
            LongQuery((Get get) => !_badges.AreLookupsRight() ? -1
                : byValue.Matching(get.Key).Keys.Select(row => (int?)row.Value).SingleOrDefault() - _offset.Value);
            return;
        }

        Query<Get>(get =>
            _index.Matching(get.Key).Keys.Select(row => (int?)row.Value).SingleOrDefault() - _offset.Value);
    }

    void Shift()
    {
        RenameTable("stok", "stock");
        DropTable("dropped");
        _offset.Value = _variation.Random.Between(1, 1000);
        foreach (var item in _items.Values) item.Value += _offset.Value;
        // Up to a few dozen pieces, and rows that need several.
        for (var row = _variation.Random.Between(0, 12); row > 0; row--)
            _ballast[row] = new string('x', _variation.Random.Between(0, 1500 * _variation.Setting));
        _news.Publish("shifted");
        After(TimeSpan.FromMilliseconds(200), "announce", new Announce());
        MayFail();
    }

    void FillIndex()
    {
        foreach (var item in _items.Values) _index.Add((item.Key, item.Value), true);
        if (_variation.Setting > 4) _badges?.Renumber();
        MayFail();
    }

    void MayFail()
    {
        if (_items.Count > 0 && _variation.Random.Chance(0.04 * _variation.Setting))
            throw new InvalidOperationException("The step has met a duplicate.");
    }

    bool Set(string key, int value)
    {
        if (!_items.TryGetValue(key, out var item)) _items.Add(item = new NewItem { Key = key });
        _index.Remove((key, item.Value));
        (item.Value, item.Note) = (value + _offset.Value, _variation.Random.Chance(0.3) ? "new" : item.Note);
        _badges?.Write(value, Entry.Time);
        _index.Add((key, item.Value), true);
        return true;
    }
}
