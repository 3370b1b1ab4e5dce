using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator.Watching;

/// <summary>The ways in which a query reads. Each gives another kind of read set.</summary>
public enum Reading
{
    Key,
    Cell,
    Range,
    FirstRow,
    LastRow,
    Count,
    Index,
    IndexKeys,
    ManyKeys,
    Revision,
}

/// <summary>The ways in which a command writes.</summary>
public enum Writing
{
    PutItem,
    RemoveItem,
    PutNote,
    RemoveNote,
    ClearNotes,
    SetCell,
    PutItemLater,
}

public sealed record Look(Reading Way, int At) : IRaftQuery<IEnumerable<long>>;

/// <summary>A long query.</summary>
public sealed record Survey : IRaftQuery<IEnumerable<long>>;

public sealed record Alter(Writing Way, int At, int Value);

/// <summary>The command of a projection's event.</summary>
public sealed record Book(string Journal, int Value);

/// <summary>How many events of a journal were booked, and a hash of their order.</summary>
public sealed record Booked(int Count, long Hash)
{
    public static readonly Booked None = new(0, 0);

    public Booked Then(int value) => new(Count + 1, unchecked((Hash * 31) + value));
}

public sealed class Ware
{
    public int Id { get; init; }

    public int Value { get; set; }
}

/// <summary>Tables that are read in every way, and written by commands, timers, events and a migration.</summary>
public sealed class Market : TransactionalStateMachine
{
    public const int Keys = 12;

    const int Groups = 4;

    readonly TrackedTable<int, Ware> _items;
    readonly TableIndex<int, Ware> _byGroup;
    readonly Table<int, int> _notes;
    readonly Table<string, Booked> _booked;
    readonly Cell<int> _cell;

    /// <param name="isNext">Whether it is the next build, which has a migration.</param>
    /// <param name="isSteady">False lets the commands of events fail now and then.</param>
    public Market(bool isNext = false, bool isSteady = false)
    {
        _items = Table("items", (Ware item) => item.Id);
        _byGroup = _items.Index("group", item => item.Value % Groups);
        (_notes, _booked, _cell) = (Table<int, int>("notes"), Table<string, Booked>("booked"), Cell<int>("cell"));
        var variation = new Variation(() => Clock);
        if (isNext) Migration(2, Migrate);

        Command<Alter>(Apply);
        Command((Book book) =>
        {
            _booked[book.Journal] = BookedOf(book.Journal).Then(book.Value);
            _notes[book.Value % Keys] = book.Value;
            if (!isSteady && variation.Random.Chance(0.02)) throw new RequestRefusedException("Not now.");
        });
        Query((Look look) => Answer(look));
        LongQuery((Survey survey) => Answer(survey));
    }

    public static object Input(SimulationRandom random) =>
        random.Chance(0.2) ? new Look(random.Pick(Enum.GetValues<Reading>()), random.Between(0, Keys)) : Write(random);

    public static Alter Write(SimulationRandom random) =>
        new(random.Pick(Enum.GetValues<Writing>()), random.Between(0, Keys - 1), random.Between(1, 1000));

    public Booked BookedOf(string journal) => _booked.GetValueOrDefault(journal) ?? Booked.None;

    /// <summary>Most answers are lazy, so their rows are read only while they are serialized.</summary>
    public IEnumerable<long> Answer(object query) => query is not Look(var way, var at)
        ? _items.Values.Select(item => (long)item.Value)
        : way switch
        {
            Reading.Key => [_items.Find(at)?.Value ?? -1],
            Reading.Cell => [_cell.Value],
            Reading.Range => _notes.Range(at, at + 4).Values.Select(value => (long)value),
            Reading.FirstRow => _items.From(at).Values.Take(1).Select(item => (long)item.Value),
            Reading.LastRow => _items.Before(at).Reverse().Values.Take(1).Select(item => (long)item.Value),
            Reading.Count => [_notes.Count],
            Reading.Index => _byGroup[at % Groups].Values.Select(item => (long)item.Value),
            Reading.IndexKeys => [_byGroup.ContainsKey(at % Groups) ? 1 : 0],
            Reading.ManyKeys => [Enumerable.Range(-StateMachine.ReadRecorder.MaxRanges,
                StateMachine.ReadRecorder.MaxRanges + Keys).Count(_notes.ContainsKey)],
            _ => [GroupHistory.Revision],
        };

    void Apply(Alter alter)
    {
        var (way, at, value) = alter;
        switch (way)
        {
            case Writing.PutItem:
                _items[at] = new Ware { Id = at, Value = value };
                break;
            case Writing.RemoveItem:
                _items.Remove(at);
                break;
            case Writing.PutNote:
                _notes[at] = value;
                break;
            case Writing.RemoveNote:
                _notes.Remove(at);
                break;
            case Writing.ClearNotes:
                _notes.Clear();
                break;
            case Writing.SetCell:
                _cell.Value = value;
                break;
            default:
                After(TimeSpan.FromMilliseconds(value), $"item {at}", alter with { Way = Writing.PutItem });
                break;
        }
    }

    void Migrate()
    {
        foreach (var item in _items.Values) item.Value += 1001;
        _cell.Value = -1;
    }
}
