using System.Diagnostics;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Counts the runs of handlers in which leaders have died or hung. A client's retries, or a timer that is still due,
/// would take such a run to every leader in turn. After two deaths in the whole group, a run is withheld.
/// After three such runs of one command type, the whole type is held, because its timers may come in thousands.
/// </summary>
/// <remarks>
/// One death proves nothing, because a process may be killed from outside at any moment. Each node reports only its
/// own deaths, in every handshake, and a report replaces the one before it. So no death counts twice, and the group
/// forgets a death when its node does (<see cref="HandlerMarker"/>). The count is not replicated state: a leader that
/// lacks a report only dies once more, and then knows of its own death.
/// <para>A run that hangs may only be waiting for a slow service. So its death is withdrawn when it returns, and until
/// then nothing is held in the replicated state. While two nodes hang, each type that hangs on either of them is
/// withheld, because its next run would block the last node of a group of three.</para>
/// </remarks>
internal sealed class FatalHandlers
{
    const int FatalDeaths = 2;
    const int DeathsOfHeldType = 3 * FatalDeaths;
    const int MaxNamed = 4;

    /// <summary>Far more than a group has members.</summary>
    const int MaxReporters = 256;

    /// <summary>Long enough for an alert. After that the log and a held timer remain.</summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromHours(1);

    readonly NodeId _self;
    readonly HandlerMarker? _marker;
    readonly TimeProvider _time;
    readonly SortedDictionary<NodeId, IReadOnlyList<HandlerDeath>> _deaths = [];
    (MachineActivity? Activity, int Steps) _counted;
    (string? Text, long At) _problem;
    string? _typeProblem;
    (LogIndex Handlers, LogIndex Steps) _resumedAt;
    ImmutableHashSet<long> _paused = [];

    public FatalHandlers(NodeId self, HandlerMarker? marker, TimeProvider time)
    {
        (_self, _marker, _time) = (self, marker, time);
        OnReport(self, marker?.Deaths ?? []);
    }

    /// <summary>This node's latest deaths, oldest first.</summary>
    public IReadOnlyList<HandlerDeath> Own => _deaths.GetValueOrDefault(_self, []);

    public WithheldRuns Withheld { get; private set; } = WithheldRuns.None;

    /// <summary>
    /// Whether the steps of this build have been fatal twice. Only a resume ends that. The reports vanish while a
    /// corrected build is deployed, and a node that still has this build must not try again then.
    /// </summary>
    public bool IsMigrationFatal { get; private set; }

    /// <inheritdoc cref="RaftMachineStatus.HeldHandlers" />
    public string? HeldTypes { get; private set; }

    /// <summary>The peers whose last report has a run that may still return.</summary>
    public IReadOnlyList<NodeId> HangingPeers { get; private set; } = [];

    /// <summary>Names the withheld types, or else the handlers of recent fatal runs; null if there are none.</summary>
    public string? Problem => _typeProblem
        ?? (_problem.Text is { } text && _time.GetElapsedTime(_problem.At) < ReportedFor ? text : null);

    /// <summary>Counts the run that the state machine is in, if any, as a death of this node.</summary>
    /// <param name="activity">The machine's activity.</param>
    /// <param name="isFinal">Whether the death stays even if the run returns.</param>
    /// <returns>Whether that is news for the peers.</returns>
    public bool CountCurrentRun(MachineActivity activity, bool isFinal = false)
    {
        // Read first: if the run ends from here on, WithdrawReturnedRun sees other steps.
        var current = (activity, activity.Steps);
        if (activity.Work != MachineWork.Transaction || (_marker?.IsDebugged() ?? Debugger.IsAttached)) return false;
        isFinal |= activity.IsAborted;
        if (_counted == current && !(isFinal && Own is [.., { MayReturn: true }])) return false;
        _counted = current;
        Store([.. Own.Where(death => !death.MayReturn).TakeLast(HandlerDeath.MaxPerNode - 1),
            new HandlerDeath(activity.Number, activity.ToString())
            {
                CommandType = activity.Transaction.CommandType,
                Applied = activity.Transaction.Applied,
                HasStalled = !activity.IsAborted,
                MayReturn = !isFinal,
            }]);
        return true;
    }

    /// <summary>Withdraws the death of a run that has hung, if the state machine has moved on since.</summary>
    /// <inheritdoc cref="CountCurrentRun" path="/returns" />
    public bool WithdrawReturnedRun()
    {
        if (_counted.Activity is not { } activity || activity.Steps == _counted.Steps) return false;
        _counted = default;
        Store([.. Own.Where(death => !death.MayReturn)]);
        return true;
    }

    /// <summary>
    /// Forgets the deaths from before an operator's resume. The index makes that safe to repeat: the replay of an old
    /// resume forgets no later death, and a node that has missed the resume cannot bring an earlier death back.
    /// </summary>
    /// <param name="handlers">The last resume of handlers, or zero.</param>
    /// <param name="steps">The last resume of steps and trials, or zero.</param>
    /// <inheritdoc cref="CountCurrentRun" path="/returns" />
    public bool OnResumed(LogIndex handlers, LogIndex steps)
    {
        if (handlers <= _resumedAt.Handlers && steps <= _resumedAt.Steps) return false;
        if (steps > _resumedAt.Steps) IsMigrationFatal = false;
        _resumedAt = (LogIndex.Max(handlers, _resumedAt.Handlers), LogIndex.Max(steps, _resumedAt.Steps));
        var before = Own.Count;
        Store([.. Own.Where(Counts)]);
        return Own.Count < before;
    }

