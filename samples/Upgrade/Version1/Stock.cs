using AkkaRaft;

public sealed record Deliver(int Pieces) : IRaftCommand<int>;

public sealed record Take(int Pieces) : IRaftCommand<int>;

public sealed record Clear : IRaftCommand<int>;

public sealed record Count : IRaftQuery<int>;

public sealed class Stock : TableStateMachine
{
    public Stock()
    {
        var pieces = Cell("pieces", 0);
        Command((Deliver c) => pieces.Value += c.Pieces);
        Command((Take c) => pieces.Value -= c.Pieces);
        Command((Clear _) => pieces.Value = 0);
        Query((Count _) => pieces.Value);
    }
}

public static class Orders
{
    public static IRaftCommand<int>? Find(string line)
    {
        var words = line.Split(' ');
        _ = int.TryParse(words[^1], out var number);
        return words[0] switch
        {
            "deliver" => new Deliver(number),
            "take" => new Take(number),
            "clear" => new Clear(),
            _ => null,
        };
    }
}
