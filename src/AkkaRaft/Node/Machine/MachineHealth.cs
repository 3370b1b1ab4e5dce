using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Watches the state machine, reports its condition, and makes a leader that cannot serve hand over.</summary>
/// <remarks>
/// A slow handler must not cause one election after the other. A command is slow on every replica: so a leader waits
/// twice as long as its followers take to report their own stall, and hands over only to one that has not. A query is
/// slow on each leader in turn: so a node whose machine has come back waits twice that long the next time.
/// </remarks>
internal sealed class MachineHealth(NodeContext context, ActiveNode node)
{
    static readonly TimeSpan LongestPatience = TimeSpan.FromMinutes(5);
    static readonly TimeSpan PatienceLasts = TimeSpan.FromHours(1);

    int _steps;
    TimeSpan _lookedAt = context.Now.Monotonic;
    TimeSpan _stalledFor;
    TimeSpan _patience = 2 * context.Settings.StallTimeout;
    TimeSpan _transferAt;
    TimeSpan _lastStall;
    bool _hasHandedOver;

    RaftMachineCondition Condition => node.Doubt.IsOn ? RaftMachineCondition.InDoubt
        : node.Checks.IsInMinority ? RaftMachineCondition.Diverged
        : _stalledFor >= context.Settings.StallTimeout ? RaftMachineCondition.Stalled
        : RaftMachineCondition.Healthy;

    bool IsReplaying => node.State.Applied < context.Replays.Last;

    public void OnTick()
    {
        var (now, steps) = (context.Now.Monotonic, context.Machine.Activity.Steps);
        if (steps != _steps || !context.Machine.IsBusy)
        {
            if (_stalledFor >= context.Settings.StallTimeout) _lastStall = now;
            if (now - _lastStall > PatienceLasts) _patience = 2 * context.Settings.StallTimeout;
            if (_hasHandedOver && 2 * _stalledFor <= LongestPatience) _patience = 2 * _stalledFor;
            (_stalledFor, _hasHandedOver) = (TimeSpan.Zero, false);
        }
        else if (now - _lookedAt < (2 * HeartbeatCoalescer.QuiescentTick) + context.Settings.TickInterval)
        {
            // A longer gap was a pause of the whole process.
            _stalledFor += now - _lookedAt;
        }

        (_lookedAt, _steps) = (now, steps);
        Report(Condition);
    }

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        // A replay that has failed before will probably fail again. If its node passed for healthy meanwhile, it would
        // take the leadership after every replay, and hold all output as soon as it got to that command.
        var condition = Condition;
        var announced = condition == RaftMachineCondition.Healthy && IsReplaying && context.Replays.IsRepeated
            ? RaftMachineCondition.Stalled
            : condition;
        if (announced != node.State.Machine)
        {
            node.Step(new MachineChanged(announced));
            Report(condition);
        }

        if ((node.State.IsStateSuspect || _stalledFor >= _patience) && context.Now.Monotonic >= _transferAt
            && LeadershipTransfer.HasSuccessor(node.State)) HandOver();
    }

    void HandOver()
    {
        // A transfer that fails has blocked writes for an election timeout.
        _transferAt = context.Now.Monotonic + (3 * context.Settings.ElectionTimeoutMax);
        _hasHandedOver = _stalledFor >= _patience;
        // Its client would send the query to the next leader, and block that one too.
        if (_hasHandedOver && context.Machine.Activity is { Work: MachineWork.Query } running)
            node.Requests.OnAnswered(new QueryAnswered(running.Number, node.State.Applied, null,
                $"The query failed: {running} has blocked the leader, node {context.Id}, for "
                + $"{Diagnosis.In(_stalledFor)}. Nothing was changed. Make the query do less, or raise "
                + $"{context.Settings.PathOf(SettingKeys.StallTimeout)}."));
        node.Transfers.BeginTransfer(TransferLeadership.ByItself, null);
    }

    void Report(RaftMachineCondition condition)
    {
        var before = context.Machine.Status;
        var trouble = condition switch
        {
            RaftMachineCondition.InDoubt => node.Doubt.Trouble,
            RaftMachineCondition.Diverged => "a state check has found this replica in the minority, so it serves no "
                + "linearizable read and no snapshot. Run akkaraft verify, which says how to repair that.",
            RaftMachineCondition.Stalled => before.Condition == condition ? before.Trouble
                : $"its state machine has been stuck in {context.Machine.Activity} for more than "
                + $"{Diagnosis.In(context.Settings.StallTimeout)}. The node applies no entry and answers no query "
                + "meanwhile. If that code never returns, fix it and restart the process.",
            // The replay has yet to show whether the cause is gone.
            _ when IsReplaying => before.Trouble,
            _ => node.Confirmations.Trouble ?? node.Snapshots.Trouble ?? node.Checks.Trouble,
        };
        if ((condition, trouble) == (before.Condition, before.Trouble)) return;
        context.Machine.Status = new RaftMachineStatus(condition, trouble);
        if (trouble == before.Trouble) return;
        context.Log.Log(trouble is null ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, "node {0}: {1}", context.Id,
            trouble ?? "its state machine is running again");
    }
}
