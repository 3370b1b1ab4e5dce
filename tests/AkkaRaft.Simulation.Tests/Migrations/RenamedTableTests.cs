using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>The next build declares the table "values" as "amounts".</summary>
public sealed class RenamedTableTests
{
    [Theory, InlineData(7, false), InlineData(7, true), InlineData(6, false), InlineData(6, true)]
    public void Both_builds_use_the_same_rows_during_the_deployment(int format, bool isEmpty)
    {
        using var group = new Deployment(Rename, table: "amounts", settings: all => all.WithMaxFormat(format));
        if (isEmpty) group.Send(new Delete("a"));

        group.Cluster.Upgrade(1);
        group.Lead(1);
        group.Send(new Get("a")).ShouldBe(isEmpty ? 0 : 1);
        group.Send(new Put("b", 2));
        group.Lead(2);
        group.Send(new Get("b")).ShouldBe(2);
        group.Deploy();

        group.Versions.ShouldBe([2, 2, 2]);
        group.Lead(1);
        group.Send(new Put("c", 3));
        (group.Send(new Get("b")), group.Send(new Get("c"))).ShouldBe((2, 3));
        group.Leader.Machine!.Replicated.Agreed!.TableKeys.Keys.ShouldNotContain("values");
    }

    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void A_rename_is_undone_with_its_migration_and_the_rows_stay_visible(RaftTableStore store)
    {
        using var group = new Deployment(Rename, shelf => shelf.Values.Add("a", 5), table: "amounts",
            settings: all => all.WithTableStore(store));

        group.Deploy();

        group.Versions.ShouldBe([1, 1, 1]);
        group.Send(new Put("b", 2));
        group.Send(new Delete("a")).ShouldBe(true);
        group.Retry();
        (group.Send(new Get("a")), group.Send(new Get("b"))).ShouldBe((5, 2));
    }

    [Fact]
    public void A_table_that_may_be_the_target_does_not_look_empty_if_the_steps_fail_without_rows()
    {
        var isServiceDown = true;
        using var group = new Deployment(_ => ObjectDisposedException.ThrowIf(isServiceDown, this), Rename,
            table: "amounts");

        group.Deploy();

        group.Try(new Get("a")).Error!.ShouldContain("unknown whether a pending Version step renames \"values\"");
        isServiceDown = false;
        group.Cluster.RunFor(11.Seconds());
        group.Try(new Get("a")).Output.ShouldBe(1);
    }

    [Fact]
    public void An_earlier_step_sees_the_rows_and_the_renaming_step_may_clear_its_target()
    {
        using var group = new Deployment(shelf => shelf.Values["b"] = shelf.Values.GetValueOrDefault("a") + 1, shelf =>
        {
            shelf.Values.Clear();
            Rename(shelf);
        }, table: "amounts");

        group.Deploy();

        (group.Send(new Get("a")), group.Send(new Get("b"))).ShouldBe((1, 2));
    }

    [Fact]
    public void A_target_with_other_keys_does_not_look_empty()
    {
        using var tester = Restored<Renumbering>();

        Should.Throw<QueryFailedException>(() => tester.Query(new Get("a"))).Message.ShouldContain("keys of String");
    }

    [Fact]
    public void A_machine_that_never_renames_gets_no_trial()
    {
        using var tester = Restored<Forgetting>();

        tester.Query(new Get("a")).ShouldBe(0);
    }

    [Fact]
    public void The_trial_runs_at_the_start_and_not_when_the_group_needs_the_node()
    {
        using var group = new Deployment(Rename, table: "amounts");

        group.Cluster.Upgrade(group.Follower);
        group.Settle();

        group.Runs.ShouldBe(1);
    }

    [Fact]
    public void No_step_runs_during_a_deployment_that_cannot_rename_a_table()
    {
        using var group = new Deployment(_ => { });

        group.Cluster.Upgrade(1);
        group.Lead(1);
        group.Send(new Put("b", 2));

        group.Runs.ShouldBe(0);
    }

    [Fact]
    public void Writes_before_and_after_a_drop_keep_their_order()
    {
        using var group = new Deployment(shelf =>
        {
            shelf.Values["b"] = shelf.Values["c"] = 2;
            shelf.Drop("values");
            shelf.Values["b"] = 3;
        });

        group.Deploy();

        "abc".Select(key => group.Send(new Get($"{key}"))).ShouldBe([0, 3, 0]);
    }

    static void Rename(Shelf shelf) => shelf.Rename("values", "amounts");

    static MachineTester<T> Restored<T>() where T : RaftStateMachine
    {
        using var old = new MachineTester<Shelf>(() => new Shelf("values"));
        old.Apply(new Put("a", 1));
        var next = new MachineTester<T>(version: 1);
        next.Restore(old.Snapshot());
        return next;
    }

    public sealed class Renumbering : TransactionalStateMachine
    {
        public Renumbering()
        {
            var amounts = Table<long, int>("amounts");
            Version(2, () => RenameTable("values", "amounts"));
            Query((Get _) => amounts.Count);
        }
    }

    public sealed class Forgetting : TransactionalStateMachine
    {
        public Forgetting()
        {
            var amounts = Table<string, int>("amounts");
            Version(2, () => throw new InvalidOperationException());
            Query((Get _) => amounts.Count);
        }
    }
}
