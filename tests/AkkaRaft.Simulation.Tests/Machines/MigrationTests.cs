using System.Text;

namespace AkkaRaft.Simulation.Tests.Machines;

/// <summary>A new build meets the snapshot of the one before.</summary>
public sealed class MigrationTests
{
    [Fact]
    public void Fields_move_to_tables_in_a_version_step() => Migrates<NamesInFields, NamesInTables>();

    [Fact]
    public void The_simple_form_of_snapshots_moves_to_the_streaming_form() => Migrates<NamesInFields, StreamedNames>();

    [Fact]
    public void Another_form_without_a_version_is_refused_with_the_remedy() =>
        Should.Throw<Exception>(() => Restored<NamesInFields, Guests>()).Message.ShouldContain("new Version");

    [Fact]
    public void A_changed_key_type_is_refused() =>
        Should.Throw<Exception>(() => Restored<Guests, GuestsByNumber>()).Message.ShouldContain("keys of String");

    [Fact]
    public void A_table_that_is_not_declared_is_kept_until_a_version_step_renames_it()
    {
        using var forgetful = Restored<Guests, NoGuests>();
        using var renaming = new MachineTester<Visitors>(version: 1);
        renaming.Restore(forgetful.Snapshot());
        renaming.Query(new Look()).ShouldBe("");

        renaming.Upgrade();

        renaming.Query(new Look()).ShouldBe("ann");
    }

    static void Migrates<TOld, TNew>() where TOld : RaftStateMachine where TNew : RaftStateMachine
    {
        using var tester = Restored<TOld, TNew>();
        tester.Apply("bob");
        tester.Restore(tester.Snapshot());
        tester.Upgrade();
        tester.Apply("cy");
        tester.Restore(tester.Snapshot());
        tester.Query(new Look()).ShouldBe("ann bob cy");
    }

    static MachineTester<TNew> Restored<TOld, TNew>() where TOld : RaftStateMachine where TNew : RaftStateMachine
    {
        using var old = new MachineTester<TOld>();
        old.Apply("ann");
        var next = new MachineTester<TNew>(version: 1);
        next.Restore(old.Snapshot());
        return next;
    }

    public class NamesInFields : RaftStateMachine
    {
        public NamesInFields()
        {
            Command<string>(name => Names.Add(name));
            Query((Look _) => string.Join(' ', Names));
            Snapshot(() => Names, names => Names = names);
        }

        private protected List<string> Names { get; set; } = [];
    }

    public sealed class StreamedNames : NamesInFields
    {
        public StreamedNames()
        {
            Version(2);
            Snapshot(() => Names.ConvertAll(name => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes($"{name} "))
                .ToAsyncEnumerable(), Read, since: 2);
        }

        async Task Read(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
        {
            List<byte> all = [];
            await foreach (var piece in pieces) all.AddRange(piece.Span);
            Names = [.. Encoding.UTF8.GetString([.. all]).TrimEnd().Split(' ')];
        }
    }

    public sealed class NamesInTables : TableStateMachine
    {
        List<string> _old = [];

        public NamesInTables() : base(since: 2)
        {
            Command<string>(name => _old.Add(name));
            Snapshot(() => _old, names => _old = names);

            var names = Table<string, bool>("names");
            Version(2, () =>
            {
                foreach (var name in _old) names[name] = true;
                _old = [];
            });
            Command<string>(name => { names[name] = true; }, since: 2);
            Query((Look _) => string.Join(' ', _old.Concat(names.Keys)));
        }
    }

    public sealed class Guests : TableStateMachine
    {
        public Guests()
        {
            var guests = Table<string, bool>("guests");
            Command<string>(name => guests.Add(name, true));
        }
    }

    public sealed class GuestsByNumber : TableStateMachine
    {
        public GuestsByNumber() => Table<int, bool>("guests");
    }

    public sealed class NoGuests : TableStateMachine;

    public sealed class Visitors : TableStateMachine
    {
        public Visitors()
        {
            var visitors = Table<string, bool>("visitors");
            Version(2, () => RenameTable("guests", "visitors"));
            Query((Look _) => string.Join(' ', visitors.Keys));
        }
    }
}
