using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Tests.Diagnostics;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class RosterTests
{
    // The client's settings name one node of three.
    readonly Roster _roster = new([new RaftMember(Told.Id(1), "h:1")]);

    [Fact]
    public void The_last_survivor_is_still_asked()
    {
        Hear(1).ShouldBe([]);
        Asked.ShouldBe(["1", "2", "3"]);

        Hear(3).ShouldBe(["1", "2"]);
        Asked.ShouldBe(["1", "2", "3"]);
    }

    [Fact]
    public void A_poll_without_answers_drops_no_node()
    {
        Hear(1);

        Hear().ShouldBe(["1", "2", "3"]);

        Asked.ShouldBe(["1", "2", "3"]);
    }

    /// <summary>It has no log yet, and knows no members.</summary>
    [Fact]
    public void An_answer_from_only_a_new_node_drops_no_node()
    {
        Hear(1);

        _roster.Update([Told.By(3)]).Select(node => node.Node.Value).ShouldBe(["1", "2"]);

        Asked.ShouldBe(["1", "2", "3"]);
    }

    [Fact]
    public void A_removed_node_is_not_reported_as_silent()
    {
        Hear(1);

        _roster.Update([Knows(Told.By(1, voters: 2), 2)]).Select(node => node.Node.Value).ShouldBe(["2"]);

        Asked.ShouldBe(["1", "2"]);
    }

    IEnumerable<string> Asked => _roster.ToAsk.Select(node => node.Id.Value).Order();

    IEnumerable<string> Hear(params int[] nodes) =>
        _roster.Update([.. nodes.Select(node => Knows(Told.By(node), 3))]).Select(node => node.Node.Value).Order();

    static RaftExplanation Knows(RaftExplanation told, int members) => told.With(status => status with
    {
        Configuration = new RaftConfiguration(LogIndex.Zero, true, [.. Enumerable.Range(1, members).Select(member =>
            new RaftConfigurationMember(Told.Id(member), $"h:{member}", RaftMemberRole.Voter))]),
    });
}
