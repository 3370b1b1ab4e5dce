using AkkaRaft.Node;

namespace AkkaRaft.Tests.Node;

public sealed class LeaderCensusTests
{
    readonly LeaderCensus _census = new();

    [Theory, InlineData("aaaaaaa", "bcbc"), InlineData("aab", "c"), InlineData("aabc", ""), InlineData("a", "")]
    public void Groups_move_until_no_process_leads_two_more_than_another(string leaders, string targets)
    {
        foreach (var (group, leader) in leaders.Index()) Report(group, $"{leader}");

        string.Concat(leaders.Index().Where(each => each.Item == 'a').Select(each => Move(each.Index, each.Index)))
            .ShouldBe(targets);
    }

    [Fact]
    public void A_process_moves_one_group_at_a_time()
    {
        for (var group = 0; group < 6; group++) Report(group, "a");

        (Move(0, second: 0), Move(1, second: 0), Move(1, second: 1)).ShouldBe(("b", null, "c"));
    }

    [Fact]
    public void Groups_that_the_other_voters_cannot_see_do_not_count()
    {
        Report(0, "a");
        Report(1, "a", voters: "a x y");
        Report(2, "a");
        _census.Report(new GroupId("2"), null, TimeSpan.Zero);

        Move(0, second: 0).ShouldBeNull();
    }

    [Fact]
    public void A_drained_process_gets_no_other_group_until_it_has_restarted()
    {
        foreach (var (group, leader) in "abc".Index()) Report(group, $"{leader}");

        Report(2, "a");

        (Move(0, second: 9), Move(0, second: 9, fitSince: TimeSpan.FromSeconds(2))).ShouldBe((null, "c"));
    }

    void Report(int group, string leader, string voters = "a b c") =>
        _census.Report(new GroupId($"{group}"), new(leader, voters), TimeSpan.FromSeconds(1));

    string? Move(int group, int second, TimeSpan fitSince = default)
    {
        var (id, now) = (new GroupId($"{group}"), TimeSpan.FromSeconds(second));
        var leader = new LeaderFacts
            { MayRebalance = true, GroupsLed = _census.LedBy(id, "a", TimeSpan.MaxValue, now) };
        var members = "bc".Select(name => new MemberFacts(new NodeId($"{name}"))
        {
            IsFit = true,
            RunsSameBuild = true,
            IsSettled = true,
            GroupsLed = _census.LedBy(id, $"{name}", fitSince, now),
        });
        var target = PlacementPolicy.Decide(leader, [.. members])?.To.Value;
        return target is not null && _census.TryMove(id, target, now, TimeSpan.FromSeconds(1)) ? target : null;
    }
}
