namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>A change that nothing would store fails its command or its step, in every run and for every row.</summary>
public sealed class LostChangeTests : IDisposable
{
    readonly MachineTester<Shelves> _tester = new();

    public LostChangeTests() => Run(shelves => shelves.Items[1] = new Item(1));

    public void Dispose() => _tester.Dispose();

    [Fact]
    public void A_change_in_place_fails_in_every_run()
    {
        for (var run = 0; run < 200; run++) Run(shelves => shelves.Items[1]);

        Error(shelves => shelves.Counts[1] = ++shelves.Items[1].Group).ShouldMatch("\"items\".*AsNoTracking");

        Run(shelves => shelves.Items[1].Group + shelves.Counts.Count).ShouldBe(0);
    }

    [Fact]
    public void A_change_fails_although_the_object_is_returned_or_stored_elsewhere()
    {
        Error(Changed).ShouldContain("\"items\"");
        Error(shelves => shelves.Items[2] = Changed(shelves)).ShouldContain("\"items\"");

        static Item Changed(Shelves shelves)
        {
            shelves.Items[1].Notes.Add("new");
            return shelves.Items[1];
        }
    }

    [Fact]
    public void A_change_after_the_write_fails() =>
        Error(shelves => (shelves.Items[2] = new Item(2)).Group = 1).ShouldContain("\"items\"");

    [Theory, InlineData(false), InlineData(true)]
    public void The_error_for_a_written_object_that_shares_a_list_first_advises_a_copy(bool isLazy) => Error(shelves =>
    {
        List<int> cart = [1, 2];
        shelves.Drafts[1] = new Order(1) { Lines = isLazy ? cart.Select(line => line) : cart };
        return cart.Remove(1);
    }).ShouldMatch("after writing it.*ToList.*assign");

    [Fact]
    public void A_written_query_that_writes_fails_instead_of_running_again() => Error(shelves =>
        shelves.Drafts.TryAdd(1, new Order(1)
        {
            Lines = Enumerable.Range(0, 2).Select(line => shelves.Counts[line] = shelves.Counts.Count),
        })).ShouldContain("ToList()");

    [Fact]
    public void A_getter_that_creates_its_value_changes_nothing()
    {
        Run(shelves => (shelves.Posts[1] = new Post { Replies = [new Post(), new Post()] }).Tags.Count);

        Run(shelves => shelves.Posts[1].Tags.Count + shelves.Posts[1].Length).ShouldBe(4);
        Run(shelves => shelves.Posts[1].Replies[1].Tags.Count + shelves.Pinned.Value.Tags.Count).ShouldBe(0);
    }

    [Fact]
    public void A_getter_that_creates_its_value_hides_no_change()
    {
        Run(shelves => shelves.Posts.TryAdd(1, new Post { Replies = [new Post()] }));

        Error(shelves => shelves.Posts[1].Replies[0].Tags.Add("new")).ShouldContain("did not write it back");
        Error(shelves => shelves.Posts[1].Text += shelves.Posts[1].Length).ShouldContain("did not write it back");
        Error(shelves => shelves.Posts[1].NextView).ShouldContain("did not write it back");
    }

    [Fact]
    public void A_change_of_a_cell_fails_before_and_after_its_first_write()
    {
        Error(shelves => shelves.Last.Value.Group = 1).ShouldContain("\"last\"");
        Run(shelves => shelves.Last.Value = new Item(1));
        Error(shelves => shelves.Last.Value.Group = 1).ShouldContain("\"last\"");
    }

    [Fact]
    public void A_scratch_copy_may_change_and_stores_nothing()
    {
        Run(shelves => shelves.Items.AsNoTracking()[1].Group = shelves.Last.AsNoTracking().Value.Group = 5);
        Run(shelves => (shelves.Items.AsNoTracking()[2] = shelves.Last.AsNoTracking().Value = new Item(2)).Group = 5);

        Run(shelves => shelves.Items.Values.Sum(item => item.Group) + shelves.Last.Value.Group).ShouldBe(0);
    }

