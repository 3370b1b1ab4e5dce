using System.Text.RegularExpressions;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Diagnostics;

public sealed class IndexStatusTests
{
    static readonly RaftExplanation Leader = Told.ByLeader(commit: 9, stored: [9, 9, 9]);

    static readonly RaftIndexStatus Mail = new("users", "mail", RaftIndexKind.Unique)
        { IsReady = true, Percent = 100, Entries = 5000, Bytes = 300_000 };

    [Fact]
    public void The_leaders_counts_are_shown_and_marked_where_it_stops_counting()
    {
        var counted = Mail with { Duplicates = 1000, UnindexedRows = 2 };
        var expiry = new RaftIndexStatus("carts", "(expiry)", RaftIndexKind.Expiry) { Percent = 40, IsHeld = true };

        var told = Diagnosis.Of([Having(Told.By(2).Follows(1), Mail), Having(Leader, counted, expiry)], []);

        TextOf(told).ShouldContain("""
            table|index|kind|state|entries|size|duplicates|unindexed
            users|mail|unique|ready|5000|300 kB|1000+|2
            carts|(expiry)|expiry|building, 40%, held|0|0 B|0
            """);
        StatusJson.Status(told)["indexes"]![0]!.ToJsonString().ShouldBe("""
            {"table":"users","name":"mail","kind":"unique","ready":true,"awaits_leader":false,"percent":100,
            "entries":5000,"bytes":300000,"duplicates":1000,"unindexed_rows":2,"held":false}
            """.ReplaceLineEndings(""));
    }

    [Fact]
    public void An_index_that_is_unique_only_in_the_build_of_a_follower_waits_for_a_leader()
    {
        var told = Diagnosis.Of(
            [Having(Leader, Mail with { Kind = RaftIndexKind.Plain }), Having(Told.By(2).Follows(1), Mail)], []);

        TextOf(told).ShouldContain("users|mail|unique|waits for a leader that declares it|");
        StatusJson.Status(told)["indexes"]!.AsArray().Select(index => (bool)index!["ready"]!).ShouldBe([true, false]);
    }

    [Fact]
    public void Without_a_leader_the_counts_are_unknown()
    {
        var told = Diagnosis.Of([Having(Told.By(1), Mail), Having(Told.By(2), Mail)], []);

        TextOf(told).ShouldContain("users|mail|unique|ready|5000|300 kB|unknown|unknown");
        StatusJson.Status(told)["indexes"]!.AsArray().ShouldHaveSingleItem()!["duplicates"].ShouldBeNull();
    }

    [Fact]
    public void A_group_without_indexes_has_no_table_of_them()
    {
        TextOf(Diagnosis.Of([Leader], [])).ShouldNotContain("duplicates");
        TextOf(Diagnosis.Of([], [Told.Silent(1)])).ShouldNotContain("duplicates");
    }

    static RaftExplanation Having(RaftExplanation node, params RaftIndexStatus[] indexes) =>
        node.With(status => status with { Indexes = indexes });

    static string TextOf(RaftDiagnosis told) => Regex.Replace(StatusText.Status(told), " {2,}", "|");
}
