using System.Text.RegularExpressions;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>A build that does not fit the data halts its deployment, and one that fits does not.</summary>
public sealed class WrongBuildTests
{
    static readonly Dictionary<string, Func<RaftStateMachine>> Builds = new()
    {
        ["forgotten Formerly"] = () => Shops.ForgetsFormerly(),
        ["required member"] = Shops.Insists,
        ["changed selector"] = () => Shops.WithSelector(order => order.Mail.ToUpperInvariant(), "upper case"),
        ["throwing step"] = () => Shops.InCents(() => throw new ArgumentException("A duplicate.")),
        ["late step"] = () => Shops.Deployed(shop => shop.Step(2, shop.Orders.Clear)),
        ["forgotten RenameTable"] = () => Shops.Deployed(table: "purchases"),
        ["forgotten beside a step"] = () => Shops.Deployed(shop => shop.Step(4, () => { }), "purchases"),
        ["emptying expiry"] = () => Shops.Keeps(shop => shop.Orders.ExpireAt(one => one.At.AddDays(one.KeepDays))),
        ["unreadable after its step"] = () => Shops.ForgetsFormerly(shop => shop.Step(4, () => { })),

        ["rename"] = Shops.Renames,
        ["new member"] = () => Shops.Keeps(),
        ["harmless selector"] = () => Shops.WithSelector(order => $"{order.Mail}", "interpolated"),
        ["revised selector"] = () => Shops.WithSelector(order => order.Mail.ToUpperInvariant(), "upper", revision: 2),
        ["later expiry"] = () => Shops.Deployed(shop => shop.Orders.ExpireAt(one => one.At.AddDays(1))),
        ["renamed table"] = () =>
            Shops.Deployed(shop => shop.Step(4, () => shop.Rename("orders", "purchases")), table: "purchases"),
    };

