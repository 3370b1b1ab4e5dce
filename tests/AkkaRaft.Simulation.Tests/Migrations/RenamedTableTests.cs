using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>The next build declares the table "values" as "amounts".</summary>
public sealed class RenamedTableTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void The_rows_that_the_old_build_writes_during_the_deployment_move_too(bool isEmpty)
    {
        using var group = new Deployment(Rename, table: "amounts");
        if (isEmpty) group.Send(new Delete("a"));

        group.Cluster.Upgrade(group.Follower);
        group.Settle();
        group.Send(new Put("b", 2));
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

        group.Cluster.Upgrade(group.Follower);
        group.Settle();

        group.Cluster.AllNodes[group.Follower - 1].Fitness.ShouldBe(StateMachine.FitnessKind.Unfit);
        group.Send(new Put("b", 2));
        group.Send(new Delete("a")).ShouldBe(true);
        group.Retry();
        group.Deploy();
        (group.Send(new Get("a")), group.Send(new Get("b"))).ShouldBe((5, 2));
    }

    [Fact]
    public void Steps_that_fail_without_rows_are_not_run_on_a_table_that_may_be_renamed_later()
    {
        using var tester = Restored(() => new Shelf("amounts", shelf => shelf.Values.First(), Rename));

        Should.Throw<StateMachineFailedException>(() => tester.Upgrade())
            .Message.ShouldContain("on empty tables, as in a new group, the step of version 2 has failed");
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
        using var tester = Restored(() => new Renumbering());

        Should.Throw<StateMachineFailedException>(() => tester.Upgrade())
            .Message.ShouldMatch("a later step renames .* keys of String");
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

    static MachineTester<T> Restored<T>(Func<T> make) where T : RaftStateMachine
    {
        using var old = new MachineTester<Shelf>(() => new Shelf("values"));
        old.Apply(new Put("a", 1));
        var next = new MachineTester<T>(make, version: 1);
        next.Restore(old.Snapshot());
        return next;
    }

    public sealed class Renumbering : TransactionalStateMachine
    {
        public Renumbering()
        {
            var amounts = Table<long, int>("amounts");
            Migration(2, () => amounts[0] = amounts.Count);
            Migration(3, () => RenameTable("values", "amounts"));
        }
    }
}
