using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Diagnostics;
using AkkaRaft.Settings;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Archive;
using AkkaRaft.TestKit.Invariants;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Network;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// The state of one run: kernel, network, nodes, clients, trace and first failure. It advances virtual time, and knows
/// nothing of faults or operators.
/// </summary>
internal sealed class SimulatedWorld : IDisposable
{
    public static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(60);

    static readonly TimeSpan LongestWait = TimeSpan.FromDays(365);

    readonly TraceLog _trace = new(4096);
    readonly SynchronizationContext? _previousContext = SynchronizationContext.Current;

    bool _isDisposed;
    bool _isBeyondRepair;
    TimeSpan _ranUntil;
    (Term Term, NodeId Leader) _lastElected;

    public SimulatedWorld(ulong seed, ClusterOptions options)
    {
        Options = options;
        SynchronizationContext.SetSynchronizationContext(null);   // xunit's would lead awaits out of the simulation
        AkkaRandomness.Seed(StableHash.Of(seed, "akka"));
        Random = new SimulationRandom(seed, "cluster");
        Kernel = new SimulationKernel(seed) { WatchesThreads = options.WatchThreads };
        Nodes = [.. Enumerable.Range(1, options.Nodes + options.Spares).Select(MakeNode)];
        History = CheckedHistory.Of(Nodes.Select(node => node.View));
        History.View.Clock = () => Now;
        Settings = options.Settings(BaseSettings());
        Network = new SimulatedNetwork(Kernel, Counters, HostConfig.MaxFrameSize)
        {
            OnOversize = OnOversize,
            OnDuplicated = OnDuplicated,
            Arrivals = History.View.Arrivals,
            Roles = new RolesSuffice(GroupId, why => Fail("roles", why)),
        };
        foreach (var node in Nodes)
            (node.History, node.Disk.Owner) = (History, WalMarker.OwnerOf(Settings.ClusterId, GroupId, node.Id));
        Clients = [.. MakeClients()];
        Archive = options.HasArchive ? new SimulatedArchive(this) : null;
        History.View.Transactions.KeyRetention = Settings.IdempotencyRetention;
        History.View.Transactions.IsResult = (output, result) =>
            TransactionWatcher.IsResult(Serialization.PayloadCodec.Get(ClientHosts[0].System!), output, result);
    }

    public ClusterOptions Options { get; }

    public RaftSettings Settings { get; }

    public SimulationKernel Kernel { get; }

    public SimulatedNetwork Network { get; }

    public SimulationRandom Random { get; }

    public SimulatedNode[] Nodes { get; }

    public SimulatedClient[] Clients { get; }

    /// <summary>Null if the nodes take no scheduled backups.</summary>
    public SimulatedArchive? Archive { get; }

    public List<SimulatedHost> ClientHosts { get; } = [];

    /// <summary>The clients' operations, in the order of invocation.</summary>
    public List<Operation> Operations { get; } = [];

    /// <summary>The run's counters, except those that each disk keeps.</summary>
    public RunCounters Counters { get; } = new() { Runs = 1 };

    /// <summary>The log since the last forced recovery (a "history"), with its invariants.</summary>
    public CheckedHistory History { get; set; }

    public Lineage Lineage { get; } = new();

    /// <summary>The highest commit index in the current history.</summary>
    public LogIndex Committed { get; set; }

    public ReleaseTracker Releases { get; } = new();

    /// <summary>The indexes of all nodes' snapshots, at which their states are compared.</summary>
    public HashSet<LogIndex> SnapshotIndexes { get; } = [];

    /// <summary>The entries whose handler was made to throw on one replica.</summary>
    public HashSet<EntryId> InjectedFailures { get; } = [];

    /// <summary>When a node that a recovery left behind last went down.</summary>
    public TimeSpan? LeftBehindUntil { get; set; }

    public bool AreFaultsOver { get; set; }

    public SimulationFailedException? Failure { get; private set; }

    public string ReplayCommand { get; set; } = "run the test again; its script names the seed";

    /// <summary>Called before virtual time advances.</summary>
    public Action? BeforeRun { get; set; }

