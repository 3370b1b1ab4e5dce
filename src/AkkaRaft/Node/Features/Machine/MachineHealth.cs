using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Monitors the state machine, reports its condition, and makes a leader that cannot serve transfer its leadership.
/// </summary>
/// <remarks>
/// A slow handler must not cause repeated elections. A command is slow on every replica: so a leader waits twice as
/// long as its followers take to report their own stall, and transfers only to one that has not. A query is slow on
/// each leader in turn: so after a stall that caused a transfer, a node tolerates one of twice that length. A
/// transactional handler is stopped instead (<see cref="HandlerStops"/>). Only if it ignores that does the leader hand
/// over, and the stall counts as a death in <see cref="FatalHandlers"/> until the handler returns.
/// </remarks>
internal sealed class MachineHealth(NodeContext context, ActiveNode node, DeterministicReplica deterministic,
    StateChecks checks, SnapshotTraffic snapshots, PendingReads reads, TransferRequests transfers,
    UnreadableRows unreadable, FatalHandlers fatal, PeerLinks peers, LeaderMigration migration, Standby standby,
    IndexUpkeep indexes, HandlerStops stops, StallBackoff backoff) : INodeFeature
{
    int _steps;
    TimeSpan _checkedAt = context.Now.Monotonic;
    TimeSpan _stalledFor;
    TimeSpan _nextTransferAt;
    bool _hasTransferred;
    bool _wasMigrating;
    bool _isStoppable;

    RaftMachineCondition Condition => deterministic.WhyInDoubt is not null ? RaftMachineCondition.InDoubt
        : checks.IsInMinority ? RaftMachineCondition.Diverged
        : _stalledFor >= StallTimeout ? RaftMachineCondition.Stalled
        : RaftMachineCondition.Healthy;

    // Steps take as long as the state is large. The time that they took must not count against the work after them,
    // which may begin before the next tick resets it.
    TimeSpan StallTimeout => _wasMigrating ? context.Settings.MigrationTimeout : context.Settings.StallTimeout;

    bool IsTransferDue => !_isStoppable && _stalledFor >= (_wasMigrating ? StallTimeout : backoff.Limit);

    public void OnTick()
    {
        var (run, isMigrating) = (context.Machine.Activity.Run, context.Machine.Activity.IsMigrating);
        var (now, steps) = (context.Now.Monotonic, context.Machine.Activity.Steps);
        if (steps != _steps || !context.Machine.IsBusy)
        {
            backoff.OnResumed(_stalledFor, _hasTransferred, now);
            (_stalledFor, _hasTransferred) = (TimeSpan.Zero, false);
        }
        else if (now - _checkedAt < (2 * HeartbeatCoalescer.QuiescentTick) + context.Settings.TickInterval)
        {
            // A longer gap was a pause of the whole process.
            _stalledFor += now - _checkedAt;
        }

        (_checkedAt, _steps) = (now, steps);
        _wasMigrating = isMigrating && (node.State.Role == RaftRole.Leader || context.Machine.Fitness.IsStandby);
        var pauses = stops.Pauses;
        _isStoppable = stops.Watch(run, _stalledFor, node.State);
        if (stops.Pauses != pauses) reads.FailPaused();
        UpdateDeaths(now);
        context.Options.Liveness?.Update(context.Machine.Activity, _isStoppable ? TimeSpan.Zero : _stalledFor,
            node.State.Role == RaftRole.Leader, ApplyBacklog.IsFull(node.State));
        Report(Condition);
    }

    public void OnApplied(EntriesApplied applied)
    {
        if (applied.Output is { } output && fatal.OnResumed(output.ResumedAt, output.StepsResumedAt))
            peers.SendHandshakes(context.Now.Monotonic, context.Self);
    }

    public void AfterMessage() => Update();

    /// <summary>Reports a new condition to the core, and starts a leadership transfer if one is due.</summary>
    public void Update()
    {
        // A deposed leader does not wait for the stall timeout, because its successor is about to get the same command.
        if (_stalledFor > TimeSpan.Zero && node.State.Role != RaftRole.Leader) CountDeath();
        // A replay that has failed before will probably fail again. If its node passed for healthy meanwhile, it would
        // take the leadership after every replay, and hold all output as soon as it got to that command.
        var condition = Condition;
        // Nor may the leadership go to a node whose machine may never return from the steps of a migration.
        var announced = condition == RaftMachineCondition.Healthy
            && (deterministic.RepeatsReplay || migration.IsEvaluating || standby.AvoidsLeading)
            ? RaftMachineCondition.Stalled
            : condition;
        if (announced != node.State.Machine)
        {
            node.Step(new MachineChanged(announced));
            Report(condition);
        }

        if ((node.State.IsStateSuspect || IsTransferDue) && context.Now.Monotonic >= _nextTransferAt
            && LeadershipTransfer.HasSuccessor(node.State)) TransferAway();
    }

    void TransferAway()
    {
        // A transfer that fails has blocked writes for an election timeout.
        _nextTransferAt = context.Now.Monotonic + (3 * context.Settings.ElectionTimeoutMax);
        _hasTransferred = IsTransferDue;
        if (_hasTransferred)
        {
            FailBlockingQuery();
            // Before the transfer, so that the successor knows of it when it gets the command.
            CountDeath();
        }

        transfers.BeginTransfer(TransferLeadership.ByItself, null);
    }

    // Its client would send the query to the next leader, and block that one too.
    void FailBlockingQuery()
    {
        if (context.Machine.Activity is { Work: MachineWork.Query } running)
            reads.OnAnswered(new QueryAnswered(running.Number, node.State.Applied, null,
                $"The query failed: {running} has blocked the leader, node {context.Id}, for "
                + $"{Phrase.Time(_stalledFor)}. Nothing was changed. Make the query do less, or raise "
                + $"{context.Settings.PathOf(SettingKeys.StallTimeout)}."));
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
        var isFinal = context.Machine.Activity.IsMigrating && _stalledFor >= context.Settings.MigrationTimeout;
        // After any progress since the last tick, the current run is not the one that has stalled.
        if (context.Machine.Activity.Steps == _steps && fatal.CountCurrentRun(context.Machine.Activity, isFinal))
            peers.SendHandshakes(context.Now.Monotonic, context.Self);
    }

    void Report(RaftMachineCondition condition)
    {
        var before = context.Machine.Status;
        var problem = condition switch
        {
            RaftMachineCondition.InDoubt => deterministic.WhyInDoubt,
            RaftMachineCondition.Diverged => "a state check has found this replica in the minority, so it serves no "
                + "linearizable read and no snapshot. Run akkaraft verify, which says how to repair that.",
            RaftMachineCondition.Stalled => before.Condition == condition ? before.Trouble
                : $"its state machine has been stuck in {context.Machine.Activity} for more than "
                + $"{Phrase.Time(StallTimeout)}. The node applies no entry and answers no query "
                + "meanwhile. If that code never returns, fix it and restart the process.",
            // The replay has yet to show whether the cause is gone.
            _ when deterministic.IsReplaying => before.Trouble,
            _ => standby.Problem ?? deterministic.Problem ?? snapshots.Problem ?? fatal.Problem
                ?? unreadable.Problem ?? reads.Problem ?? checks.Problem ?? indexes.Problem ?? stops.Problem,
        };
        var (fitness, build) = (context.Machine.Fitness, standby.Finding);
        if ((condition, problem, fitness.Why, build, fatal.HeldTypes)
            == (before.Condition, before.Trouble, before.Standby, before.HeldBuild, before.HeldHandlers)) return;
        context.Machine.Status = new RaftMachineStatus(condition, problem)
            { Standby = fitness.Why, HeldBuild = build, HeldHandlers = fatal.HeldTypes };
        if (problem == before.Trouble) return;
        context.Log.Log(problem is null ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, "node {0}: {1}", context.Id,
            problem ?? "its state machine is running again");
    }
}
