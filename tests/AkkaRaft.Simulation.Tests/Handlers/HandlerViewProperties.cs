using Key = (int Group, int? Rank);

namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>
/// Random handlers against a model of the rule: a handler sees all its writes, and a change in place counts as a write
/// at <c>Update</c> or on return. Until then, a lookup gives the changed row if it matched before and still matches.
/// </summary>
public sealed class HandlerViewProperties(ITestOutputHelper output) : WorkbenchTest
{
    const int Rows = 8;

    // For each id: the key that was last written, and the key that its object has now.
    readonly SortedDictionary<int, (Key Written, Key Now)> _model = [];
    Random _random = null!;

    [Fact]
    public void Each_answer_is_that_of_the_model()
    {
        _random = new Random((int)(HuntSeeds.First(output) % int.MaxValue));
        for (var command = 0; command < PropertyHunt.Iterations(500); command++)
        {
            Command(() =>
            {
                for (var step = _random.Next(30); step > 0; step--)
                {
                    if (_random.Next(2) == 0) Write();
                    else Read();
                }
            });
            foreach (var (id, row) in _model.ToList()) _model[id] = (row.Now, row.Now);
        }
    }

    static Key KeyOf(Item item) => (item.Group, item.Rank);

    int? AnyRank() => _random.Next(5) is > 0 and var rank ? rank : null;

    Key AnyKey() => (_random.Next(2), AnyRank());

    void Write()
    {
        var (id, key) = (1 + _random.Next(Rows), AnyKey());
        var fresh = new Item(id) { Group = key.Group, Rank = key.Rank };
        if (!_model.TryGetValue(id, out var row))
        {
            Items.Add(fresh);
            _model[id] = (key, key);
            return;
        }

        switch (_random.Next(6))
        {
            case 0:
                Items.Remove(id).ShouldBeTrue();
                _model.Remove(id);
                break;
            case 1:
                Items.Update(Items[id]);
                _model[id] = (row.Now, row.Now);
                break;
            case 2:
                Items.Update(fresh);
                _model[id] = (key, key);
                break;
            default:
                (Items[id].Group, Items[id].Rank) = key;
                _model[id] = row with { Now = key };
                break;
        }
    }

    void Read()
    {
        var (range, matches, sign) = AnyRange();
        var order = Comparer<(Key, int)>.Create((one, other) => sign * one.CompareTo(other));
        // A row that has moved forward comes at its new place, and one that has moved backward at its old one.
        var places = _model.Where(row => matches(row.Value.Written) && matches(row.Value.Now))
            .Select(row => new[] { (row.Value.Written, row.Key), (row.Value.Now, row.Key) }.Max(order))
            .Order(order).ToList();
        switch (_random.Next(4))
        {
            case 0:
                Items.Select(row => (row.Key, KeyOf(row.Value)))
                    .ShouldBe(_model.Select(row => (row.Key, row.Value.Now)));
                break;
            case 1 when places is [var first, ..]:
                var ahead = _model.Where(row => matches(row.Value.Written) && row.Key != first.Item2
                    && (matches(row.Value.Now) || order.Compare((row.Value.Written, row.Key), first) > 0));
                WriteDuringScan(range, first.Item2, [.. ahead.Select(row => row.Key)], matches);
                break;
            default:
                range.Select(row => (row.Key, row.Value.Id))
                    .ShouldBe(places.Select(place => (_model[place.Item2].Now, place.Item2)));
                range.Count().ShouldBe(places.Count);
                break;
        }
    }

    // The rest of the scan has the rows that it has not passed, unless they have left the range.
    void WriteDuringScan(TableRange<Key, Item> range, int first, int[] ahead, Func<Key, bool> matches)
    {
        using var scan = range.Values.GetEnumerator();
        (scan.MoveNext(), scan.Current.Id).ShouldBe((true, first));
        Write();
        List<int> rest = [];
        while (scan.MoveNext()) rest.Add(scan.Current.Id);
        rest.Order().ShouldBe(ahead.Where(id => _model.TryGetValue(id, out var row) && matches(row.Now)));
    }

    (TableRange<Key, Item> Range, Func<Key, bool> Matches, int Sign) AnyRange()
    {
        var (group, low, high) = (_random.Next(2), AnyRank(), AnyRank());
        (TableRange<Key, Item> Range, Func<int?, bool> Has) chosen = _random.Next(6) switch
        {
            0 => (ByRank.Matching(group), _ => true),
            1 => (ByRank[(group, low)], rank => rank == low),
            2 => (ByRank.Matching(group).Before((group, high)), rank => rank < high),
            3 => (ByRank.Matching(group).Through((group, high)), rank => rank <= high || rank == high),
            4 => (ByRank.Matching(group).After((group, low)), rank => Nullable.Compare(rank, low) > 0),
            _ => (ByRank.Range((group, low), (group, high)),
                rank => Nullable.Compare(rank, low) >= 0 && Nullable.Compare(rank, high) < 0),
        };
        var sign = _random.Next(2) == 0 ? 1 : -1;
        var range = sign > 0 ? chosen.Range : chosen.Range.Reverse();
        return (range, key => key.Group == group && chosen.Has(key.Rank), sign);
    }
}
