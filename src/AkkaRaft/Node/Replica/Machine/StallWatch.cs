using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Measures for how long the state machine has been stuck in one piece of work.</summary>
/// <remarks>
/// A slow handler must not cause repeated elections. A command is slow on every replica: so a leader waits twice as
/// long as its followers take to report their own stall, and transfers only to one that has not. A query is slow on
/// each leader in turn: so after a stall that caused a transfer, a node tolerates one of twice that length. A
/// transactional handler is stopped instead (<see cref="HandlerStops"/>). Only if it ignores that does the leader hand
/// over, and the stall counts as a death in <see cref="FatalHandlers"/> until the handler returns.
/// </remarks>
internal sealed class StallWatch(NodeContext context, ActiveNode node, PeerLinks peers, FatalHandlers fatal,
    HandlerStops stops, StallBackoff backoff)
{
    int _steps;
    TimeSpan _checkedAt = context.Monotonic;
    bool _hasCostElection;
    bool _wasMigrating;
    bool _isStoppable;

    /// <summary>As of the last tick, and without the pauses of the whole process.</summary>
    public TimeSpan StalledFor { get; private set; }

    /// <summary>
    /// Steps take as long as the state is large. The time that they took must not count against the work after them,
    /// which may begin before the next tick resets it.
    /// </summary>
    public TimeSpan Timeout => _wasMigrating ? context.Settings.MigrationTimeout : context.Settings.StallTimeout;

    public bool IsStalled => StalledFor >= Timeout;

    /// <summary>Whether the stall has lasted so long that a leader should hand over.</summary>
    public bool IsIntolerable => !_isStoppable && StalledFor >= (_wasMigrating ? Timeout : backoff.Limit);

    MachineActivity Activity => context.Machine.Activity;

    public void OnTick()
    {
        // Read before the progress, so that they belong to the work whose stall is measured.
        var run = Activity.Run;
        var isMigrating = Activity.IsMigrating;
        var now = context.Monotonic;
        Measure(now);
        var isLeader = node.State.Role == RaftRole.Leader;
        _wasMigrating = isMigrating && (isLeader || context.Machine.Fitness.IsStandby);
        _isStoppable = stops.Watch(run, StalledFor, node.State);
        UpdateDeaths(now);
        context.Options.Liveness?.Update(Activity, _isStoppable ? TimeSpan.Zero : StalledFor, isLeader,
            ApplyBacklog.IsFull(node.State));
    }

    public void OnApplied(EntriesApplied applied)
    {
        if (applied.Output is { } output && fatal.OnResumed(output.ResumedAt, output.StepsResumedAt))
            peers.SendHandshakes(context.Monotonic, context.Self);
    }

    /// <summary>A deposed leader does not wait, because its successor is about to get the same command.</summary>
    public void CountDeathIfDeposed()
    {
        if (StalledFor > TimeSpan.Zero && node.State.Role != RaftRole.Leader) CountDeath();
    }

    /// <summary>Call it before the transfer, so that the successor knows of the stall in time.</summary>
    public void OnHandover()
    {
        _hasCostElection = true;
        CountDeath();
    }

    void Measure(TimeSpan now)
    {
        var steps = Activity.Steps;
        var sinceLastTick = now - _checkedAt;
        if (steps != _steps || !context.Machine.IsBusy)
        {
            backoff.OnResumed(StalledFor, _hasCostElection, now);
            StalledFor = TimeSpan.Zero;
            _hasCostElection = false;
        }
        else if (sinceLastTick < (2 * HeartbeatCoalescer.QuiescentTick) + context.Settings.TickInterval)
        {
            // A longer gap was a pause of the whole process.
            StalledFor += sinceLastTick;
        }

        _checkedAt = now;
        _steps = steps;
    }

    void UpdateDeaths(TimeSpan now)
    {
        if (fatal.WithdrawReturnedRun()) peers.SendHandshakes(now, context.Self);
        // The handshake that withdraws a death may be lost, and a removed member sends none.
        foreach (var peer in fatal.HangingPeers)
        {
            if (node.State.Configuration.Find(peer) is null) fatal.OnReport(peer, []);
            else peers.RequestHandshake(peer, now, context.Self);
        }
    }

    void CountDeath()
    {
        // Steps that are too slow would otherwise block each leader in turn, for ever.
        var isFinal = Activity.IsMigrating && StalledFor >= context.Settings.MigrationTimeout;
        // After any progress since the last tick, the current run is not the one that has stalled.
        if (Activity.Steps == _steps && fatal.CountCurrentRun(Activity, isFinal))
            peers.SendHandshakes(context.Monotonic, context.Self);
    }
}
