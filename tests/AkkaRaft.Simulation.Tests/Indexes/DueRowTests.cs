using AkkaRaft.Simulation.Tests.Deployments;
using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

/// <summary>A row whose time has come is absent for handlers, although it is still stored.</summary>
public sealed class DueRowTests : IDisposable
{
    static readonly Action<People> Indexes = (Action<People>)WithMail + WithExpiry;

    readonly PeopleTester _app = new(Indexes);

    /// <summary>Of three rows, the second is due, and a restore holds its removal.</summary>
    public DueRowTests()
    {
        _app.Do(people => (people.Fill(3), people.Rows[2].Until = people.Now.AddSeconds(5)));
        _app.Tester.RestoreBackup(_app.Tester.Snapshot());
        _app.Tester.AdvanceTime(60.Seconds());
    }

    long StoredRows => _app.Tester.Machine.Stored;

    public void Dispose() => _app.Dispose();

    [Fact]
    public void No_read_finds_it()
    {
        (Func<People, object?> Read, string Expected)[] reads =
        [
            (people => (people.Rows.ContainsKey(2), people.Rows.Find(2) is null), "(False, True)"),
            (people => people.Rows.AsNoTracking().TryGetValue(2, out _), "False"),
            (people => (people.Rows.Count, people.Rows.Keys.Count(), people.ByMail.Count()), "(2, 2, 2)"),
            (people => (IdsOf(people.Rows), IdsOf(people.ByMail.Reverse())), "(1 3, 3 1)"),
            (people => (IdsOf(people.Rows.Page(2).Rows), IdsOf(people.ByMail.Page(2).Rows)), "(1 3, 1 3)"),
            (people => (people.ByMail.ContainsKey("m2"), people.ByMail.Find("m2") is null), "(False, True)"),
        ];

        foreach (var (read, expected) in reads)
        {
            (_app.Do(read), _app.Read(read)).ShouldBe((expected, expected));
            _app.Tester.Query(new Report(_app.Script(read).Script)).ShouldBe(expected);
        }

        StoredRows.ShouldBe(3);
    }

    [Fact]
    public void Its_key_is_free()
    {
        _app.Do(people => people.Add(2, "other")).ShouldBe("True");

        _app.Read(people => string.Join(' ', people.ByMail.Keys)).ShouldBe("m1 m3 other");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_row_that_takes_its_unique_key_replaces_it(bool isAdded)
    {
        _app.Do(people => isAdded ? people.Add(4, "m2") : people.Rows[3].Mail = "m2");

        _app.Read(people => people.ByMail["m2"].Id).ShouldBe(isAdded ? "4" : "3");
        StoredRows.ShouldBe(isAdded ? 3 : 2);
    }

    [Fact]
    public void Two_rows_cannot_both_take_its_unique_key()
    {
        Should.Throw<RequestRefusedException>(() => _app.Do(people => (people.Add(4, "m2"), people.Add(2, "m2"))));

        StoredRows.ShouldBe(3);
    }

    [Fact]
    public void A_removal_finds_nothing_and_leaves_nothing_that_a_step_could_revive()
    {
        _app.Do(people => people.Rows.Remove(2)).ShouldBe("False");

        StoredRows.ShouldBe(2);
    }

    [Fact]
    public void A_command_keeps_finding_a_row_that_it_has_added_with_a_past_time()
    {
        _app.Do(people => (Extend(people, 4), Extend(people, 4), people.Rows[4].Id, people.Rows.Count))
            .ShouldBe("(29, 59, 4, 3)");

        _app.Read(people => people.Rows[4].Until > people.NodeClock.GetUtcNow().AddDays(58)).ShouldBe("True");

        static int Extend(People people, int id)
        {
            if (people.Rows.Find(id) is not { } person)
                people.Rows.Add(person = new Person(id, "new") { Until = people.Now.AddDays(-1) });
            person.Until += TimeSpan.FromDays(30);
            return (person.Until - people.Now).Days;
        }
    }

    [Fact]
    public void A_command_can_remove_a_row_that_it_has_added_with_a_past_time()
    {
        _app.Do(people => (people.Rows.TryAdd(new Person(4, "new") { Until = people.Now.AddDays(-1) }),
            people.Rows.Remove(4, out var removed), removed?.Id)).ShouldBe("(True, True, 4)");
    }

    [Fact]
    public void A_build_neither_hides_nor_replaces_a_row_that_has_a_member_which_it_lacks()
    {
        using var next = new MachineTester<Notes<PinnedNote>>(
            () => new(c => new(c.Mail, IsPinned: true), note => note.Title, note => note.IsPinned));
        using var old = new MachineTester<Notes<Note>>(() => new(c => new(c.Mail), note => note.Title, _ => false));
        next.Apply(new Place(1, "pinned", 0));
        old.RestoreBackup(next.Snapshot());
        old.AdvanceTime(60.Seconds());

        old.Query(new Describe(1)).ShouldBe("pinned");
        old.Apply(new Place(1, "other", 0)).ShouldBe(false);
        Should.Throw<RequestRefusedException>(() => old.Apply(new Place(3, "pinned", 0)));
    }

    [Fact]
    public void A_step_sees_it_and_can_extend_its_life()
    {
        _app.Deploy(Indexes + (people => people.Migrate(() => people.Rows.Find(2)?.Until = default)));

        _app.Tester.Upgrade();

        _app.Read(people => IdsOf(people.Rows)).ShouldBe("1 2 3");
    }

    [Fact]
    public void It_is_absent_while_its_expiry_is_still_being_built()
    {
        using var group = new PeopleCluster(null, WithExpiry, rows: 1000);
        group.Do(people => people.Rows.Values.Select(one => one.Until = people.Now.AddDays(1)).ToList());
        group.Do(people => people.Rows[1000].Until = people.Now);

        group.DeployUntilBuilding();

        group.Read(people => (people.Rows.ContainsKey(1000), people.Rows.Count, people.Rows.Last().Key))
            .ShouldBe("(False, 999, 999)");
        group.Entries.ShouldBeLessThan(999);
    }

    [Fact]
    public void One_clock_that_is_ahead_neither_hides_a_row_nor_frees_its_key()
    {
        using var group = new PeopleCluster(WithExpiry, rows: 1);
        group.Do(people => people.Rows[1].Until = people.Now.AddMinutes(10));
        var skewed = group.Leader.Number;

        group.Cluster.SetClockSkew(skewed, TimeSpan.FromDays(1));

        group.Do(people => people.Add(1, "other")).ShouldBe("False");
        group.Cluster.RunFor(15.Seconds());
        var ask = new Ask(group.Script(people => people.Rows.Count));
        group.End(group.Cluster.Query(ask, read: new SimulatedRead(ReadConsistency.Local, Node: skewed)))
            .Output.ShouldBe("1");
    }

    [Formerly("AkkaRaft.Simulation.Tests.Indexes.DueRowTests+PinnedNote")]
    public sealed record Note(string Title);

    public sealed record PinnedNote(string Title, bool IsPinned = false);

    sealed class Notes<TNote> : TransactionalStateMachine where TNote : class
    {
        public Notes(Func<Place, TNote> create, Func<TNote, string> titleOf, Func<TNote, bool> isSpared)
        {
            var notes = Table<int, TNote>("notes");
            notes.UniqueIndex("title", titleOf);
            notes.ExpireAt(note => isSpared(note) ? default : new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero));
            Command((Place c) => notes.TryAdd(c.Id, create(c)));
            Query((Describe q) => notes.TryGetValue(q.Id, out var note) ? titleOf(note) : "none");
        }
    }
}
