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
        using var group = new Deployment(_ => throw new InvalidOperationException(), Rename, table: "amounts");

        group.Deploy();

        group.Try(new Get("a")).Error!.ShouldContain("unknown whether a pending Version step renames \"values\"");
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
}