    /// <summary>Called when a node has stored its acceptance of another bootstrap attempt.</summary>
    public Action? BootstrapAccepted { get; set; }

    /// <summary>Records the run for a report; null for none.</summary>
    public IClusterObserver? Observer
    {
        get;
        set => field = Network.Observer = value;
    }

    public TimeSpan Now => Kernel.Now;

    public GroupId GroupId => Settings.GroupId;

    /// <summary>False if journals and snapshots are rows of simulated plug-ins.</summary>
    public bool HasDataFolders => Options.OwnLog && !Options.SharedDatabase;

    public bool HasNextRelease => Options.NextStateMachine is not null;

    /// <summary>The number of the leader that a majority follows.</summary>
    public int? Leader
    {
        get
        {
            foreach (var node in Nodes)
            {
                if (node.View.State is not { Role: RaftRole.Leader } leader) continue;
                if (leader.Quorum.Holds(voter => Follows(voter, node.Id, leader.Term))) return node.Number;
            }

            return null;
        }
    }

    public SimulatedNode NodeAt(int number) => number >= 1 && number <= Nodes.Length
        ? Nodes[number - 1]
        : throw new ArgumentOutOfRangeException(nameof(number), number,
            $"The cluster's nodes are numbered from 1 to {Nodes.Length}.");

    public SimulatedClient ClientAt(int number)
    {
        RequireUsable();
        return number >= 1 && number <= Clients.Length
            ? Clients[number - 1]
            : throw new ArgumentOutOfRangeException(nameof(number), number,
                $"The cluster's clients are numbered from 1 to {Clients.Length}.");
    }

    public RaftStatus? StatusOf(int node) => NodeAt(node).View.State is { } state
        ? StatusReport.Of(state.Role, state, state.Now.Monotonic, _ => null)
        : null;

    public void RunFor(TimeSpan duration)
    {
        RequireDuration(duration);
        BeforeRun?.Invoke();
        _ranUntil += duration;
        ThrowIfFailed();
        while (Kernel.Step(_ranUntil)) ThrowIfFailed();
    }

    public void RunUntil(string name, Func<bool> holds, TimeSpan? patience = null)
    {
        BeforeRun?.Invoke();
        // The patience is negative if an enclosing deadline has passed.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(patience ?? DefaultPatience, LongestWait, nameof(patience));
        var until = Now + (patience ?? DefaultPatience);
        ThrowIfFailed();
        while (!holds())
        {
            if (!Kernel.Step(until))
            {
                _isBeyondRepair = Failure is null && RepairLimits.AreExceeded(Nodes);
                // The problem names the condition, so that shrinking tells two timeouts apart.
                Fail($"{name} does not come",
                    $"\"{name}\" did not hold in time, up to {until.TotalSeconds:0.######} virtual seconds. "
                    + $"{WhyNotConverged()}{LastError()}");
            }

            ThrowIfFailed();
        }

        _ranUntil = Now;
    }

    public void RunUntilLeader(TimeSpan patience) =>
        RunUntil(nameof(Conditions.LeaderElected), () => Leader is not null, patience);

    public string? WhyNotConverged() => WhyNotConverged(out _);

    public string? WhyNotConverged(out bool isPermanent) =>
        Convergence.WhyNot(Nodes, Leader, Options, comparesResults: InjectedFailures.Count == 0, out isPermanent);

    /// <summary>Adds a line to the trace; <paramref name="host"/> is empty for the whole cluster.</summary>
    public void Note(string host, string text) => _trace.Add(new TraceLine(Now, host, "", text, null), null);

    /// <summary>Creates a process. Every 16th seed compiles serializers per host, as in production.</summary>
    public SimulatedHost NewHost(Address address, HostClock clock, Action<TraceLine>? trace = null)
    {
        var host = new SimulatedHost(Kernel, address, clock, Network)
            { Trace = trace ?? (line => OnTrace(line, null)), SharesCode = Kernel.Seed % 16 != 0 };
        Network.Attach(host);
        return host;
    }

    /// <summary>Called on a leader's state machine, when the steps of a migration have returned.</summary>
    public Action<SimulatedNode>? StepsEvaluated { get; set; }

