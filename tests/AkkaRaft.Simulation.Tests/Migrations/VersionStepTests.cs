using AkkaRaft.Simulator;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>A transactional machine has no <c>Version</c> steps, but its data may be from a build that had.</summary>
public sealed class VersionStepTests
{
    [Fact]
    public void One_error_lists_each_step_and_handler_with_what_to_write()
    {
        var error = Should.Throw<InvalidOperationException>(() => new MachineTester<Stepping>(() => new(since: 1)));

        error.Message.ShouldContain("Write Migration(2, step) instead of Version(2, step)");
        error.Message.ShouldContain("Write Migration(3, step) instead of Version(3, step)");
        error.Message.ShouldContain($"Remove \"since: 2\" from the handler of {typeof(Put)}");
        error.Message.ShouldContain($"Remove \"since: 3\" from the handler of {typeof(Get)}");
    }

    [Fact]
    public void Up_to_its_switch_a_machine_keeps_its_steps_and_handlers()
    {
        var error = Should.Throw<InvalidOperationException>(() => new MachineTester<Stepping>(() => new(since: 2)));

        error.Message.ShouldNotMatch(@"Version\(2|Remove");
        // Without any since, the handler would also replay the commands of version 1.
        error.Message.ShouldContain($"\"since: 2\" instead of \"since: 3\" for the handler of {typeof(Get)}");

        using var switched = new MachineTester<Stepping>(() => new(since: 3));

        switched.Query(new Get("a")).ShouldBe(3);
    }

    [Fact]
    public void An_agreement_of_format_6_runs_the_step_of_the_Migration_on_each_node()
    {
        using var old = new MachineTester<Shelf>(() => new Shelf("values"));
        old.Apply(new Put("a", 1));
        using var next = new MachineTester<Shelf>(() => new Shelf("amounts", shelf =>
        {
            shelf.Rename("values", "amounts");
            shelf.Values["a"] = shelf.Values.GetValueOrDefault("a") + 10;
        }), version: 1);
        next.Restore(old.Snapshot());
        var state = next.Machine.Replicated;
        var id = new EntryId(state.Applied.Next, state.Term);
        var entry = new AgreementEntry(id, next.Time, state.Agreed! with { Version = 2 })
            { Moment = new LogMoment(Formats.Containment, TimeSpan.Zero) };

        next.Machine.Replica.Entries.Apply([new CommittedEntry(entry, WantsResult: false)]).Fault.ShouldBeNull();

        next.Upgrade();
        next.Query(new Get("a")).ShouldBe(11);
    }

    [Theory]
    [InlineData(1, true, "has served with Version(2), but the group is still in version 1")]
    [InlineData(1, false, null), InlineData(2, true, null)]
    public void A_build_that_has_served_ahead_of_its_step_is_a_finding_until_it_is_finished_or_rolled_back(
        int version, bool isLatest, string? finding)
    {
        var findings = Review(version, Served(isLatest ? SectionState.Latest : SectionState.Earlier, 1, 2));

        if (finding is null) findings.ShouldBeEmpty();
        else findings.ShouldHaveSingleItem().ShouldContain(finding);
    }

    [Fact]
    public void A_step_that_was_rolled_back_before_it_ran_is_late_after_a_higher_one() =>
        Review(version: 3, Served(SectionState.Earlier, 1, 2), Served(SectionState.Latest, 1, 3))
            .ShouldHaveSingleItem().ShouldContain("would never run");

    static RecordedSection Served(SectionState state, params int[] versions) => new(MachineSchema.Steps,
        new SchemaSection(string.Join('\n', versions.Select(version => $"{SchemaSection.Step}{version}"))), state);

    static List<string> Review(int version, params RecordedSection[] record)
    {
        using var build = new MachineTester<Shelf>(() => new Shelf("values", _ => { }, _ => { }));
        var review = new SchemaReview(build.Machine.Definition, build.Machine.Replica.Trial.Schema, record,
            TimeProvider.System) { Version = version };
        return [.. review.Run().Select(suspicion => suspicion.Why)];
    }

    sealed class Stepping : TransactionalStateMachine
    {
        public Stepping(int since) : base(since)
        {
            Version(2, () => { });
            Version(3, () => { });
            Version(4);
            Command((Put _) => { });
            Command((Put _) => { }, since: 2);
            Query((Get _) => 3, since: 3);
        }
    }
}
