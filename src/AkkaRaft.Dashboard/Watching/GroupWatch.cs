using AkkaRaft.Model;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>Polls the nodes of one group for the dashboard, and keeps its recent events and traffic.</summary>
internal sealed class GroupWatch(RaftClient client, TimeProvider time, IEnumerable<RaftDashboardTable> tables)
{
    // A node that takes longer is shown as silent.
    static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);
    static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(50);

    readonly Timeline _timeline = new();
    readonly TrafficHistory _traffic = new();
    readonly LastAnswers _lastAnswers = new();

    readonly Roster _roster = new(client.Settings.ContactPoints);

    readonly TableWatch[] _tables =
    [
        .. tables.Where(table => table.Group is null || table.Group == client.Settings.GroupId)
            .Select(table => new TableWatch(table, client, time)),
    ];

    public async Task<GroupData> Poll()
    {
        try
        {
            return await PollNodes().NoContext();
        }
        catch (AccessDeniedException denied)
        {
            return GroupReport.OfDenial(client.Settings.ClusterId, client.Settings.GroupId, denied.Message);
        }
    }

    async Task<GroupData> PollNodes()
    {
        var reading = Task.WhenAll(_tables.Select(table => table.Poll(PollTimeout)));
        var answers = await Task.WhenAll(_roster.ToAsk.Select(Ask)).NoContext();
        var reports = answers.Select(answer => answer.Explanation).OfType<RaftExplanation>().ToList();
        var silent = _roster.Update(reports);
        var activities = answers.Select(answer => answer.Activity).OfType<RaftActivity>().ToList();
        var group = GroupReport.Of(client.Settings.ClusterId, client.Settings.GroupId, Diagnosis.Of(reports, silent));
        return group with
        {
            Nodes = _lastAnswers.Add(group.Nodes),
            Events = _timeline.Add(activities),
            Traffic = _traffic.Add(time.GetUtcNow(), activities),
            Tables = [.. (await reading.NoContext()).OfType<TableData>(), .. group.Tables],
        };
    }

    async Task<(RaftExplanation? Explanation, RaftActivity? Activity)> Ask(RaftMember node)
    {
        var began = time.GetTimestamp();
        RaftExplanation? report = null;
        try
        {
            report = await client.Status.Explain(node.Id, node.Address, PollTimeout, default).NoContext();
            var left = TimeSpan.FromTicks(Math.Max((PollTimeout - time.GetElapsedTime(began)).Ticks, MinTimeout.Ticks));
            return (report, await client.Status.GetActivity(node.Id, node.Address, left, default).NoContext());
        }
        catch (Exception cause) when (cause is IRaftFailure and not AccessDeniedException)
        {
            return (report, null);
        }
    }
}
