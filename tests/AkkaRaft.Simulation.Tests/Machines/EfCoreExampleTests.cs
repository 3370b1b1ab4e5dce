namespace AkkaRaft.Simulation.Tests.Machines.FromEfCore;

public sealed record Customer(long Id, string Email);

public sealed class Order
{
    public required Guid Id { get; init; }
    public required long CustomerId { get; init; }
    public required DateTimeOffset PlacedAt { get; init; }
    public required string Address { get; set; }
    public int Revision { get; set; }
}

public sealed record Register(string Email) : IRaftCommand<long>;
public sealed record PlaceOrder(long CustomerId, string Address) : IRaftCommand<Order>;
public sealed record ChangeAddress(Guid OrderId, string Address, int Revision);
public sealed record OrdersOf(long CustomerId, string? Continuation = null)
    : IRaftQuery<TablePage<(long, DateTimeOffset), Order>>;

public sealed class Shop : TransactionalStateMachine
{
    public Shop()
    {
        var lastId = Cell("last-customer-id", 0L);                // a sequence
        var customers = Table("customers", (Customer c) => c.Id); // a DbSet with its primary key
        var orders = Table("orders", (Order o) => o.Id);
        var byCustomer = orders.Index("customer", o => (o.CustomerId, o.PlacedAt));
        customers.UniqueIndex("email", c => c.Email);

        Command((Register c) =>
        {
            customers.Add(new Customer(++lastId.Value, c.Email));
            return lastId.Value;
        });
        Command((PlaceOrder c) =>
        {
            if (!customers.ContainsKey(c.CustomerId)) throw new RequestRefusedException("No such customer.");
            var order = new Order
            {
                Id = Guid.NewGuid(), CustomerId = c.CustomerId, PlacedAt = Clock.GetUtcNow(), Address = c.Address,
            };
            orders.Add(order);
            return order;
        });
        Command((ChangeAddress c) =>
        {
            var order = orders.Find(c.OrderId) ?? throw new RequestRefusedException("No such order.") { Status = 404 };
            if (order.Revision != c.Revision) throw new RequestRefusedException("Reload the order.") { Status = 409 };
            order.Address = c.Address;                            // saved when the handler returns
            order.Revision++;
        });
        Query((OrdersOf q) => byCustomer.Matching(q.CustomerId).Reverse().Page(20, q.Continuation));
    }
}

/// <summary>The example and the claims of docs/from-ef-core.md.</summary>
public sealed class EfCoreExampleTests
{
    [Fact]
    public void A_handler_saves_its_changes_but_a_caller_has_only_a_copy()
    {
        using var shop = new MachineTester<Shop>();
        var ann = shop.Apply(new Register("ann@example.org"));
        var order = shop.Apply(new PlaceOrder(ann, "1 Elm St"));
        shop.Apply(new ChangeAddress(order.Id, "2 Oak St", order.Revision));
        shop.Query(new OrdersOf(ann)).Rows.Single().Value.Address.ShouldBe("2 Oak St");

        shop.Query(new OrdersOf(ann)).Rows.Single().Value.Address = "changed by the caller";
        Should.Throw<RequestRefusedException>(() => shop.Apply(new ChangeAddress(order.Id, "stale", order.Revision)))
            .Status.ShouldBe(409);
        shop.Query(new OrdersOf(ann)).Rows.Single().Value.Address.ShouldBe("2 Oak St");
    }

    [Fact]
    public void A_unique_violation_is_a_refusal_and_leaves_no_gap_in_the_ids()
    {
        using var shop = new MachineTester<Shop>();
        shop.Apply(new Register("ann@example.org")).ShouldBe(1);

        var refused = Should.Throw<RequestRefusedException>(() => shop.Apply(new Register("ann@example.org")));

        refused.Status.ShouldBe(409);
        refused.Detail.ShouldBe(new DuplicateKey("customers", "email"));
        shop.Apply(new Register("Ann@example.org")).ShouldBe(2);
    }

    [Fact]
    public void A_retry_with_an_idempotency_key_gets_the_first_generated_id()
    {
        using var shop = new MachineTester<Shop>();
        var place = new PlaceOrder(shop.Apply(new Register("ann@example.org")), "1 Elm St");
        var first = shop.Apply(place.WithIdempotencyKey("cart-1"));

        shop.Apply(place.WithIdempotencyKey("cart-1")).Id.ShouldBe(first.Id);
        shop.Apply(place).Id.ShouldNotBe(first.Id);
    }

    [Fact]
    public void Pages_have_the_newest_orders_first_and_end_with_a_null_continuation()
    {
        using var shop = new MachineTester<Shop>();
        var ann = shop.Apply(new Register("ann@example.org"));
        for (var number = 1; number <= 21; number++)
        {
            shop.Apply(new PlaceOrder(ann, $"{number} Elm St"));
            shop.AdvanceTime(TimeSpan.FromSeconds(1));
        }

        var last = shop.Query(new OrdersOf(ann, shop.Query(new OrdersOf(ann)).Continuation));

        last.Rows.Single().Value.Address.ShouldBe("1 Elm St");
        last.Continuation.ShouldBeNull();
    }

    [Fact]
    public void A_duplicate_primary_key_is_a_failure_and_not_a_refusal()
    {
        using var habits = new MachineTester<Habits>();

        Should.Throw<CommandFailedException>(() => habits.Apply(new AddTeam("seeded")))
            .ShouldNotBeAssignableTo<RequestRefusedException>();
    }

    [Fact]
    public void A_scan_sees_the_row_that_its_command_has_added()
    {
        using var habits = new MachineTester<Habits>();

        habits.Apply(new AddTeam("new")).ShouldBe(["new", "seeded"]);
    }

    [Fact]
    public void Returning_an_error_commits_and_a_stored_copy_keeps_its_old_value()
    {
        using var habits = new MachineTester<Habits>();

        habits.Apply(new ScoreAndReturnFalse()).ShouldBeFalse();

        habits.Query(new PointsOfRowAndCopy()).ShouldBe([1, 0]);
    }

    public sealed record AddTeam(string Name) : IRaftCommand<string[]>;

    public sealed record ScoreAndReturnFalse : IRaftCommand<bool>;

    public sealed record PointsOfRowAndCopy : IRaftQuery<int[]>;

    public sealed record Player(string Name, [Stored] Team Team);

    public sealed record Team(string Name)
    {
        public int Points { get; set; }
    }

    public sealed class Habits : TransactionalStateMachine
    {
        public Habits()
        {
            var teams = Table("teams", (Team team) => team.Name);
            var players = Table("players", (Player player) => player.Name);
            Migration(2, () =>
            {
                teams.TryAdd(new Team("seeded"));
                players.TryAdd(new Player("ann", teams["seeded"]));
            });
            Command((AddTeam c) =>
            {
                teams.Add(new Team(c.Name));
                return teams.Values.Select(team => team.Name).ToArray();
            });
            Command((ScoreAndReturnFalse _) =>
            {
                teams["seeded"].Points++;
                return false;
            });
            Query((PointsOfRowAndCopy _) => new[] { teams["seeded"].Points, players["ann"].Team.Points });
        }
    }
}
