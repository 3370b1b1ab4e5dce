namespace AkkaRaft.Simulation.Tests.Machines.Tracked;

public sealed record Register(string Name);

public sealed record Follow(string Name, string Other) : IRaftCommand<bool>;

public sealed record FindUser(string Name) : IRaftQuery<User?>;

public sealed class User(string name)
{
    public string Name { get; } = name;

    public HashSet<string> Follows { get; } = [];
}

public sealed class Community : TransactionalStateMachine
{
    public Community()
    {
        var users = Table("users", (User user) => user.Name);
        Command((Register c) => users.Add(new User(c.Name)));
        Command((Follow c) => users[c.Name].Follows.Add(c.Other));   // stored when the handler returns
        Query((FindUser q) => users.Find(q.Name));
    }
}

public sealed class TrackedExampleTests
{
    [Fact]
    public void A_tracked_table_opens_the_rows_of_an_untracked_one_and_stores_their_changes()
    {
        using var before = new MachineTester<Untracked>();
        using var after = new MachineTester<Community>();
        before.Apply(new Register("ann"));

        after.Restore(before.Snapshot());
        after.Apply(new Register("bob"));
        after.Apply(new Follow("ann", "bob")).ShouldBeTrue();

        after.Query(new FindUser("ann"))!.Follows.ShouldBe(["bob"]);
    }

    [Fact]
    public void A_machine_that_may_still_be_deterministic_cannot_track() =>
        Should.Throw<InvalidOperationException>(() => new MachineTester<Switching>()).Message
            .ShouldContain("remove \"since: 2\"");

    public sealed class Untracked : TransactionalStateMachine
    {
        public Untracked()
        {
            var users = Table<string, User>("users");
            Command((Register c) => users.Add(c.Name, new User(c.Name)));
        }
    }

    public sealed class Switching : TransactionalStateMachine
    {
        public Switching() : base(since: 2)
        {
            Version(2);
            Table("users", (User user) => user.Name);
        }
    }
}
