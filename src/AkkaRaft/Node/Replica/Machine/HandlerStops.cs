using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Stops a transactional handler at its time limit, and pauses a type that has to be stopped again.</summary>
/// <remarks>
/// Stopping alone is too little: each retry of an endless request would take the machine's only thread for the whole
/// limit, for as long as calls arrive. The pause is not replicated, so another leader tries the type again.
/// </remarks>
internal sealed class HandlerStops(NodeContext context, FatalHandlers fatal)
{
    /// <summary>A run that ignores its stop for this long hangs.</summary>
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // By RunningHandler.Type. Only the recent ones.
    readonly Dictionary<object, StoppedType> _types = [];
    (HandlerRun? Run, TimeSpan After) _stopped;

    /// <summary>Names the paused types, or else one that was stopped recently; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Grows whenever a pause begins. It is no event, because this class outlives its readers.</summary>
    public int Pauses { get; private set; }

    TimeSpan StallTimeout => context.Settings.StallTimeout;

    /// <summary>The longest limit of a run, and the length of a pause.</summary>
    TimeSpan Longest => MachineLiveness.StallsUntilHung * StallTimeout;

    public bool IsPaused(Type query) => _types.Count > 0 && _types.GetValueOrDefault(query).IsPaused;

    /// <summary>Stops the run if it has reached its limit. Call it at each tick.</summary>
    /// <param name="run">What the state machine is running; null if that cannot be stopped.</param>
    /// <param name="ranFor">For how long, without the pauses of the process.</param>
    /// <param name="node">The node's state.</param>
    /// <returns>Whether the run does not count as a hang yet.</returns>
    public bool Watch(HandlerRun? run, TimeSpan ranFor, NodeState node)
    {
        if (_types.Count > 0) Review();
        var activity = context.Machine.Activity;
        // However short such a run is, no caller is to blame. Filling and unwinding a stack can take 300 ms.
        if (activity.TakeTooDeep() is { } recursive)
            Count(recursive, "was stopped, because it has used up its stack. Check it for an endless recursion");
        if (run is null || ranFor == TimeSpan.Zero) return run is not null;
        if (run == _stopped.Run) return ranFor < _stopped.After + Grace;

        // If the stop succeeds, the machine was still in this run when its work and its handler were read.
        var (limit, advice) = LimitOf(run.Claim, activity.Work == MachineWork.Query, node);
        if (ranFor < limit) return true;
        var handler = activity.Handler;
        _stopped = (run, ranFor);
        advice ??= $"raise {context.Settings.PathOf(SettingKeys.StallTimeout)}";
        var why = $"was stopped after {Phrase.Time(ranFor)}. Check it for an endless loop, or {advice}";
        // A short run proves only that its caller was impatient.
        if (run.TryStop(new TimeoutException($"The handler {why}.")) && 2 * ranFor >= StallTimeout) Count(handler, why);
        return true;
    }

    /// <returns>No advice if only the setting would raise the limit.</returns>
    (TimeSpan Limit, string? Advice) LimitOf(WorkClaim? request, bool isQuery, NodeState node)
    {
        var usual = node.IsOnlyVoter || (isQuery && node.Role != RaftRole.Leader) ? Longest : 2 * StallTimeout;
        // Nobody waits for a timer or a delivery, but all commands wait behind it.
        if (request is not { BeganAt: { } began }) return (usual, null);
        var patience = request.IsCanceled ? TimeSpan.Zero : request.ExpiresAt - began;
        if (isQuery) return patience < usual ? (patience, "pass a longer timeout") : (usual, "use LongQuery");
        // A command outlives its caller, because a retry with an idempotency key expects its result.
        return patience >= Longest || usual == Longest ? (Longest, null)
            : (patience > usual ? patience : usual, "pass a longer timeout");
    }

    void Count(RunningHandler stopped, string why)
    {
        var (type, handler) = stopped;
        context.Log.Warning("node {0}: {1} {2}.", context.Id, handler, why);
        // Without a name for the type, a pause would hit all commands of its serializer.
        var pauses = _types.ContainsKey(type) && type is not 0L;
        _types[type] = new StoppedType(handler, context.Monotonic, pauses);
        if (pauses) Pauses++;
        Publish();
    }

    // A type is remembered for twice a pause, so that its first stop after a pause begins the next one.
    void Review()
    {
        var (now, hasChanged) = (context.Monotonic, false);
        foreach (var (type, stopped) in _types.ToList())
        {
            if (now - stopped.At >= 2 * Longest) _types.Remove(type);
            else if (stopped.IsPaused && now - stopped.At >= Longest) _types[type] = stopped with { IsPaused = false };
            else continue;
            hasChanged = true;
        }

        if (hasChanged) Publish();
    }

    void Publish()
    {
        var paused = _types.Where(each => each.Value.IsPaused).ToList();
        fatal.Pause([.. paused.Select(each => each.Key).OfType<long>()]);
        Problem = paused.Count > 0
            ? $"it has paused {Names(paused)} for {Phrase.Time(Longest)}, because two runs had to be stopped. Such "
            + "requests fail, and their timers wait. Check the handler for an endless loop, or make it do less."
            : _types.Count > 0
            ? $"it has had to stop {Names(_types)}. Check the handler for an endless loop, or make it do less."
            : null;

        static string Names(IEnumerable<KeyValuePair<object, StoppedType>> types) =>
            QuotedError.Short(string.Join(" and ", types.Select(each => each.Value.Handler)));
    }

    readonly record struct StoppedType(string Handler, TimeSpan At, bool IsPaused);
}
