using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>A deterministic handler fails if it changes an object of a table, and does not write it back.</summary>
public sealed class DeterministicLostChangeTests : IDisposable
{
    readonly MachineTester<Shelves> _tester = new();

    public DeterministicLostChangeTests() => Run(shelves => shelves.Items[1] = new Item(1));

    public void Dispose() => _tester.Dispose();

    [Theory, InlineData(Formats.Integrity, false), InlineData(Formats.SafeDefaults, true)]
    public void All_replicas_roll_it_back_from_the_format_that_they_all_know(int format, bool fails)
    {
        List<Shelves> machines = [];
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () =>
            {
                machines.Add(new Shelves { Handler = shelves => shelves.Count.Value = ++shelves.Last.Value.Group });
                return machines[^1];
            },
            Settings = settings => settings.WithMaxFormat(format),
        });
        cluster.Start();
        cluster.RunFor(5.Seconds());
        cluster.RunUntil(Converged);

        cluster.SendUntilDone(new Do());
        cluster.RunUntil(Converged);

        machines.Count(machine => machine.Count.Value == 1).ShouldBe(fails ? 0 : 3);
    }

    [Fact]
    public void A_change_in_place_fails()
    {
        Error(shelves => shelves.Count.Value = ++shelves.Items[1].Group).ShouldMatch("\"items\".*AsNoTracking");
        Error(shelves => shelves.Items.Values.Sum(item => ++item.Group)).ShouldContain("its key, 1,");
        Error(shelves => shelves.Last.Value.Group = 1).ShouldContain("\"last\"");
        Error(shelves => (shelves.Items[2] = new Item(2)).Group = 1).ShouldContain("its key, 2,");

        Run(shelves => shelves.Items[1].Group + shelves.Count.Value).ShouldBe(0);
    }

    [Fact]
    public void A_change_fails_although_another_copy_of_the_row_is_read_or_written()
    {
        Error(shelves => ++shelves.Items[1].Group + shelves.Items[1].Group).ShouldContain("did not write it back");
        Error(shelves =>
        {
            shelves.Items[1].Group++;
            return shelves.Items.Update(1, Ranked);
        }).ShouldContain("did not write it back");
    }

    [Fact]
    public void A_write_back_a_successor_a_removal_or_a_scratch_copy_is_no_lost_change()
    {
        Run(shelves => shelves.Items[1].Group + shelves.Items.Update(1, Ranked).Rank);
        Run(shelves => shelves.Items.Update(1, Ranked).Rank + shelves.Items.Update(1, Ranked).Rank).ShouldBe(5);
        Run(shelves => shelves.Items.Update(1, item => Ranked(item) with { Group = 1 }));
        Run(shelves => shelves.Items.AsNoTracking()[1].Group = shelves.Last.AsNoTracking().Value.Group = 5);
        Run(shelves => (shelves.Items.AsNoTracking()[1] = Ranked(shelves.Items[1])).Group = 5);
        Run(shelves => shelves.Last.Value = Ranked(shelves.Last.Value));
        Run(shelves => shelves.Items.Remove(shelves.Items[1].Group++)).ShouldBe(true);
        Run(shelves => shelves.Items[1] = new Item(1));
        Run(shelves => shelves.Items.Remove(1, out var item) && Ranked(item).Rank == 1).ShouldBe(true);
    }

    [Fact]
    public void A_command_that_has_thrown_does_not_fail_the_next()
    {
        Error(shelves => shelves.Items[1 + ++shelves.Items[1].Group]).ShouldContain("has no key");

        Run(shelves => shelves.Items[1].Group).ShouldBe(0);
    }

    [Fact]
    public void A_getter_that_creates_its_value_changes_nothing()
    {
        Run(shelves => shelves.Posts[1] = new Post());

        Run(shelves => shelves.Posts[1].Tags.Count).ShouldBe(0);
        Error(shelves => shelves.Posts[1].Tags.Add("new")).ShouldContain("did not write it back");
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_version_step_fails_unless_it_writes_its_change_back(bool writesBack)
    {
        using var tester = new MachineTester<Shelves>(() => new Shelves(step: shelves =>
        {
            foreach (var (key, item) in shelves.Items.ToList())
            {
                item.Group = 7;
                if (writesBack) shelves.Items[key] = item;
            }
        }), version: 1);
        tester.Machine.Handler = shelves => shelves.Items[1] = new Item(1);
        tester.Apply(new Do());

        if (writesBack)
        {
            tester.Upgrade();
            tester.Machine.Items[1].Group.ShouldBe(7);
        }
        else
        {
            Should.Throw<Exception>(() => tester.Upgrade()).Message.ShouldMatch("The step changed .*its key, 1,");
        }
    }

    static Item Ranked(Item item)
    {
        item.Rank = (item.Rank ?? 0) + 1;
        return item;
    }

    object? Run(Func<Shelves, object?> handler)
    {
        _tester.Machine.Handler = handler;
        return _tester.Apply(new Do());
    }

    string Error(Func<Shelves, object?> handler) => Should.Throw<CommandFailedException>(() => Run(handler)).Message;

    sealed class Shelves : TableStateMachine
    {
        public Shelves()
            : this(step: null)
        {
        }

        public Shelves(Action<Shelves>? step)
        {
            if (step is not null) Version(2, () => step(this));
            Items = Table<int, Item>("items");
            Posts = Table<int, Post>("posts");
            Count = Cell("count", 0);
            Last = Cell("last", new Item(0));
            Command((Do _) => Handler(this));
        }

        public Table<int, Item> Items { get; }

        public Table<int, Post> Posts { get; }

        public Cell<int> Count { get; }

        public Cell<Item> Last { get; }

        public Func<Shelves, object?> Handler { get; set; } = _ => null;
    }
}
