using AkkaRaft;

public sealed record Deliver(int Pieces, int Dozens = 0);   // a new member: stored commands have none, and get 0

public sealed record Take(int Pieces);                      // its behavior changes

public sealed record Set(int Pieces);                       // new

public sealed record Clear;                                 // retired: Set(0) replaces it

public sealed record Count;

public sealed class Stock : RaftStateMachine
{
    int _pieces;

    public Stock()
    {
        Version(2, upgrade: () => _pieces = Math.Max(_pieces, 0));
        Command<Deliver>(deliver => _pieces += deliver.Pieces + (12 * deliver.Dozens));
        Command<Take>(take => _pieces -= take.Pieces);                                // until the group runs version 2
        Command<Take>(take => _pieces -= Math.Min(take.Pieces, _pieces), since: 2);   // then: no more than there is
        Command<Set>(set => _pieces = set.Pieces);
        Command<Clear>(_ => _pieces = 0);                                             // for stored commands
        Retire<Clear>();
        Query<Count>(_ => _pieces);
        Snapshot(() => _pieces, pieces => _pieces = pieces);
    }
}

public static class Orders
{
    public static object? Find(string line)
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