    /// <summary>Called on a node's state machine, after each entry that it has applied.</summary>
    public Action<SimulatedNode>? EntryApplied { get; set; }

    /// <summary>The projections that a node declares when it starts.</summary>
    public Func<SimulatedNode, IReadOnlyList<StateMachine.ProjectionSource>>? ProjectionsOf { get; set; }

    public void OnElected(Term term, NodeId leader)
    {
        if ((term, leader) != _lastElected) Counters.Elections++;
        _lastElected = (term, leader);
    }

    public void OnTrace(TraceLine line, NodeState? state)
    {
        _trace.Add(line, state);
        if (line.Message is LogEvent) Observer?.Logged(line);
    }

    public void OnCommitted(NodeState state)
    {
        for (var index = LogIndex.Max(Committed,
            state.Log.Base.Index).Next; index <= state.CommitIndex; index = index.Next)
        {
            if (state.Log[index] is AgreementEntry { Gained.Version: not 1 } && !AreFaultsOver)
                Counters.VersionsRaised = 1;
            if (state.Log[index] is CommandEntry command && !AreFaultsOver)
                Counters.FormatsUnderFaults |= 1 << command.Moment.Format;
            Counters.Count(state.Log[index], History.View.Transactions.Find(state.Log[index]));
            if (state.Log[index] is not ConfigurationEntry change) continue;
            Counters.Reconfigurations++;
            // Removed and added again: the log names the id of its new disk.
            foreach (var node in Nodes.Where(node => node.IsWiped && node.View.State?.Storage is { } storage
                && change.Configuration.Find(node.Id)?.Storage == storage))
                node.IsWiped = false;
        }

        Committed = state.CommitIndex;
    }

    /// <summary>Records the first failure, which ends the run after the current step.</summary>
    public void Fail(string problem, string what)
    {
        if (Failure is not null) return;
        Note("", $"*** {problem}: {what.Split('\n')[0]}");
        Observer?.Failed(problem, what);
        var facts = new FailureFacts(what, Now, ReplayCommand, NodesText(), _trace.Last);
        var report = $"{facts.Heading(Kernel.Seed, problem)}{facts.Details(200)}\n";
        Failure = new SimulationFailedException(Kernel.Seed, problem, report) { Facts = facts };
    }

    /// <summary>Fails the run at once for an unregistered payload type: waiting cannot help.</summary>
    public void FailForType(string what) => Fail("unknown type",
        $"{what} In a simulation it is known if the handler is registered with it, as in Command<Reserve, "
        + "Receipt>(...) or Query<Find, Receipt>(...), or if it is named: PayloadTypes = [typeof(Receipt)] in "
        + "ClusterOptions, .PayloadTypes(typeof(Receipt)) in a scenario.");

    public void ThrowIfFailed()
    {
        RequireUsable();
        if (History.View.Violation is { } violation) Fail(violation.Invariant, violation.What);
        if (Kernel.Leak is { } leak) Fail("simulation leak", leak);
        if (Failure is not null) throw Failure;
    }

    /// <summary>
    /// Clears the failure if the run only timed out because corruption has left no majority with its data. Such a group
    /// must wait, and lose nothing.
    /// </summary>
    public bool TryAcceptWaiting()
    {
        if (!_isBeyondRepair) return false;
        (Failure, _isBeyondRepair) = (null, false);
        Counters.BeyondRepair++;
        return true;
    }

    /// <summary>The error of the last failed operation as a sentence; empty if there is none.</summary>
    public string LastError() =>
        Operations.LastOrDefault(operation => operation.Error is not null) is { } refused
        ? $" The last operation that was not applied, {refused.Input} of client {refused.Client}, got this error: "
        + $"{refused.Error}"
        : "";

