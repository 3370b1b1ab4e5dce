using AkkaRaft.Dashboard.Watching;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class TimelineTests
{
    static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;

    readonly Timeline _timeline = new();

    [Fact]
    public void Events_of_all_nodes_are_ordered_by_time_and_kept_after_their_node_has_dropped_them()
    {
        _timeline.Add([Told("1", 0, (1, 5, "a"), (2, 9, "d")), Told("2", 0, (1, 6, "b"))]);

        var events = _timeline.Add([Told("2", 0, (1, 6, "b, twice"), (2, 8, "c")), Told("1", 20, (1, 21, "e"))]);

        events.Select(happened => $"{happened.Node} {happened.Text}")
            .ShouldBe(["1 a", "2 b, twice", "2 c", "1 d", "1 e"]);
        events[0].ShouldBe(new EventData(s_start.AddSeconds(5).UtcDateTime, "1", "election", "a"));
    }

    [Fact]
    public void A_membership_change_is_listed_once()
    {
        RaftActivity[] told = [Told("1", 0, (1, 5, "voters 1, 2")), Told("2", 0, (1, 6, "voters 1, 2"))];

        _timeline.Add(told.Select(node =>
            node with { Happenings = [.. node.Happenings.Select(one =>
            one with { Kind = RaftHappeningKind.Member, MembersSince = new LogIndex(7) })] }))
            .ShouldHaveSingleItem().Node.ShouldBe("1");
    }

    [Fact]
    public void A_node_may_be_removed_twice()
    {
        var told = Told("4", 0, (1, 5, "Node 4 is no longer a member."), (9, 60, "Node 4 is no longer a member."));

        _timeline.Add([told with
            { Happenings = [.. told.Happenings.Select(one => one with { Kind = RaftHappeningKind.Member })] }])
            .Count.ShouldBe(2);
    }

    [Fact]
    public void The_newest_two_hundred_are_kept()
    {
        for (var i = 1; i <= 300; i++) _timeline.Add([Told("1", 0, (i, i, $"{i}"))]);

        var events = _timeline.Add([]);

        (events.Count, events[0].Text, events[^1].Text).ShouldBe((200, "101", "300"));
    }

    static RaftActivity Told(string node, int startedAt, params (int Number, int Second, string Text)[] happenings) =>
        new(new NodeId(node), s_start.AddSeconds(startedAt), TimeSpan.FromMinutes(1))
        {
            Happenings = [.. happenings.Select(one =>
                new RaftHappening(one.Number, s_start.AddSeconds(one.Second), RaftHappeningKind.Election, one.Text))],
        };
}