    [Theory]
    [InlineData("forgotten Formerly", "[Formerly(\"Euros\")]")]
    [InlineData("required member", "Give its parameter a default value")]
    [InlineData("changed selector", "revision: 2")]
    [InlineData("throwing step", "ArgumentException: A duplicate")]
    [InlineData("late step", "would never run")]
    [InlineData("forgotten RenameTable", "RenameTable(\"orders\", \"purchases\")")]
    [InlineData("forgotten beside a step", "RenameTable")]
    [InlineData("emptying expiry", "is due, and lacks KeepDays")]
    [InlineData("unreadable after its step", "the row with the key 1 is unreadable")]
    public void A_wrong_build_halts_at_its_first_node_and_changes_nothing(string build, string remedy)
    {
        using var group = new Rollout();
        group.Send(new Place(-100, "", 1));
        group.Settle();
        var (rows, agreed) = (group.Rows(), group.Leader.Machine!.Replicated.Agreed);

        group.Deploy(Builds[build])!.ShouldContain(remedy);

        group.Cluster.AllNodes.Select(node => node.RunsNext).ShouldBe([false, false, true]);
        group.Progress(3).Status.Holds.ShouldHaveSingleItem().Reason.ShouldContain(remedy);
        group.Send(new Describe(1)).ShouldBe("5 euros");
        group.Cluster.RollBack(3);
        group.AwaitReady(3).ShouldBeNull();
        // An index pass notes its leader in the catalog.
        group.Rows().Where(IsData).ShouldBe(rows.Where(IsData));
        group.Leader.Machine!.Replicated.Agreed.ShouldBe(agreed);

        static bool IsData(string row) => !row.StartsWith(IndexCatalog.Name, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rename"), InlineData("new member"), InlineData("harmless selector"), InlineData("revised selector")]
    [InlineData("later expiry"), InlineData("renamed table")]
    public void A_build_that_fits_is_deployed(string build)
    {
        using var group = new Rollout();
        group.Send(new Place(-100, "", 1));

        group.Deploy(Builds[build]).ShouldBeNull();

        group.Send(new Describe(1)).ShouldBe("5 euros");
        group.Status().Holds.ShouldBeEmpty();
    }

    [Fact]
    public void A_forgotten_Formerly_halts_even_while_its_table_is_empty()
    {
        using var group = new Rollout(isEmpty: true);

        group.Deploy(Builds["forgotten Formerly"])!.ShouldContain("Formerly");
    }

    [Fact]
    public void A_canary_that_has_passed_on_an_empty_table_is_judged_again_at_its_first_row()
    {
        using var group = new Rollout(isEmpty: true);
        var canary = group.Follower;
        group.Start(Builds["forgotten RenameTable"], canary);
        group.AwaitReady(canary).ShouldBeNull();

        group.Send(new Place(1, "ann", 5));

        group.AwaitReady(canary)!.ShouldContain("RenameTable");
    }

    [Fact]
    public void An_earlier_schema_is_a_finding_only_while_a_row_has_it()
    {
        using var group = new Rollout();
        group.Deploy(Builds["new member"]).ShouldBeNull();

        group.Deploy(Shops.Insists)!.ShouldContain("the row with the key 1 is unreadable");
        group.Send(new Place(1, "Ann@example.org", 6));
        group.Release(RaftHoldKind.Build);

        group.AwaitReady(3).ShouldBeNull();
    }

    [Fact]
    public void A_finding_names_everything_that_its_hash_would_override()
    {
        using var group = new Rollout();

        var halted = group.Deploy(Shops.Mangles)!;

        foreach (var part in (string[])["[Formerly(\"Mail\")]", "Mangled.Id is", "Mangled.Euros is", "revision: 2"])
            halted.ShouldContain(part, customMessage: halted);
    }

    [Fact]
    public void The_hash_overrides_the_findings_of_one_schema_and_a_rollback_is_never_refused()
    {
        string halted;
        using (var first = new Rollout()) halted = first.Deploy(Builds["forgotten Formerly"])!;

        using var group = new Rollout(accepted: Regex.Match(halted, @"accept-schema = (\w+)").Groups[1].Value);

        group.Deploy(Shops.Insists)!.ShouldContain("accept-schema");
        group.Deploy(Builds["forgotten Formerly"]).ShouldBeNull();
        group.Send(new Place(2, "bob", 7));
        group.Deploy(() => Shops.Deployed()).ShouldBeNull();
        group.Send(new Describe(1)).ShouldBe("5 euros");
        // The row that only the other build reads does not stop the next one.
        group.Deploy(Builds["new member"]).ShouldBeNull();
    }

    [Fact]
    public void Development_accepts_every_schema_but_no_failed_step()
    {
        using var group = new Rollout(nodes: 1, accepted: BuildTrial.AnySchema);

        group.Deploy(Builds["forgotten Formerly"]).ShouldBeNull();
        group.Deploy(() => Shops.Deployed()).ShouldBeNull();
        group.Deploy(Builds["throwing step"])!.ShouldContain("A duplicate");
    }

    [Theory, InlineData(1), InlineData(3)]
    public void After_a_restart_of_all_nodes_a_finding_stops_the_service_and_a_rollback_works(int nodes)
    {
        using var group = new Rollout(nodes: nodes);
        int[] all = [.. Enumerable.Range(1, nodes)];

        group.Start(Builds["changed selector"], all);
        group.Cluster.RunFor(15.Seconds());

        var refused = group.Try(new Place(2, "ann@example.org", 1));
        refused.Outcome.ShouldBe(OperationOutcome.NotDone);
        refused.Error!.ShouldContain("revision: 2");
        group.Try(new Describe(1)).Error!.ShouldContain("revision: 2");
        foreach (var node in all) group.Cluster.RollBack(node);
        group.Send(new Describe(1)).ShouldBe("5 euros");
    }

    [Fact]
    public void A_node_with_a_finding_keeps_the_majority_but_not_the_leadership()
    {
        using var group = new Rollout();
        group.Deploy(Builds["forgotten Formerly"]).ShouldNotBeNull();

        group.Cluster.CrashLeader();

        group.Send(new Place(2, "bob", 7));
        group.Leader.RunsNext.ShouldBeFalse();
    }
}
