using System.Runtime.Serialization;

namespace AkkaRaft.Simulation.Tests.Indexes;

public sealed class Person(int id, string? mail)
{
    public int Id { get; } = id;

    public string? Mail { get; set; } = mail;

    public int? Age { get; set; }

    public List<string> Tags { get; init; } = [];

    public DateTimeOffset Until { get; set; }

    /// <summary>The id of a row that cannot be read, on the test's thread.</summary>
    internal static ThreadLocal<int?> Unreadable { get; } = new();

    [OnDeserialized]
    void Check(StreamingContext context) => ObjectDisposedException.ThrowIf(Id == Unreadable.Value, this);
}

public sealed record Change(int Script);

public sealed record Ask(int Script) : IRaftQuery<string>;

public sealed record Report(int Script);

/// <summary>A machine with the test's declarations, whose handlers run the test's scripts.</summary>
internal sealed class People : TransactionalStateMachine
{
    readonly List<Func<People, object?>> _scripts;

    public People(List<Func<People, object?>> scripts, Action<People>? declare, string table = "people")
    {
        _scripts = scripts;
        Rows = Table(table, (Person person) => person.Id);
        (Sales, Counter) = (Table<(int Buyer, int Year, int Number), decimal>("sales"), Cell<int>("counter"));
        Command((Change change) => $"{scripts[change.Script](this)}");
        Query((Ask ask) => $"{scripts[ask.Script](this)}");
        LongQuery((Report report) => $"{scripts[report.Script](this)}");
        declare?.Invoke(this);
    }

    public TrackedTable<int, Person> Rows { get; }

    public Table<(int Buyer, int Year, int Number), decimal> Sales { get; }

    public Cell<int> Counter { get; }

    /// <summary>The number of stored rows, with those that are due.</summary>
    public long Stored => Rows.Stored.Rows.Count;

    public UniqueIndex<string, Person> ByMail { get; set; } = null!;

    public (int Version, ChangePosition Position) Seen => (MachineVersion, FeedPosition);

    public DateTimeOffset Now => Entry.Time;

    public TimeProvider NodeClock => Clock;

    public static void WithMail(People people) => people.ByMail = people.Rows.UniqueIndex("mail", one => one.Mail);

    public static void WithExpiry(People people) => people.Rows.ExpireAt(one => one.Until);

    public static string IdsOf<TKey>(IEnumerable<KeyValuePair<TKey, Person>> rows) =>
        string.Join(' ', rows.Select(row => row.Value.Id));

    public bool Add(int id, string? mail) => Rows.TryAdd(new Person(id, mail));

    /// <summary>Adds the rows 1, 2, ... with the mail m1, m2, ...</summary>
    public bool Fill(int count) => Enumerable.Range(1, count).All(id => Add(id, $"m{id}"));

    public void Migrate(Action step) => Migration(2, step);

    public void Rename(string from, string to) => RenameTable(from, to);

    public void Drop(string name) => DropTable(name);

    public bool Later(TimeSpan delay, Change change)
    {
        After(delay, "later", change);
        return true;
    }

    protected override void OnMessage(object message) => _scripts[((Ask)message).Script](this);
}

/// <summary>A <see cref="MachineTester{T}"/> of <see cref="People"/> whose build can be replaced.</summary>
internal sealed class PeopleTester : IDisposable
{
    readonly List<Func<People, object?>> _scripts = [];

    public PeopleTester(Action<People>? declare = null) => Tester = new(() => new People(_scripts, declare));

    public MachineTester<People> Tester { get; private set; }

    public Change Script(Func<People, object?> script)
    {
        _scripts.Add(script);
        return new Change(_scripts.Count - 1);
    }

    public string Do(Func<People, object?> script) => (string)Tester.Apply(Script(script))!;

    public string Read(Func<People, object?> script) => (string)Tester.Query(new Ask(Script(script).Script))!;

    public void Deploy(Action<People>? declare, string table = "people")
    {
        using var old = Tester;
        Tester = new(() => new People(_scripts, declare, table), version: 1);
        Tester.Restore(old.Snapshot());
    }

    public void Dispose() => Tester.Dispose();
}
