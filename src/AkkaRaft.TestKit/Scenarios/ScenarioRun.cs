using System.Diagnostics.CodeAnalysis;
using AkkaRaft.TestKit.Planning;

namespace AkkaRaft.TestKit.Scenarios;

/// <summary>
/// Executes a plan. The cluster must stay safe during the faults, and elect, serve and converge after them.
/// </summary>
internal sealed class ScenarioRun(Scenario scenario, RunPlan plan)
{
    public const string NothingHappened = "nothing happened";

    readonly List<PlannedAction> _performed = [];
    readonly Client.MessageKinds _kinds = new();

    Cluster.ISimulatedApplication? _application;

    /// <summary>Gets the cluster before its start.</summary>
    public Action<SimulatedCluster>? Made { get; init; }

    public string ReplayCommand { get; init; } = "";

    /// <summary>See <see cref="ClusterOptions.WatchThreads"/>.</summary>
    public bool WatchThreads { get; init; }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever a run throws is its result.")]
    public RunResult Go()
    {
        using var cluster = new SimulatedCluster(plan.Seed, Options());
        cluster.World.ReplayCommand = ReplayCommand;
        _application = scenario.Application?.Invoke(cluster);
        if (_application is { } application)
        {
            cluster.World.BeforeRun += application.KeepRunning;
            cluster.World.History.View.Clients.IsOfApplication = command => application.Proposes(command.Manifest);
        }

        cluster.World.History.View.Actors.ExpectsAll = scenario.FaultProfile == Faults.Calm;
        Made?.Invoke(cluster);
        SimulationFailedException? failure = null;
        try
        {
            DoPlan(cluster);
            var isHealed = TryHeal(cluster);
            foreach (var check in scenario.Checks) cluster.Check(check.Of);
            cluster.World.Archive?.Verify(isHealed);
            if (!plan.IsScript && isHealed) RequireEvents(cluster);
        }
        catch (SimulationFailedException failed)
        {
            failure = failed;
        }
        catch (Exception broken)
        {
            cluster.World.Fail("simulation", broken.ToString());
            failure = cluster.World.Failure;
        }

        return new RunResult(plan, failure, cluster.FailedVerdict, cluster.Counters, cluster.TraceHash, cluster.History)
        {
            Performed = _performed,
            StateMachine = cluster.AllNodes.Select(node => node.Machine?.GetType())
                .FirstOrDefault(type => type is not null),
        };
    }

    ClusterOptions Options() => new()
    {
        Nodes = plan.Nodes,
        Spares = plan.Spares,
        AutoJoin = plan.AutoJoin,
        Clients = plan.Clients,
        StateMachine = scenario.MakeStateMachine!,
        NextStateMachine = scenario.MakeNextStateMachine,
        PayloadTypes = scenario.KnownTypes,
        Settings = settings =>
            scenario.ChangeSettings(plan.Settings.Aggregate(settings, (all, next) => next.Apply(all))),
        Fingerprint = scenario.FingerprintOf,
        Outbox = scenario.Receiver,
        Services = scenario.Provider,
        CompareSnapshots = scenario.ComparesSnapshots,
        UpgradesLibrary = plan.UpgradesLibrary,
            HasArchive = scenario.HasArchive,
        RestartStoppedNodes = plan.RestartStoppedNodes,
        SharedDatabase = plan.SharedDatabase,
        WatchThreads = WatchThreads,
    };

    // ScriptText must print the same steps, so that a script fails like its run.
    void DoPlan(SimulatedCluster cluster)
    {
        cluster.Start();
        var at = TimeSpan.Zero;
        foreach (var action in plan.Actions)
        {
            Pass(action.At);
            if (!plan.IsScript && action.Operation is { } operation && !CanTake(cluster, operation)) continue;
            var performed = Fitted(action.Operation, cluster) is { } fitted
                ? PlannedAction.Of(action.At, fitted) with { Episode = action.Episode }
                : action;
            _performed.Add(performed);
            performed.Do(cluster);
        }

        Pass(plan.Duration);

        void Pass(TimeSpan until)
        {
            if (until > at) cluster.RunFor(until - at);
            at = until;
        }
    }

    /// <summary>Whether a client can take another operation. This limits its queue.</summary>
    static bool CanTake(SimulatedCluster cluster, PlannedOperation operation) =>
        cluster.World.ClientAt(operation.Client) is { Pending: < 3, Told: < 40 }
        && cluster.AllNodes.Any(node => node.Machine is not null);

    /// <summary>Only a running machine knows which inputs are queries. Null if the operation fits as it is.</summary>
    PlannedOperation? Fitted(PlannedOperation? planned, SimulatedCluster cluster) => planned switch
    {
        { Read: not null } when !cluster.IsQuery(planned.Input) => planned with { Read = null },
        // An actor would take a query without a marker for a command.
        { IsTold: true } when !plan.IsScript && cluster.IsQuery(planned.Input) != _kinds.Of(planned.Input).IsQuery =>
            planned with { IsTold = false },
        _ => null,
    };

    bool TryHeal(SimulatedCluster cluster)
    {
        try
        {
            if (Heal(cluster)) return true;
        }
        catch (SimulationFailedException) when (cluster.World.TryAcceptWaiting())
        {
            // The group must wait, and lose nothing.
        }

        cluster.RunUntil(Conditions.OperationsEnded);
        return false;
    }

    bool Heal(SimulatedCluster cluster)
    {
        cluster.EndFaults();
        var healed = cluster.Now + plan.HealWithin;
        if (plan.Upgrades) cluster.UpgradeAll();
        if (plan.AutoJoin && !cluster.RunUntilJoined(healed - cluster.Now)) return false;
        cluster.RunUntil(Conditions.LeaderElected, healed - cluster.Now);
        if (plan.Recovers) cluster.MendRecoveries(healed - cluster.Now);
        if (plan.WipesDisks) cluster.MendWipedDisks(healed - cluster.Now);
        if (plan.Upgrades) cluster.RunUntil(Conditions.Upgraded, healed - cluster.Now);
        // Paused or failed messages may fill the outbox, which refuses commands until the operator acts.
        cluster.Actions.RunUntilDrained(healed);
        // Each client must be served again, if need be after several tries.
        foreach (var last in plan.LastOperations) cluster.SendUntilDone(last.Input, last.Client, healed - cluster.Now);
        cluster.RunUntil(Conditions.OperationsEnded, healed - cluster.Now);
        cluster.Actions.RunUntilDrained(healed);
        // The application has its own deadline, which may be later.
        var left = healed - cluster.Now;
        _application?.RunUntilLive(healed);
        cluster.RunUntil(Conditions.Converged, left);
        return true;
    }

    static void RequireEvents(SimulatedCluster cluster)
    {
        if (cluster.Counters is { Elections: > 0, Commits: > 0, OperationsDone: > 0 }) return;
        cluster.World.Fail(NothingHappened, $"{cluster.Counters}.{cluster.World.LastError()}");
        cluster.RunFor(TimeSpan.Zero);
    }
}

/// <summary>The outcome of one run. <c>Verdict</c> is null unless a check failed.</summary>
internal sealed record RunResult(
    RunPlan Plan, SimulationFailedException? Failure, Verdict? Verdict, RunCounters Counters, ulong TraceHash,
    History History)
{
    /// <summary>The actions that ran before the end.</summary>
    public IReadOnlyList<PlannedAction> Performed { get; init; } = [];

    /// <summary>The state machine's type; null if none was made.</summary>
    public Type? StateMachine { get; init; }
}