    [Fact]
    public void A_change_of_an_array_of_bytes_fails()
    {
        Run(shelves => shelves.Blobs[1] = [1, 2]);
        Run(shelves => (int)shelves.Blobs[1][0]).ShouldBe(1);

        Error(shelves => (int)++shelves.Blobs[1][0]).ShouldContain("\"blobs\"");
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_step_fails_if_it_changes_a_row_long_after_reading_it(bool renames)
    {
        Run(shelves => Enumerable.Range(2, 3000).Count(id => shelves.Items.TryAdd(id, new Item(id))));

        StepError(shelves =>
        {
            shelves.Items.Values.ToList()[1999].Group = 1;
            if (renames) shelves.RenameItems();
        }).ShouldContain("its key, 2000,");
    }

    [Fact]
    public void A_step_fails_if_it_changes_an_object_after_writing_it() =>
        StepError(shelves => (shelves.Items[2] = new Item(2)).Group = 1)
            .ShouldContain("its key, 2,");

    [Fact]
    public void A_query_in_a_tracked_row_fails_and_names_its_member()
    {
        List<int> cart = [1, 2];
        Run(shelves => shelves.Orders.TryAdd(new Order(1) { Lines = cart.Select(line => line).ToList() }));

        Error(shelves => shelves.Orders.TryAdd(new Order(2) { Lines = cart.Select(line => line) }))
            .ShouldMatch("Order.Lines.*ToList");
        Error(shelves => (shelves.Orders[1].Lines = cart.Skip(1)).Count()).ShouldMatch("Order.Lines.*ToList");
        Error(shelves => (shelves.Orders[1].Lines = shelves.Items.Keys).Count()).ShouldMatch("Order.Lines.*ToList");

        Run(shelves => shelves.Orders.Values.Sum(order => order.Lines.Count())).ShouldBe(2);
    }

    [Fact]
    public void A_query_in_a_tracked_row_fails_a_step() =>
        StepError(shelves => shelves.Orders.Add(new Order(1) { Lines = shelves.Items.Keys.Skip(1) }))
            .ShouldContain("Order.Lines");

    string StepError(Action<Shelves> step)
    {
        using var next = new MachineTester<Shelves>(() => new Shelves(step), version: 1);
        next.Restore(_tester.Snapshot());
        return Should.Throw<StateMachineFailedException>(() => next.Upgrade()).Message;
    }

    object? Run(Func<Shelves, object?> handler)
    {
        _tester.Machine.Handler = handler;
        return _tester.Apply(new Do());
    }

    string Error(Func<Shelves, object?> handler) => Should.Throw<CommandFailedException>(() => Run(handler)).Message;

    public sealed record Order(int Id)
    {
        public IEnumerable<int> Lines { get; set; } = [];
    }

    sealed class Shelves : TransactionalStateMachine
    {
        public Shelves() : this(step: null)
        {
        }

        public Shelves(Action<Shelves>? step)
        {
            Items = Table<int, Item>("items");
            Table<int, Item>("renamed");
            Counts = Table<int, int>("counts");
            Blobs = Table<int, byte[]>("blobs");
            Orders = Table("orders", (Order order) => order.Id);
            Drafts = Table<int, Order>("drafts");
            Posts = Table<int, Post>("posts");
            Pinned = Cell("pinned", new Post());
            Last = Cell("last", new Item(0));
            Command((Do _) => Handler(this));
            if (step is not null) Migration(2, () => step(this));
        }

        public Table<int, Item> Items { get; }

        public Table<int, int> Counts { get; }

        public Table<int, byte[]> Blobs { get; }

        public TrackedTable<int, Order> Orders { get; }

        public Table<int, Order> Drafts { get; }

        public Table<int, Post> Posts { get; }

        public Cell<Post> Pinned { get; }

        public Cell<Item> Last { get; }

        public Func<Shelves, object?> Handler { get; set; } = _ => null;

        public void RenameItems() => RenameTable("items", "renamed");
    }
}
