using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>
/// Judges the state machine's health. It sets the <see cref="NodeCondition"/>, and tells the core, the status and the
/// log.
/// </summary>
/// <param name="context">The node's environment.</param>
/// <param name="node">The node.</param>
/// <param name="deterministic">Knows whether the state is in doubt.</param>
/// <param name="divergence">Knows whether the state has diverged.</param>
/// <param name="stalls">Knows whether the machine is stuck.</param>
/// <param name="standby">Knows whether the build fits the data.</param>
/// <param name="fatal">Knows the command types that the group holds.</param>
/// <param name="warning">The gravest trouble of a machine that is healthy otherwise; null if there is none.</param>
internal sealed class MachineHealth(NodeContext context, ActiveNode node, DeterministicReplica deterministic,
    DivergenceWatch divergence, StallWatch stalls, Standby standby, FatalHandlers fatal, Func<string?> warning)
{
    public void OnTick() => Report(Judge());

    /// <summary>Computes the condition. The core announces a new one to the leader.</summary>
    public void Update()
    {
        stalls.CountDeathIfDeposed();
        var condition = Judge();
        // No leader of any release transfers to a node that announces a stall.
        var announced = condition == RaftMachineCondition.Healthy && ShouldNotLead()
            ? RaftMachineCondition.Stalled
            : condition;
        node.Condition = ConditionOf(condition, announced);
        if (announced == node.State.Machine) return;
        node.Step(new MachineChanged(announced));
        Report(condition);
    }

    NodeCondition ConditionOf(RaftMachineCondition judged, RaftMachineCondition announced)
    {
        var fitness = context.Machine.Fitness;
        // Such a machine responds, although its node announces a stall.
        var onlyStandsBy =
            fitness.IsStandby && judged == RaftMachineCondition.Healthy && !context.Machine.Activity.IsMigrating;
        return new NodeCondition(
            IsSuspect: judged is RaftMachineCondition.InDoubt or RaftMachineCondition.Diverged,
            WhyStandby: fitness.IsStandby ? fitness.Why ?? "" : null,
            IsStalled: announced == RaftMachineCondition.Stalled && !onlyStandsBy,
            IsDisplaced: !context.Options.Claim.IsCurrent);
    }

    RaftMachineCondition Judge()
    {
        if (deterministic.WhyInDoubt is not null) return RaftMachineCondition.InDoubt;
        if (divergence.IsInMinority) return RaftMachineCondition.Diverged;
        return stalls.IsStalled ? RaftMachineCondition.Stalled : RaftMachineCondition.Healthy;
    }

    bool ShouldNotLead()
    {
        // A replay that has failed before will probably fail again. If its node passed for healthy meanwhile, it would
        // take the leadership after every replay, and hold all output as soon as it got to that command.
        if (deterministic.RepeatsReplay) return true;
        // A machine may never return from the steps of a migration.
        return context.Machine.IsEvaluatingMigration || standby.AvoidsLeading;
    }

    void Report(RaftMachineCondition condition)
    {
        var before = context.Machine.Status;
        var problem = ProblemOf(condition, before);
        var (whyStandby, heldBuild) = (context.Machine.Fitness.Why, standby.Finding);
        if ((condition, problem, whyStandby, heldBuild, fatal.HeldTypes)
            == (before.Condition, before.Trouble, before.Standby, before.HeldBuild, before.HeldHandlers)) return;
        context.Machine.Status = new RaftMachineStatus(condition, problem)
            { Standby = whyStandby, HeldBuild = heldBuild, HeldHandlers = fatal.HeldTypes };
        if (problem == before.Trouble) return;
        context.Log.Log(problem is null ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, "node {0}: {1}", context.Id,
            problem ?? "its state machine is running again");
    }

    string? ProblemOf(RaftMachineCondition condition, RaftMachineStatus before) => condition switch
    {
        RaftMachineCondition.InDoubt => deterministic.WhyInDoubt,
        RaftMachineCondition.Diverged => "a state check has found this replica in the minority, so it serves no "
            + "linearizable read and no snapshot. Run akkaraft verify, which says how to repair that.",
        RaftMachineCondition.Stalled when before.Condition == condition => before.Trouble,
        RaftMachineCondition.Stalled => $"its state machine has been stuck in {context.Machine.Activity} for more than "
            + $"{Phrase.Time(stalls.Timeout)}. The node applies no entry and answers no query meanwhile. If that code "
            + "never returns, fix it and restart the process.",
        // The replay has yet to show whether the cause is gone.
        _ when deterministic.IsReplaying => before.Trouble,
        _ => warning(),
    };
}
