using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Diagnostics;
using AkkaRaft.Journals;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Invariants;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Network;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit;

/// <summary>
/// Real nodes, journals, state machines and clients on one thread. Only time, scheduling, network, disks and randomness
/// are simulated, from the seed. A broken invariant of Raft ends the run with <see cref="SimulationFailedException"/>.
/// </summary>
/// <remarks>Use it from one thread. Its calls return after virtual, not real, time.</remarks>
public sealed partial class SimulatedCluster : IDisposable
{
    /// <summary>The virtual time that <see cref="RunUntil"/> waits by default.</summary>
    public static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(60);

    readonly ClusterOptions _options;
    readonly RaftSettings _settings;
    readonly SimulatedNode[] _nodes;
    readonly SimulatedClient[] _clients;
    readonly TraceLog _trace = new(4096);
    readonly List<SimulatedHost> _clientHosts = [];
    readonly HashSet<EntryId> _injectedFailures = [];

    SimulationFailedException? _failure;
    bool _isDisposed;
    bool _isBeyondRepair;
    JudgedHistory _history;
    TimeSpan _ranUntil;
    LogIndex _committed;
    (Term Term, NodeId Leader) _lastElected;

    /// <summary><see cref="Start"/> boots the nodes.</summary>
    /// <param name="seed">Decides all randomness.</param>
    /// <param name="options">The parts of the cluster.</param>
    public SimulatedCluster(ulong seed, ClusterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Check();
        Seed = seed;
        _options = options;
        _previousContext = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);   // xunit's would lead awaits out of the simulation
        AkkaRandomness.Seed(StableHash.Of(seed, "akka"));
        Random = new SimulationRandom(seed, "cluster");
        Kernel = new SimulationKernel(seed) { AfterStep = OnStepped, WatchesThreads = options.WatchThreads };
        _nodes = [.. Enumerable.Range(1, options.Nodes + options.Spares).Select(MakeNode)];
        _history = JudgedHistory.Of(_nodes.Select(node => node.View));
        Network = new SimulatedNetwork(Kernel, HostConfig.MaxFrameSize)
            { OnOversize = OnOversize, OnDoubled = OnDoubled, Arrivals = _history.View.Arrivals };
        _history.View.Clients.AsCounted = command => _counted.GetValueOrDefault(command, command);
        _history.View.Clients.IsOfApplication = command => Application?.Proposes(command.Manifest) == true;
        foreach (var node in _nodes) node.History = _history;
        _settings = options.Settings(BaseSettings());
        foreach (var node in _nodes) node.Disk.Owner = LogMarker.OwnerOf(_settings.ClusterId, GroupId, node.Id);
        _clients = [.. MakeClients()];
    }

    readonly SynchronizationContext? _previousContext;

    /// <summary>Decides all randomness.</summary>
    public ulong Seed { get; }

    /// <summary>Virtual time since the cluster was made.</summary>
    public TimeSpan Now => Kernel.Now;

    /// <summary>The clients' operations.</summary>
    public History History => Recorder.History;

    /// <summary>What has happened so far.</summary>
    public RunCounters Counters
    {
        get
        {
            var counters = _counters with
                { VirtualTime = Now, Messages = Kernel.Delivered, Commits = _committed.Value };
            counters.Add(Network.Counters);
            foreach (var node in _nodes) counters.Add(node.Disk.Counters);
            return counters;
        }
    }

    /// <summary>Equal only for runs with the same steps.</summary>
    public ulong TraceHash => Kernel.TraceHash;

    /// <summary>The number of nodes, up or not.</summary>
    public int Nodes => _nodes.Length;

    /// <summary>The leader that a majority follows.</summary>
    public int? Leader
    {
        get
        {
            foreach (var node in _nodes)
            {
                if (node.View.State is not { Role: RaftRole.Leader } leader) continue;
                if (leader.Quorum.Holds(voter => Follows(voter, node.Id, leader.Term))) return node.Number;
            }

            return null;
        }
    }

    bool Follows(NodeId follower, NodeId leader, Term term)
    {
        foreach (var node in _nodes)
        {
            if (node.Id == follower)
                return node.View.State is { } state && state.Term == term && state.Leader == leader;
        }

        return false;
    }

    /// <summary>Operations of clients that have not ended.</summary>
    public int PendingOperations => _clients.Sum(client => client.Pending);

    internal SimulationKernel Kernel { get; }

    internal SimulatedNetwork Network { get; }

    internal SimulationRandom Random { get; }

    internal SimulatedActions Actions => field ??= new SimulatedActions(this, _options.Outbox);

    /// <summary>Some seeds have a Hyperion per host, as in production.</summary>
    internal bool SharesCode => Seed % 16 != 0;

    internal bool SharedDatabase => _options.SharedDatabase;

    /// <summary>Else journals and snapshots are rows of simulated plug-ins.</summary>
    internal bool HasDataFolders => _options.OwnLog && !SharedDatabase;

    internal GroupId GroupId => _settings.GroupId;

    internal HistoryRecorder Recorder { get; } = new();

    internal IReadOnlyList<SimulatedNode> AllNodes => _nodes;

    internal IReadOnlyList<SimulatedClient> AllClients => _clients;

    /// <summary>Null while the node is down or recovering.</summary>
    /// <param name="node">Its number, from 1.</param>
    public RaftStatus? StatusOf(int node) => NodeAt(node).View.State is { } state
        ? StatusReport.Of(state.Role, state, state.Now.Monotonic, _ => null)
        : null;

    /// <summary>Starts all nodes that are down.</summary>
    public void Start()
    {
        RequireUsable();
        foreach (var node in _nodes)
        {
            if (node.Host is null) Restart(node.Number);
        }
    }

    /// <summary>Proposes a command. Does not wait for it.</summary>
    /// <param name="command">An input of a command handler.</param>
    /// <param name="client">Its number, from 1. It has one operation at a time; others wait.</param>
    /// <param name="timeout">How long the client tries; null for 5 s.</param>
    public SimulatedOperation Propose(object command, int client = 1, TimeSpan? timeout = null) =>
        Begin(command, client, isQuery: false, timeout);

    /// <summary>Sends a query. Does not wait for it.</summary>
    /// <param name="query">An input of a query handler.</param>
    /// <param name="client">Its number, from 1. It has one operation at a time; others wait.</param>
    /// <param name="timeout">How long the client tries; null for 5 s.</param>
    /// <param name="read">Null for linearizable at the leader.</param>
    public SimulatedOperation Query(object query, int client = 1, TimeSpan? timeout = null,
        SimulatedRead? read = null) =>
        Begin(query, client, isQuery: true, timeout, read);

    /// <summary>Does <see cref="Propose"/> or <see cref="Query"/>, as the state machine's handler says.</summary>
    /// <param name="input">The command or query.</param>
    /// <param name="client">Its number, from 1. It has one operation at a time; others wait.</param>
    /// <param name="timeout">How long the client tries; null for 5 s.</param>
    /// <param name="read">For queries; null for linearizable at the leader.</param>
    public SimulatedOperation Send(object input, int client = 1, TimeSpan? timeout = null, SimulatedRead? read = null)
    {
        ArgumentNullException.ThrowIfNull(input);
        return IsQuery(input) ? Query(input, client, timeout, read) : Propose(input, client, timeout);
    }

    SimulatedOperation Begin(object input, int client, bool isQuery, TimeSpan? timeout, SimulatedRead? read = null)
    {
        if (read is { Node: > 0 and var node }) NodeAt(node);
        ArgumentNullException.ThrowIfNull(input);
        var limit = timeout ?? TimeSpan.FromSeconds(5);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, RaftClient.MaxTimeout, nameof(timeout));
        return ClientAt(client).Begin(input, isQuery, limit, read);
    }

    /// <summary>Retries an input, each time as a new operation, until it succeeds or is permanently rejected.</summary>
    /// <param name="input">The command or query.</param>
    /// <param name="client">Its number, from 1.</param>
    /// <param name="patience">The most virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">Not in time, or the run failed.</exception>
    public SimulatedOperation SendUntilDone(object input, int client = 1, TimeSpan? patience = null)
    {
        var until = Now + (patience ?? DefaultPatience);
        while (true)
        {
            var operation = Send(input, client);
            RunUntil(operation.Ended, until - Now);
            if (operation.Result!.Outcome == OperationOutcome.Done || operation.Result.IsRejected) return operation;
            RunFor(1.Milliseconds());   // a refusal may take no time
        }
    }

    /// <summary>
    /// Checks what the clients saw. <see cref="RecoverFrom"/> begins another history; each is checked alone, with the
    /// earlier operations that it keeps.
    /// </summary>
    /// <param name="check">Such as <c>history => Linearizability.Of(history, model)</c>.</param>
    /// <exception cref="SimulationFailedException">The check did not pass.</exception>
    public void Check(Func<History, Verdict> check)
    {
        ArgumentNullException.ThrowIfNull(check);
        ThrowIfFailed();
        var verdict = _lineage.Of(History, _history).Select(check).FirstOrDefault(found => !found.IsPassed);
        if (verdict is null) return;
        FailedVerdict = verdict;
        Fail(verdict.IsUndecided ? "history undecided" : "history", verdict.Failure!);
        ThrowIfFailed();
    }

    /// <summary>Lets virtual time pass. The next call subtracts what the last step took too long.</summary>
    /// <param name="duration">How long.</param>
    /// <exception cref="SimulationFailedException">The run failed.</exception>
    public void RunFor(TimeSpan duration)
    {
        RequireDuration(duration);
        Actions.KeepReading();
        Application?.KeepRunning();
        _ranUntil += duration;
        ThrowIfFailed();
        while (Kernel.Step(_ranUntil)) ThrowIfFailed();
    }

    /// <summary>Lets virtual time pass until a condition holds.</summary>
    /// <param name="condition">Checked after every step.</param>
    /// <param name="patience">The most virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">Not in time, or the run failed.</exception>
    public void RunUntil(Condition condition, TimeSpan? patience = null)
    {
        ArgumentNullException.ThrowIfNull(condition);
        Actions.KeepReading();
        Application?.KeepRunning();
        // Negative if a longer wait is over.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(patience ?? DefaultPatience, LongestWait, nameof(patience));
        var until = Now + (patience ?? DefaultPatience);
        ThrowIfFailed();
        while (!condition.Holds(this))
        {
            if (!Kernel.Step(until))
            {
                _isBeyondRepair = _failure is null && RepairLimits.AreExceeded(_nodes);
                // Named after the condition: each is another problem.
                Fail($"{condition.Name} does not come",
                    $"\"{condition.Name}\" did not hold in time, up to {until.TotalSeconds:0.######} virtual seconds. "
                    + $"{WhyNotConverged()}{LastError()}");
            }

            ThrowIfFailed();
        }

        _ranUntil = Now;
    }

    static readonly TimeSpan LongestWait = TimeSpan.FromDays(365);

    static void RequireDuration(TimeSpan duration, [CallerArgumentExpression(nameof(duration))] string name = "")
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, LongestWait, name);
    }

    /// <summary>Of the last failed operation, as a sentence.</summary>
    internal string LastError() =>
        History.Operations.LastOrDefault(operation => operation.Error is not null) is { } refused
        ? $" The last operation that was not carried out, {refused.Input} of client {refused.Client}, got this error: "
        + $"{refused.Error}"
        : "";

    /// <summary>Why <see cref="Conditions.Converged"/> does not hold.</summary>
    /// <returns>Null if it holds.</returns>
    public string? WhyNotConverged() => WhyNotConverged(out _);

    /// <summary>Fails the run if state machines differ at one index: waiting cannot help.</summary>
    internal bool HasConverged()
    {
        var why = WhyNotConverged(out var isForGood);
        if (isForGood) Fail("state machines differ", why!);
        return why is null;
    }

    string? WhyNotConverged(out bool isForGood)
    {
        isForGood = false;
        if (Leader is not { } leading) return "No node leads with a majority behind it.";
        var leader = NodeAt(leading);
        var log = leader.View.State!.Log;
        if (WhyMembershipIsUnsettled(leader.View.State) is { } unsettled) return unsettled;
        var members = _nodes.Where(node => leader.View.State.Configuration.Find(node.Id) is not null).ToList();
        foreach (var node in members)
        {
            if (node.View.State is not { } state) return $"Node {node.Number} is down or recovering.";
            if (state.Repair is not null || state.ReplaceSnapshotAt is not null)
                return $"Node {node.Number} has not completed its repair.";
            if (state.Log.Last != log.Last)
                return $"Node {node.Number} has a log up to {state.Log.Last}, leader {leading} up to {log.Last}.";
            if (state.CommitIndex != log.Last.Index || state.Applied != log.Last.Index)
                return $"Node {node.Number} has committed {state.CommitIndex} and applied {state.Applied} of "
                    + $"{log.Last.Index}.";
        }

        // Only now: this runs after each step, and a fingerprint is expensive.
        var leaders = Fingerprints.Of(leader, _options);
        foreach (var node in members.Where(node => node != leader))
        {
            var own = Fingerprints.Of(node, _options);
            var differs = own?.DiffersFrom(leaders) == true;
            var resultsDiffer = node.AppliedHash != leader.AppliedHash && _injectedFailures.Count == 0;
            isForGood = node.AppliedUpTo == leader.AppliedUpTo && (resultsDiffer || differs);
            if (node.AppliedUpTo != leader.AppliedUpTo || resultsDiffer)
                return $"The results of node {node.Number} are not those of node {leading}: its state machine is not "
                    + "deterministic.";
            if (differs)
                return $"The state of node {node.Number} is {own}, that of node {leading} is "
                    + $"{leaders}: its state machine is not deterministic.";
            if (!SessionsOf(node).SequenceEqual(SessionsOf(leader)))
            {
                isForGood = node.AppliedUpTo == leader.AppliedUpTo;
                return $"The table of client sessions of node {node.Number} is not that of node {leading}.";
            }
        }

        return null;
    }

    /// <summary>Ends the simulation.</summary>
    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        foreach (var node in _nodes) node.Host?.Crash();
        foreach (var host in _clientHosts) host.Crash();
        SynchronizationContext.SetSynchronizationContext(_previousContext);
    }

    /// <summary>
    /// Forgets the failure if the run only waited in vain because corruption has left no majority with its data. Such
    /// a group must wait, and lose nothing.
    /// </summary>
    internal bool TryAcceptWaiting()
    {
        if (!_isBeyondRepair) return false;
        (_failure, _isBeyondRepair) = (null, false);
        _counters.BeyondRepair++;
        return true;
    }

    internal SimulationFailedException? Failure => _failure;

    /// <summary>Null if no check failed.</summary>
    internal Verdict? FailedVerdict { get; private set; }

    /// <summary>Limits the waiting operations of a client.</summary>
    internal bool CanTake(int client) => ClientAt(client).Pending < 3 && _nodes.Any(node => node.Machine is not null);

    internal bool IsQuery(object input)
    {
        // A next release may have more queries.
        foreach (var node in _nodes)
        {
            if (node.Machine?.Definition.Queries.Types.Contains(input.GetType()) == true) return true;
        }

        return _nodes.Any(node => node.Machine is not null) ? false
            : throw new InvalidOperationException("No node has started yet: whether this is a command or a query is "
            + "not known. Call Start() and wait for a leader, or use Propose or Query.");
    }

    IEnumerable<object> SessionsOf(SimulatedNode node) =>
        node.Machine is not { } machine ? []
        : Fingerprints.OfSections(machine, withResults: !node.MayFixHandlers && _injectedFailures.Count == 0);

    SimulatedNode NodeAt(int number) => number >= 1 && number <= _nodes.Length
        ? _nodes[number - 1]
        : throw new ArgumentOutOfRangeException(nameof(number), number,
            $"The cluster's nodes are numbered from 1 to {_nodes.Length}.");

    SimulatedClient ClientAt(int number)
    {
        RequireUsable();
        return number >= 1 && number <= _clients.Length
            ? _clients[number - 1]
            : throw new ArgumentOutOfRangeException(nameof(number), number,
                $"The cluster's clients are numbered from 1 to {_clients.Length}.");
    }

    SimulatedNode MakeNode(int number)
    {
        // Machines have different uptimes.
        var clock = new HostClock(() => Kernel.Now,
            TimeSpan.FromHours(number) + Random.Between(TimeSpan.Zero, TimeSpan.FromMinutes(50)));
        var disk = new SimulatedDisk(new DiskClock(Kernel, StableHash.Of($"disk {number}")),
            Random.For($"disk of node {number}"));
        var node = new SimulatedNode(this, number, clock, disk) { Joins = number > _options.Nodes };
        disk.EventStored = (_, number, stored) => OnStored(node, number, (JournalEvent)stored);
        disk.EventsDeleted = (id, upTo) => OnDeleted(node, id, upTo);
        disk.SnapshotStored = (id, number, stored) => OnSnapshotStored(node, id, number, stored);
        disk.SnapshotDeleted = (id, number) => OnSnapshotDeleted(node, id, number);
        disk.FileChanged = (folder, name) => OnFileChanged(node, folder, name);
        return node;
    }

    RaftSettings BaseSettings() => RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft"))
        .WithClusterId(new ClusterId("simulation"))
        .WithMembers(_nodes.Take(_options.Nodes).Select(node => node.Member))
        .WithAutoJoin(_options.AutoJoin)
        .WithJournalPluginId(HasDataFolders ? SimulatedStorage.LogPluginId : SimulatedStorage.JournalPluginId)
        .WithSnapshotPluginId(HasDataFolders ? "" : SimulatedStorage.SnapshotPluginId);

    IEnumerable<SimulatedClient> MakeClients()
    {
        ClientHost[] hosts = [.. Enumerable.Range(1, Math.Min(2, _options.Clients))
            .Select(number => new ClientHost(Kernel, MakeClientHost(number),
                _settings.WithMembers(_nodes.Select(node => node.Member))))];
        _clientHosts.AddRange(hosts.Select(host => host.Host));
        return Enumerable.Range(1, _options.Clients)
            .Select(number => new SimulatedClient(this, number, hosts[(number - 1) % hosts.Length]));
    }

    SimulatedHost MakeClientHost(int number)
    {
        var clock = new HostClock(() => Kernel.Now, TimeSpan.FromHours(100 + number));
        var host = new SimulatedHost(Kernel, new Address("akka.tcp", HostConfig.SystemName, $"c{number}", 2551), clock,
            Network)
        {
            Trace = line => OnTrace(line, null),
            SharesCode = SharesCode,
        };
        Network.Attach(host);
        var entropy = Random.For($"entropy of client host {number}");
        var system = host.Boot(HostConfig.SystemName, HostConfig.Bootstrap,
            RaftSetup.Create().WithTimeProvider(host.Time).WithEntropy(entropy.Bits));
        PayloadTypes.Get(system).Register([.. KnownTypes,
            .. _settings.PayloadTypeNames.Select(PayloadTypes.TypeNamed)]);
        return host;
    }

    sealed class DiskClock(SimulationKernel kernel, ulong key) : IDiskClock
    {
        public TimeSpan Now => kernel.Now;

        public void After(TimeSpan delay, Action what) => kernel.After(delay, key, null, what);
    }
}