    /// <summary>Refuses a disposed cluster, and another thread, on which the actors would never run.</summary>
    public void RequireUsable()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!Kernel.IsDriverThread)
        {
            throw new InvalidOperationException(
                "A simulated cluster was used from another thread than the one that made it. Nothing was done. Keep "
                + "it on one thread: no await and no Task.Run around it.");
        }
    }

    public static void RequireDuration(TimeSpan duration, [CallerArgumentExpression(nameof(duration))] string name = "")
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, LongestWait, name);
    }

    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        foreach (var node in Nodes) node.Host?.Crash();
        foreach (var host in ClientHosts) host.Crash();
        SynchronizationContext.SetSynchronizationContext(_previousContext);
    }

    bool Follows(NodeId follower, NodeId leader, Term term) =>
        Array.Find(Nodes, node => node.Id == follower)?.View.State is { } state
        && state.Term == term && state.Leader == leader;

    void OnDuplicated(ProposeBatch batch)
    {
        foreach (var request in batch.Requests) History.View.Clients.AddDuplicate(request.Body);
    }

    void OnOversize(SimulatedHost from, object message, int bytes) =>
        Fail("frame size", $"{from.Name} sent {MessageText.Of(message)} of {bytes} bytes, which Akka.Remote silently "
            + $"drops: a frame has {HostConfig.MaxFrameSize}");

    string NodesText()
    {
        var text = new StringBuilder();
        foreach (var node in Nodes)
        {
            var status = StatusOf(node.Number) is { } known ? known.ToString() : node.Host is null ? "down"
                : "recovering";
            text.AppendLine(CultureInfo.InvariantCulture,
                $"  {node.Number}: {status}; disk: term {node.View.Disk.Term} vote "
                + $"{node.View.Disk.VotedFor?.ToString() ?? "-"} last {node.View.Disk.Last} base "
                + $"{node.View.Disk.LogBase} snapshot {node.View.Disk.Snapshot?.Last.ToString() ?? "-"}");
        }

        return text.ToString();
    }

    SimulatedNode MakeNode(int number)
    {
        // Machines have different uptimes.
        var clock = new HostClock(() => Kernel.Now,
            TimeSpan.FromHours(number) + Random.Between(TimeSpan.Zero, TimeSpan.FromMinutes(50)));
        var disk = new SimulatedDisk(new DiskClock(Kernel, StableHash.Of($"disk {number}")),
            Random.For($"disk of node {number}"));
        var node = new SimulatedNode(this, number, clock, disk) { Joins = number > Options.Nodes };
        new DiskMonitor(this, node).Attach();
        return node;
    }

    RaftSettings BaseSettings() => RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft"))
        .WithClusterId(new ClusterId("simulation"))
        .WithMembers(Nodes.Take(Options.Nodes).Select(node => node.Member))
        .With(SettingKeys.AutoJoin, Options.AutoJoin)
        .With(SettingKeys.JournalPluginId,
            HasDataFolders ? SimulatedStorage.LogPluginId : SimulatedStorage.JournalPluginId)
        .With(SettingKeys.SnapshotPluginId, HasDataFolders ? "" : SimulatedStorage.SnapshotPluginId);

    IEnumerable<SimulatedClient> MakeClients()
    {
        ClientHost[] hosts = [.. Enumerable.Range(1, Math.Min(2, Options.Clients))
            .Select(number => new ClientHost(Kernel, MakeClientHost(number),
                Settings.WithMembers(Nodes.Select(node => node.Member))))];
        ClientHosts.AddRange(hosts.Select(host => host.Host));
        return Enumerable.Range(1, Options.Clients)
            .Select(number => new SimulatedClient(this, number, hosts[(number - 1) % hosts.Length]));
    }

    SimulatedHost MakeClientHost(int number)
    {
        var clock = new HostClock(() => Kernel.Now, TimeSpan.FromHours(100 + number));
        var host = NewHost(new Address("akka.tcp", HostConfig.SystemName, $"c{number}", 2551), clock);
        Network.Roles!.AddClient(host.Address);
        var entropy = Random.For($"entropy of client host {number}");
        var system = host.Boot(RaftSetup.Simulated(host.Time, entropy.Bits));
        PayloadTypes.Get(system).Register([.. Options.PayloadTypes,
            .. Settings.PayloadTypeNames.Select(PayloadTypes.TypeNamed)]);
        return host;
    }

    sealed class DiskClock(SimulationKernel kernel, ulong key) : IDiskClock
    {
        public TimeSpan Now => kernel.Now;

        public void After(TimeSpan delay, Action what) => kernel.After(delay, key, null, what);
    }
}
