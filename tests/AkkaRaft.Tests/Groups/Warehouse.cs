namespace AkkaRaft.Tests.Groups;

public sealed record Stock(int From, int Count, int Bytes = 100) : IRaftCommand<int>;

public sealed record Unstock(int From, int Count) : IRaftCommand<int>;

/// <summary>Clears the table, and then throws if it is to fail.</summary>
public sealed record Empty(bool Fails = false) : IRaftCommand<int>;

/// <summary>Reads every row, and counts those that are as they were written.</summary>
public sealed record Inventory : IRaftQuery<int>;

public sealed class Warehouse : TableStateMachine
{
    public Warehouse()
    {
        var items = Table<int, string>("items");
        Command((Stock stock) =>
        {
            foreach (var key in Enumerable.Range(stock.From, stock.Count))
                items[key] = LabelOf(key).PadRight(stock.Bytes);
            return items.Count;
        });
        Command((Unstock gone) => Enumerable.Range(gone.From, gone.Count).Count(items.Remove));
        Command((Empty empty) =>
        {
            items.Clear();
            return empty.Fails ? throw new InvalidOperationException("Not today.") : items.Count;
        });
        Query((Inventory _) => items.Count(item => item.Value.TrimEnd() == LabelOf(item.Key)));
    }

    public static string LabelOf(int key) => $"item ({key})";
}
