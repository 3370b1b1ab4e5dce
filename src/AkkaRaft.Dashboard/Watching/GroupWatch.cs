using AkkaRaft.Model;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>Looks at one group, again and again, and remembers what it has heard.</summary>
internal sealed class GroupWatch(RaftClient client, TimeProvider time, IEnumerable<RaftDashboardTable> tables)
{
    // The page goes on without the nodes that need longer.
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    static readonly TimeSpan Least = TimeSpan.FromMilliseconds(50);

    readonly Timeline _timeline = new();
    readonly TrafficHistory _traffic = new();
    readonly LastAnswers _lastAnswers = new();

    readonly Roster _roster = new(client.Settings.ContactPoints);

    readonly TableWatch[] _tables =
    [
        .. tables.Where(table => table.Group is null || table.Group == client.Settings.GroupId)
            .Select(table => new TableWatch(table, client, time)),
    ];

    public async Task<GroupData> Look()
    {
        var reading = Task.WhenAll(_tables.Select(table => table.Look(Patience)));
        var answers = await Task.WhenAll(_roster.ToAsk.Select(Ask)).NoContext();
        var told = answers.Select(answer => answer.Explanation).OfType<RaftExplanation>().ToList();
        var silent = _roster.Hear(told);
        var activities = answers.Select(answer => answer.Activity).OfType<RaftActivity>().ToList();
        var group = GroupReport.Of(client.Settings.ClusterId, client.Settings.GroupId, Diagnosis.Of(told, silent));
        return group with
        {
            Nodes = _lastAnswers.Add(group.Nodes),
            Events = _timeline.Add(activities),
            Traffic = _traffic.Add(time.GetUtcNow(), activities),
            Tables = [.. (await reading.NoContext()).OfType<TableData>()],
        };
    }

    async Task<(RaftExplanation? Explanation, RaftActivity? Activity)> Ask(RaftMember node)
    {
        var began = time.GetTimestamp();
        RaftExplanation? told = null;
        try
        {
            told = await client.Explain(node, Patience, CancellationToken.None).NoContext();
            // A node of release 0.1 names no release, and would log the question as unreadable.
            if (told.Status.Release is null) return (told, null);
            var left = Patience - time.GetElapsedTime(began);
            return (told,
                await client.GetActivity(node, left > Least ? left : Least, CancellationToken.None).NoContext());
        }
        catch (Exception cause) when (cause is IRaftFailure)
        {
            return (told, null);
        }
    }
}
