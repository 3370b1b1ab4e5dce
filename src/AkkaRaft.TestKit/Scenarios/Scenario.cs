using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit;

/// <summary>
/// Describes a randomized test of a simulated cluster, for <see cref="Simulate"/>. Whatever is not set here is a
/// default, or is chosen at random from each run's seed.
/// </summary>
public sealed class Scenario
{
    readonly List<ScenarioCheck> _checks = [];
    readonly List<Type> _payloadTypes = [];

    internal Func<RaftStateMachine>? MakeStateMachine { get; private set; }

    internal Func<RaftStateMachine>? MakeNextStateMachine { get; private set; }

    internal int MinNodes { get; private set; }

    internal int MaxNodes { get; private set; }

    internal int ClientCount { get; private set; } = 1;

    internal Func<SimulationRandom, object>? Workload { get; private set; }

    internal double Rate { get; private set; } = 50;

    internal Faults FaultProfile { get; private set; } = TestKit.Faults.All;

    /// <summary>Whether the settings keep tables on disk, which needs a data folder.</summary>
    internal bool HasTablesOnDisk => ChangeSettings(
        RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft"))).TableStore == RaftTableStore.Disk;

    internal Func<RaftSettings, RaftSettings> ChangeSettings { get; private set; } = settings => settings;

    internal Func<RaftStateMachine, object?>? FingerprintOf { get; private set; }

    internal Func<object, OutboxContext, object?>? Receiver { get; private set; }

    internal IServiceProvider? Provider { get; private set; }

    internal bool ComparesSnapshots { get; private set; }

    /// <summary>For the library's own tests: some runs have the previous format, or upgrade from it.</summary>
    internal bool HasPreviousFormat { get; set; }

    internal Func<SimulatedCluster, Cluster.ISimulatedApplication>? Application { get; set; }

    /// <summary>For the library's own tests: the nodes archive their log in a store that fails.</summary>
    internal bool HasArchive { get; set; }

    /// <summary>For the library's own tests: so many clients tell bursts of messages to their actors.</summary>
    internal int ActorClients { get; private set; }

    internal bool HasAutoJoin { get; private set; }

    internal double LocalReadShare { get; private set; }

    internal TimeSpan? FaultTime { get; private set; }

    internal TimeSpan HealTime { get; private set; } = TimeSpan.FromSeconds(60);

    internal IReadOnlyList<ScenarioCheck> Checks => _checks;

    internal IReadOnlyList<Type> KnownTypes => _payloadTypes;

    /// <summary>Source text for the C# script that reproduces a failed run.</summary>
    internal ScenarioCode Code { get; private set; } = new();

    /// <summary>1 to 9 nodes. Default: random, mostly 3 or 5.</summary>
    /// <param name="count">The number.</param>
    public Scenario Nodes(int count) => Nodes(count, count);

    /// <summary>Picks the number of nodes at random for each run, within 1 to 9.</summary>
    /// <param name="min">The fewest.</param>
    /// <param name="max">The most.</param>
    public Scenario Nodes(int min, int max)
    {
        if (min < 1 || max > 9 || max < min)
            throw new ArgumentOutOfRangeException(nameof(min), (min, max), "A simulated cluster has 1 to 9 nodes.");
        (MinNodes, MaxNodes) = (min, max);
        return this;
    }

    /// <summary>The state machine under test. Required.</summary>
    /// <param name="make">Called at each start of each node, from several threads.</param>
    /// <param name="code">Set by the compiler.</param>
    public Scenario StateMachine(Func<RaftStateMachine> make, [CallerArgumentExpression(nameof(make))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(make);
        MakeStateMachine = make;
        Code = Code with { StateMachine = code };
        return this;
    }

    /// <summary>
    /// The application's next release, for <see cref="TestKit.Faults.Upgrades"/>. At the end all nodes have it, and the
    /// group must have switched to its command types and version.
    /// </summary>
    /// <param name="make">As in <see cref="StateMachine"/>.</param>
    /// <param name="code">Set by the compiler.</param>
    public Scenario NextStateMachine(Func<RaftStateMachine> make,
        [CallerArgumentExpression(nameof(make))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(make);
        MakeNextStateMachine = make;
        Code = Code with { NextStateMachine = code };
        return this;
    }

    /// <summary>See <see cref="ClusterOptions.PayloadTypes"/>.</summary>
    /// <param name="types">Added to those of earlier calls.</param>
    public Scenario PayloadTypes(params Type[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        _payloadTypes.AddRange(types);
        return this;
    }

    /// <summary>The clients and their operations. Required.</summary>
    /// <param name="count">1 to 100; each has one operation at a time.</param>
    /// <param name="workload">Generates the next command or query, using only the given random source.</param>
    /// <param name="operationsPerSecond">Of all clients together, on average, in virtual time. Default 50.</param>
    public Scenario Clients(int count, Func<SimulationRandom, object> workload, double operationsPerSecond = 50)
    {
        ArgumentNullException.ThrowIfNull(workload);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(operationsPerSecond);
        if (count is < 1 or > 100)
            throw new ArgumentOutOfRangeException(nameof(count), count, "A simulated cluster has 1 to 100 clients.");
        (ClientCount, Workload, Rate) = (count, workload, operationsPerSecond);
        return this;
    }

    /// <summary>
    /// Lets single nodes answer some queries from their own state (<see cref="ReadConsistency.Local"/>), which may be
    /// old. <see cref="Linearizability"/> leaves them out; they must agree with other answers at the same index.
    /// </summary>
    /// <param name="share">From 0 to 1. Default 0.2; without this call 0.</param>
    public Scenario LocalReads(double share = 0.2)
    {
        if (share is not (>= 0 and <= 1))
            throw new ArgumentOutOfRangeException(nameof(share), share, "A share is from 0 to 1.");
        LocalReadShare = share;
        return this;
    }

    /// <summary>The faults. Default <see cref="TestKit.Faults.All"/>.</summary>
    /// <param name="faults">A profile.</param>
    public Scenario Faults(Faults faults)
    {
        ArgumentNullException.ThrowIfNull(faults);
        FaultProfile = faults;
        return this;
    }

    /// <summary>Adds a check of what the clients saw.</summary>
    /// <param name="check">Such as <c>history => Linearizability.Of(history, model)</c>.</param>
    /// <param name="code">Set by the compiler.</param>
    public Scenario Check(Func<History, Verdict> check, [CallerArgumentExpression(nameof(check))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(check);
        _checks.Add(new ScenarioCheck(check, code));
        return this;
    }

    /// <summary>The nodes' settings. Default: the library's, with some small limits.</summary>
    /// <param name="change">Changes the settings that were chosen at random for the run.</param>
    /// <param name="code">Set by the compiler.</param>
    public Scenario Settings(Func<RaftSettings, RaftSettings> change,
        [CallerArgumentExpression(nameof(change))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(change);
        ChangeSettings = change;
        Code = Code with { Settings = code };
        return this;
    }

    /// <summary>See <see cref="ClusterOptions.Fingerprint"/>.</summary>
    /// <param name="of">Reads the state.</param>
    /// <param name="code">Set by the compiler.</param>
    public Scenario Fingerprint(Func<RaftStateMachine, object?> of,
        [CallerArgumentExpression(nameof(of))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(of);
        FingerprintOf = of;
        Code = Code with { Fingerprint = code };
        return this;
    }

    /// <inheritdoc cref="ClusterOptions.Outbox" />
    /// <param name="receiver">Gets each message that arrives.</param>
    /// <param name="code">Filled in by the compiler, for scripts.</param>
    public Scenario Outbox(Func<object, OutboxContext, object?> receiver,
        [CallerArgumentExpression(nameof(receiver))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(receiver);
        Receiver = receiver;
        Code = Code with { Outbox = code };
        return this;
    }

    /// <inheritdoc cref="ClusterOptions.Services" />
    /// <param name="services">The provider. Runs with different seeds use it at the same time.</param>
    /// <param name="code">Filled in by the compiler, for scripts.</param>
    public Scenario Services(IServiceProvider services, [CallerArgumentExpression(nameof(services))] string code = "")
    {
        ArgumentNullException.ThrowIfNull(services);
        Provider = services;
        Code = Code with { Services = code };
        return this;
    }

    /// <summary>See <see cref="ClusterOptions.CompareSnapshots"/>.</summary>
    public Scenario CompareSnapshots()
    {
        ComparesSnapshots = true;
        return this;
    }

    /// <summary>
    /// All nodes have <see cref="ClusterOptions.AutoJoin"/>, and start in any order; further nodes join. With
    /// <see cref="FaultKinds.WipedDisk"/> any of them lose their disks, also during the bootstrap, and
    /// <see cref="FaultKinds.Membership"/> removes members. At least three nodes are the initial members.
    /// </summary>
    public Scenario AutoJoin()
    {
        HasAutoJoin = true;
        return this;
    }

    /// <summary>The virtual time with faults. Default: random, 3 to 20 seconds.</summary>
    /// <param name="duration">Above zero.</param>
    public Scenario For(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        FaultTime = duration;
        return this;
    }

    /// <summary>The virtual time to elect, serve and converge after the faults. Default 60 seconds.</summary>
    /// <param name="bound">Above zero.</param>
    public Scenario HealsWithin(TimeSpan bound)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(bound, TimeSpan.Zero);
        HealTime = bound;
        return this;
    }

    /// <summary>Drops the checks: a search for a linearization cannot cope with so many calls at once.</summary>
    internal void UseActors(int clients)
    {
        ActorClients = clients;
        _checks.Clear();
    }

    internal void Validate()
    {
        if (MakeStateMachine is null)
            throw new InvalidOperationException("The scenario has no state machine. Call .StateMachine(() => new "
                + "...()).");
        if ((FaultProfile.Kinds & FaultKinds.Upgrades) != 0 && MakeNextStateMachine is null)
        {
            throw new InvalidOperationException(
                "The scenario has upgrades and no next release. Call .NextStateMachine(() => new ...()).");
        }

        if (HasAutoJoin && (MinNodes is 1 or 2 || (FaultProfile.Kinds & FaultKinds.Recovery) != 0))
            throw new InvalidOperationException("A scenario with auto-join has at least 3 nodes, and no recoveries.");
        if (Workload is null)
            throw new InvalidOperationException("The scenario has no clients. Call .Clients(4, random => "
                + "random.Pick(...)).");
    }
}

/// <summary>The C# text of a scenario's lambdas, for scripts; null for those that are not set.</summary>
internal sealed record ScenarioCode
{
    public string? StateMachine { get; init; }

    public string? NextStateMachine { get; init; }

    public string? Settings { get; init; }

    public string? Fingerprint { get; init; }

    public string? Outbox { get; init; }

    public string? Services { get; init; }
}

internal sealed record ScenarioCheck(Func<History, Verdict> Of, string Code);
