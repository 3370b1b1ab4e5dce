using AkkaRaft;

public sealed record Deliver(int Pieces, int Dozens = 0) : IRaftCommand<int>;   // a new member: stored commands get 0

public sealed record Take(int Pieces) : IRaftCommand<int>;                      // its behavior changes

public sealed record Set(int Pieces) : IRaftCommand<int>;                       // new

public sealed record Clear : IRaftCommand<int>;                                 // retired: Set(0) replaces it

public sealed record Count : IRaftQuery<int>;

public sealed class Stock : TableStateMachine
{
    public Stock()
    {
        var pieces = Cell("pieces", 0);
        Version(2, upgrade: () => pieces.Value = Math.Max(pieces.Value, 0));
        Command((Deliver c) => pieces.Value += c.Pieces + (12 * c.Dozens));
        Command((Take c) => pieces.Value -= c.Pieces);                                     // until version 2 runs
        Command((Take c) => pieces.Value -= Math.Min(c.Pieces, pieces.Value), since: 2);   // then: never below 0
        Command((Set c) => pieces.Value = c.Pieces);
        Command((Clear _) => pieces.Value = 0);                                            // for stored commands
        Retire<Clear>();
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
            "dozens" => new Deliver(0, number),
            "take" => new Take(number),
            "set" => new Set(number),
            _ => null,
        };
    }
}