    public void OnReport(NodeId node, IReadOnlyList<HandlerDeath> deaths)
    {
        if (deaths.Count == 0) _deaths.Remove(node);
        else if (_deaths.Count < MaxReporters || _deaths.ContainsKey(node))
            _deaths[node] = [.. deaths.TakeLast(HandlerDeath.MaxPerNode)];
        Judge();
    }

    /// <summary>Withholds the command types that <see cref="HandlerStops"/> has paused, as if they hung.</summary>
    public void Pause(ImmutableHashSet<long> types)
    {
        _paused = types;
        Judge();
    }

    bool Counts(HandlerDeath death) => death.MayReturn || death.Applied == 0 || death.Applied
        >= (death.Run == HandlerRunId.Migration ? _resumedAt.Steps : _resumedAt.Handlers).Value;

    void Store(IReadOnlyList<HandlerDeath> own)
    {
        OnReport(_self, own);
        _marker?.Store(own, isLastRunning: _counted.Activity is not null && own.Count > 0);
    }

    void Judge()
    {
        List<(NodeId Node, HandlerDeath Death)> all =
            [.. _deaths.SelectMany(report => report.Value.Where(Counts), (report, death) => (report.Key, death))];
        var runs = all.GroupBy(each => each.Death.Run).Where(run => run.Count() >= FatalDeaths).ToList();
        var fatal = runs.Where(run => run.Count(each => !each.Death.MayReturn) >= FatalDeaths)
            .Select(run => run.Key).ToImmutableHashSet();
        var types = all.Select(each => each.Death).Where(death => death.CommandType != 0)
            .GroupBy(death => death.CommandType).ToList();
        // Single crashes do not count for a type: kills from outside mostly hit the busiest handler. Nor do a run's
        // deaths beyond two, which only show that the next leader was elected before the dead nodes were back.
        var held = types.FindAll(type => DeathsOfHeldType <= type
            .Where(death => !death.MayReturn && (death.HasStalled || fatal.Contains(death.Run)))
            .GroupBy(death => death.Run).Sum(run => Math.Min(run.Count(), FatalDeaths)));
        // A node reports at most one run that may return.
        var hanging = all.Count(each => each.Death.MayReturn) < FatalDeaths ? []
            : types.FindAll(type => type.Any(death => death.MayReturn));

        if (runs.Count == 0) _problem = default;
        // Reports arrive in any order after a restart, so a run that is new here need not be the latest.
        if (runs.Exists(run => !IsKnown(run.Key)))
            _problem = (Explain(runs.OrderBy(run => IsKnown(run.Key))
                .DistinctBy(run => run.First().Death.Handler).Take(MaxNamed)
                .Select(run => $"one run of {QuotedError.Short(run.First().Death.Handler)} (node "
                    + $"{string.Join(", node ", run.Select(each => each.Node))})")), _time.GetTimestamp());
        HeldTypes = held.Count > 0 ? HandlersOf(held) : null;
        _typeProblem = held.Count > 0 ? $"the group holds all commands of the same type as in {HeldTypes}, "
                + "because leaders have died or hung in several of them. Such commands fail, and their timers are "
                + "held. Fix the cause, and then run akkaraft holds release handlers, and the same for timers."
            : hanging.Count > 0 ? $"two nodes hang in {HandlersOf(hanging)}. Until one of them returns or is "
                + "restarted, such commands fail, and their timers wait."
            : null;
        IsMigrationFatal |= FatalDeaths <= all.Count(each =>
            each.Death is { Run: HandlerRunId.Migration, MayReturn: false } death
            && death.CommandType == (_marker?.Build ?? 0));
        HangingPeers = [.. all.Where(each => each.Death.MayReturn && each.Node != _self).Select(each => each.Node)];
        Withheld = runs.Count + held.Count + hanging.Count + _paused.Count == 0 ? WithheldRuns.None : new WithheldRuns
        {
            FatalRuns = fatal,
            HeldTypes = [.. held.Select(type => type.Key)],
            Hanging = [.. runs.Select(run => run.Key).Except(fatal), .. hanging.Select(type => type.Key), .. _paused],
            Paused = _paused,
        };
    }

    bool IsKnown(long run) => Withheld.Of(run, type: 0) != Withholding.None;

    static string HandlersOf(IEnumerable<IEnumerable<HandlerDeath>> types) =>
        string.Join(", and in ", types.Take(MaxNamed).Select(type => QuotedError.Short(type.First().Handler)));

    static string Explain(IEnumerable<string> runs) =>
        $"leaders have died or hung in {string.Join(", and in ", runs)}. The group does not repeat such a run: a "
        + "command fails, a timer is held, and an outbox message is kept as failed. Check the handler for a stack "
        + "overflow, an endless loop, a blocking call, or running out of memory, and deploy a fix.";
}
