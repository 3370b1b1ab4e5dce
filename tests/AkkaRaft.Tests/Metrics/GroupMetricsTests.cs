using System.Text.RegularExpressions;
using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Metrics;

/// <summary>docs/monitoring.md: each instrument, as OpenTelemetry and Prometheus show it of a real group.</summary>
[Collection(Collector.Alone)]
[Trait("Category", "Integration")]
public sealed partial class GroupMetricsTests(BusyGroup group) : IClassFixture<BusyGroup>
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    static readonly string[] PrometheusNames =
    [
        "akkaraft_access_denials_total counter",
        "akkaraft_apply_lag gauge",
        "akkaraft_archive_gaps_total counter",
        "akkaraft_archive_lag_seconds gauge",
        "akkaraft_backup_age_seconds gauge",
        "akkaraft_backup_overdue_seconds gauge",
        "akkaraft_certificate_time_left_seconds gauge",
        "akkaraft_client_operation_duration_seconds histogram",
        "akkaraft_clock_skew_seconds gauge",
        "akkaraft_commands_failed_total counter",
        "akkaraft_commit_duration_seconds histogram",
        "akkaraft_connections_replaced_total counter",
        "akkaraft_disk_free_bytes gauge",
        "akkaraft_entries_applied_total counter",
        "akkaraft_feed_changes gauge",
        "akkaraft_heap_utilization gauge",
        "akkaraft_holds gauge",
        "akkaraft_journal_write_duration_seconds histogram",
        "akkaraft_leader_changes_total counter",
        "akkaraft_machine_unhealthy gauge",
        "akkaraft_node_repairing gauge",
        "akkaraft_node_role gauge",
        "akkaraft_node_trouble gauge",
        "akkaraft_outbox_failures_total counter",
        "akkaraft_outbox_messages gauge",
        "akkaraft_peer_lag gauge",
        "akkaraft_projection_event_age_seconds gauge",
        "akkaraft_projection_offset gauge",
        "akkaraft_proposals_refused_total counter",
        "akkaraft_rows_expired_total counter",
        "akkaraft_snapshot_size_bytes gauge",
        "akkaraft_state_diverged gauge",
        "akkaraft_storage_corruptions_total counter",
        "akkaraft_storage_stalled_seconds gauge",
        "akkaraft_timers gauge",
    ];

    static readonly string[] Nodes = ["group=default node=1", "group=default node=2", "group=default node=3"];

    [Fact]
    public void Clients_report_what_became_of_their_operations() =>
        group.Collector.Collect("akkaraft.client.operation.duration").ShouldBe(new Dictionary<string, double>
        {
            ["group=default operation=command outcome=ok"] = BusyGroup.Commands,
            ["group=default operation=query outcome=ok"] = BusyGroup.Queries,
            ["group=default operation=command outcome=not_applied"] = 1,
        }, ignoreOrder: true);

    [Fact]
    public async Task Nodes_report_what_they_have_done_and_how_far_they_are()
    {
        await Eventually.Holds("all nodes have applied all", async () =>
        {
            var applied = group.Collector.Collect("akkaraft.entries.applied");
            var lag = group.Collector.Collect("akkaraft.apply.lag");
            var behind = group.Collector.Collect("akkaraft.peer.lag");
            var states = await Task.WhenAll(group.Nodes.Groups.Values.Select(node => node.GetStatus(Patience)));
            return behind.Count == 2 && behind.Values.Sum() == 0 && lag.Count == 3 && lag.Values.Sum() == 0
                && states.All(state => applied[$"group=default node={state.Node}"] == state.AppliedIndex.Value);
        });
        await Eventually.Holds("each node has a snapshot", () =>
            group.Collector.Collect("akkaraft.snapshot.size").Values.Count(size => size > 0) == 3);

        group.Collector.Collect("akkaraft.journal.write.duration").Keys.ShouldBe(Nodes, ignoreOrder: true);
        group.Collector.Collect("akkaraft.leader.changes").Keys.ShouldBe(Nodes, ignoreOrder: true);
        var commits = group.Collector.Collect("akkaraft.commit.duration");
        commits.Values.Sum().ShouldBeGreaterThanOrEqualTo(BusyGroup.Commands);
        var refused = group.Collector.Collect("akkaraft.proposals.refused").ShouldHaveSingleItem();
        refused.Key.ShouldEndWith("outcome=rejected");
        refused.Value.ShouldBe(1);
    }

    [Fact]
    public async Task One_node_leads_and_the_others_follow() =>
        await Eventually.Holds("each node has one role", () =>
        {
            var roles = group.Collector.Collect("akkaraft.node.role").Where(role => role.Value == 1)
                .Select(role => role.Key.Split('=')[^1]).Order(StringComparer.Ordinal);
            return roles.SequenceEqual(["follower", "follower", "leader"]);
        });

    /// <summary>Alerts and dashboards depend on these names.</summary>
    [Fact]
    public async Task Prometheus_sees_these_names()
    {
        var types = TypeOfMetric().Matches(await group.Scrape()).Select(type => type.Groups[1].Value);

        types.Order(StringComparer.Ordinal).ShouldBe(PrometheusNames);
    }

    /// <summary>Metrics and labels begin alike; each must be one that a real group shows.</summary>
    [Theory]
    [InlineData("docs/monitoring.md", 15)]
    [InlineData("docs/grafana.json", 15)]
    [InlineData("samples/deploy/alerts.yml", 10)]
    public async Task What_alerts_and_dashboard_ask_for_exists(string file, int atLeast)
    {
        var shown = Words().Matches(await group.Scrape()).Select(word => word.Value).ToHashSet();
        var asked = Words().Matches(RepositoryRoot.Read(file)).Select(word => word.Value).Distinct().ToList();

        asked.Count.ShouldBeGreaterThanOrEqualTo(atLeast);
        asked.Where(word => !shown.Contains(word)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_node_that_stops_takes_its_gauges_with_it()
    {
        using var collector = new Collector("stops");
        await using var cluster = new LocalCluster(1, "stops");
        await cluster.Start(1).Propose<long>(new Increase(1), Patience);
        string[] gauges = ["akkaraft.node.role", "akkaraft.apply.lag", "akkaraft.snapshot.size"];
        await Eventually.Holds("the gauges are there", () => gauges.All(gauge => collector.Collect(gauge).Count > 0));

        await cluster.Groups[1].Stop().WaitAsync(Patience);

        foreach (var gauge in gauges) collector.Collect(gauge).ShouldBeEmpty();
    }

    [GeneratedRegex(@"^# TYPE (akkaraft_\w+ \w+)", RegexOptions.Multiline)]
    private static partial Regex TypeOfMetric();

    [GeneratedRegex(@"\bakkaraft_\w+")]
    private static partial Regex Words();
}
