using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Counts the runs of handlers in which leaders have died or hung. A client's retries, or a timer that is still due,
/// would take such a run to every leader in turn. After two deaths in the whole group, a run is withheld.
/// </summary>
/// <remarks>
/// One death proves nothing, because a process may be killed from outside at any moment. Each node reports only its
/// own deaths, in every handshake, and a report replaces the one before it. So no death counts twice, and the group
/// forgets a death when its node does (<see cref="HandlerMarker"/>). The count is not replicated state: a leader that
/// lacks a report only dies once more, and then knows of its own death.
/// </remarks>
internal sealed class FatalHandlers
{
    const int FatalDeaths = 2;
    const int MaxNamed = 4;

    /// <summary>Far more than a group has members.</summary>
    const int MaxReporters = 256;

    /// <summary>Long enough for an alert. After that the log and a held timer remain.</summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromHours(1);

    readonly NodeId _self;
    readonly HandlerMarker? _marker;
    readonly TimeProvider _time;
    readonly SortedDictionary<NodeId, IReadOnlyList<HandlerDeath>> _deaths = [];
    (MachineActivity?, int Steps) _counted;
    (string? Text, long At) _problem;

    public FatalHandlers(NodeId self, HandlerMarker? marker, TimeProvider time)
    {
        (_self, _marker, _time) = (self, marker, time);
        OnReport(self, marker?.Deaths ?? []);
    }

    /// <summary>This node's latest deaths, oldest first.</summary>
    public IReadOnlyList<HandlerDeath> Own => _deaths.GetValueOrDefault(_self, []);

    public ImmutableHashSet<long> Runs { get; private set; } = [];

    /// <summary>Names the handlers of fatal runs; null if none was found recently.</summary>
    public string? Problem =>
        _problem.Text is { } text && _time.GetElapsedTime(_problem.At) < ReportedFor ? text : null;

    /// <summary>Counts the run that the state machine is in, if any, as a death of this node.</summary>
    /// <returns>Whether that is news for the peers.</returns>
    public bool CountCurrentRun(MachineActivity activity)
    {
        if (activity.Work != MachineWork.Transaction || _counted == (activity, activity.Steps)) return false;
        _counted = (activity, activity.Steps);
        OnReport(_self,
            [.. Own.TakeLast(HandlerDeath.MaxPerNode - 1), new HandlerDeath(activity.Number, activity.ToString())]);
        _marker?.Store(Own);
        return true;
    }

    public void OnReport(NodeId node, IReadOnlyList<HandlerDeath> deaths)
    {
        if (deaths.Count == 0) _deaths.Remove(node);
        else if (_deaths.Count < MaxReporters || _deaths.ContainsKey(node))
            _deaths[node] = [.. deaths.TakeLast(HandlerDeath.MaxPerNode)];

        var fatal = _deaths.SelectMany(report => report.Value, (report, death) => (Node: report.Key, Death: death))
            .GroupBy(each => each.Death.Run).Where(run => run.Count() >= FatalDeaths).ToList();
        if (fatal.Count == 0) _problem = default;
        // Reports arrive in any order after a restart, so a run that is new here need not be the latest.
        if (fatal.Exists(run => !Runs.Contains(run.Key)))
            _problem = (Explain(fatal.OrderBy(run => Runs.Contains(run.Key))
                .DistinctBy(run => run.First().Death.Handler).Take(MaxNamed)
                .Select(run => $"one run of {QuotedError.Short(run.First().Death.Handler)} (node "
                    + $"{string.Join(", node ", run.Select(each => each.Node))})")), _time.GetTimestamp());
        Runs = [.. fatal.Select(run => run.Key)];
    }

    static string Explain(IEnumerable<string> runs) =>
        $"leaders have died or hung in {string.Join(", and in ", runs)}. The group does not repeat such a run: a "
        + "command fails, a timer is held, and an outbox message is kept as failed. Check the handler for a stack "
        + "overflow, an endless loop, a blocking call, or running out of memory, and deploy a fix.";
}
