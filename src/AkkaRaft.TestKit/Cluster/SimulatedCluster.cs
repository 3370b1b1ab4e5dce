using Akka.Actor;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit;

/// <summary>
/// Real nodes, journals, state machines and clients on one thread. Only time, scheduling, network, disks and randomness
/// are simulated, from the seed. A violated invariant ends the run with <see cref="SimulationFailedException"/>.
/// </summary>
/// <remarks>Use it from one thread. Its calls return after virtual, not real, time.</remarks>
public sealed class SimulatedCluster : IDisposable
{
    /// <summary>The virtual time that <see cref="RunUntil"/> waits by default.</summary>
    public static readonly TimeSpan DefaultPatience = SimulatedWorld.DefaultPatience;

    readonly NodeProcesses _processes;
    readonly FaultInjector _faults;
    readonly MembershipOperator _membership;
    readonly RecoveryOperator _recovery;
    readonly OutsideMessages _outside;

    /// <summary>Creates the cluster with all nodes down. <see cref="Start"/> boots them.</summary>
    /// <param name="seed">Decides all randomness.</param>
    /// <param name="options">The parts of the cluster.</param>
    public SimulatedCluster(ulong seed, ClusterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Check();
        World = new SimulatedWorld(seed, options);
        Actions = new SimulatedActions(World);
        _processes = new NodeProcesses(World, Actions);
        _faults = new FaultInjector(World, _processes);
        _membership = new MembershipOperator(World, _processes);
        _recovery = new RecoveryOperator(World, _processes, _membership);
        World.Kernel.AfterStep = _processes.OnStepped;
        World.BootstrapAccepted = _membership.OnBootstrapAccepted;
        _outside = new OutsideMessages(World);
        World.BeforeRun = Actions.KeepReading;
        World.BeforeRun += _outside.Admit;
    }

    /// <summary>Decides all randomness.</summary>
    public ulong Seed => World.Kernel.Seed;

    /// <summary>Virtual time since the cluster was made.</summary>
    public TimeSpan Now => World.Now;

    /// <summary>The clients' operations.</summary>
    public History History => new(World.Operations);

    /// <summary>What has happened so far.</summary>
    internal RunCounters Counters
    {
        get
        {
            var counters = World.Counters with
                { VirtualTime = Now, Messages = World.Kernel.Delivered, Commits = World.Committed.Value };
            foreach (var node in World.Nodes) counters.Add(node.Disk.Counters);
            return counters;
        }
    }

    /// <summary>A hash of the run so far, equal only for runs with the same steps.</summary>
    public ulong TraceHash => World.Kernel.TraceHash;

    /// <summary>The number of nodes, up or not.</summary>
    public int Nodes => World.Nodes.Length;

    /// <summary>The leader that a majority follows.</summary>
    public int? Leader => World.Leader;

    /// <summary>Operations of clients that have not ended.</summary>
    public int PendingOperations => World.Clients.Sum(client => client.Pending + client.Told);

    internal SimulatedWorld World { get; }

    internal SimulatedActions Actions { get; }

    internal IReadOnlyList<SimulatedNode> AllNodes => World.Nodes;

    /// <summary>The verdict of the failed <see cref="Check"/>; null if none failed.</summary>
    internal Verdict? FailedVerdict { get; private set; }

    /// <summary>A node's status; null while it is down or recovering.</summary>
    /// <param name="node">Its number, from 1.</param>
    public RaftStatus? StatusOf(int node) => World.StatusOf(node);

    /// <summary>Starts all nodes that are down.</summary>
    public void Start()
    {
        World.RequireUsable();
        foreach (var node in World.Nodes) Restart(node.Number);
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

    /// <summary>Does <see cref="Propose"/> or <see cref="Query"/>, depending on the input's handler.</summary>
    /// <param name="input">The command or query.</param>
    /// <param name="client">Its number, from 1. It has one operation at a time; others wait.</param>
    /// <param name="timeout">How long the client tries; null for 5 s.</param>
    /// <param name="read">For queries; null for linearizable at the leader.</param>
    public SimulatedOperation Send(object input, int client = 1, TimeSpan? timeout = null, SimulatedRead? read = null)
    {
        ArgumentNullException.ThrowIfNull(input);
        return IsQuery(input) ? Query(input, client, timeout, read) : Propose(input, client, timeout);
    }

    /// <summary>Tells a message to a client's <see cref="RaftClient.ActorRef"/>. Does not wait for it.</summary>
    /// <param name="input">A query if it implements <see cref="IRaftQuery{TResult}"/>, and else a command.</param>
    /// <param name="client">Its number, from 1.</param>
    public SimulatedOperation Tell(object input, int client = 1)
    {
        ArgumentNullException.ThrowIfNull(input);
        return World.ClientAt(client).Tell(input, ActorRefs.Nobody);
    }

    /// <summary>A client's <see cref="RaftClient.ActorRef"/> for real actors, such as those of Akka.TestKit.</summary>
    /// <remarks>
    /// Any thread may send to it. A message enters the simulation when the test next lets virtual time pass, for
    /// example with <see cref="RunUntilAnswered"/>. Its reply goes to its sender.
    /// </remarks>
    /// <param name="system">The system of the senders, such as the test's <c>Sys</c>.</param>
    /// <param name="client">Its number, from 1.</param>
    public IActorRef ActorRef(ActorSystem system, int client = 1)
    {
        ArgumentNullException.ThrowIfNull(system);
        return _outside.EntranceOf(system, World.ClientAt(client));
    }

    /// <summary>
    /// Lets virtual time pass until <see cref="ActorRef"/> has answered a number of messages. Real actors run in real
    /// time, so it also waits for those messages to arrive.
    /// </summary>
    /// <param name="messages">The number since the cluster was made.</param>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
    /// <exception cref="TimeoutException">A message has not arrived within 30 seconds of real time.</exception>
    public void RunUntilAnswered(int messages, TimeSpan? patience = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(messages);
        World.RequireUsable();
        _outside.RunUntilAnswered(messages, patience ?? DefaultPatience);
    }

    /// <summary>Retries an input, each time as a new operation, until it succeeds or is permanently rejected.</summary>
    /// <param name="input">The command or query.</param>
    /// <param name="client">Its number, from 1.</param>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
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
        World.ThrowIfFailed();
        var verdict = World.Lineage.Of(History, World.History).Select(check).FirstOrDefault(found => !found.IsPassed);
        if (verdict is null) return;
        FailedVerdict = verdict;
        World.Fail(verdict.IsUndecided ? "history undecided" : "history", verdict.Failure!);
        World.ThrowIfFailed();
    }

    /// <summary>Lets virtual time pass. If the last step overshoots, the next call is shorter by that much.</summary>
    /// <param name="duration">How long.</param>
    /// <exception cref="SimulationFailedException">The run failed.</exception>
    public void RunFor(TimeSpan duration) => World.RunFor(duration);

    /// <summary>Lets virtual time pass until a condition holds.</summary>
    /// <param name="condition">Checked after every step.</param>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
    public void RunUntil(Condition condition, TimeSpan? patience = null)
    {
        ArgumentNullException.ThrowIfNull(condition);
        World.RunUntil(condition.Name, () => condition.Holds(this), patience);
    }

    /// <summary>Why <see cref="Conditions.Converged"/> does not hold.</summary>
    /// <returns>Null if it holds.</returns>
    public string? WhyNotConverged() => World.WhyNotConverged();

    /// <summary>Ends the simulation.</summary>
    public void Dispose() => World.Dispose();

    /// <summary>The faults of the network. Messages in flight are affected only by partitions.</summary>
    public NetworkFaults NetworkFaults
    {
        get => World.Network.Faults;
        set => _faults.SetNetworkFaults(value);
    }

    /// <summary>Partitions the network. A node in no group is isolated. Clients reach only the first group.</summary>
    /// <param name="groups">Numbers of nodes, each at most once.</param>
    public void Partition(params int[][] groups) => _faults.Partition(groups, clientsReachAll: false);

    /// <summary>Like <see cref="Partition"/>, but clients reach all nodes.</summary>
    /// <param name="groups">Numbers of nodes, each at most once.</param>
    public void PartitionNodes(params int[][] groups) => _faults.Partition(groups, clientsReachAll: true);

    /// <summary>Cuts one direction of a link.</summary>
    /// <param name="from">The sender's number.</param>
    /// <param name="to">The receiver's number.</param>
    public void CutOneWay(int from, int to) => _faults.CutOneWay(from, to);

    /// <summary>Isolates a node from all nodes and clients.</summary>
    /// <param name="node">Its number.</param>
    public void Isolate(int node) => _faults.Isolate(node);

    /// <summary>
    /// Delays all messages between a node and the others, and keeps their order. Clients still reach the node. Neither
    /// <see cref="Heal"/> nor a restart ends it, but <see cref="EndFaults"/> does. Of two stalls, the later end counts.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long.</param>
    /// <param name="direction">Seen from the node.</param>
    public void StallLinks(int node, TimeSpan duration, LinkDirection direction = LinkDirection.Both) =>
        _faults.StallLinks(node, duration, direction);

    /// <summary>Does <see cref="StallLinks"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="duration">How long.</param>
    /// <param name="direction">Seen from the leader.</param>
    public void StallLeaderLinks(TimeSpan duration, LinkDirection direction = LinkDirection.Both)
    {
        if (Leader is { } leader) StallLinks(leader, duration, direction);
    }

    /// <summary>
    /// Closes the connections of a running node. If it leads and its port refuses new ones, as behind a firewall that
    /// is reloaded, its followers take its process for dead. Its messages keep arriving.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="refuseFor">How long its port refuses connections; by default it accepts them.</param>
    public void CloseConnections(int node, TimeSpan refuseFor = default) => _faults.CloseConnections(node, refuseFor);

    /// <summary>Restarts a node with lease reads off, as in a rolling change of that setting.</summary>
    /// <param name="node">Its number. If it is down, the change applies from its next start.</param>
    public void DisableLeaseReads(int node) =>
        _processes.Reconfigure(node, "lease reads off", settings => settings.With("lease-reads = off"));

    /// <summary>Restarts a node with another <see cref="RaftSettings.ElectionPriority"/>.</summary>
    /// <param name="node">Its number. If it is down, the change applies from its next start.</param>
    /// <param name="priority">From 0 to 100.</param>
    public void SetElectionPriority(int node, int priority)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(priority, ElectionPriority.Lowest);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(priority, ElectionPriority.Highest);
        _processes.Reconfigure(node, $"priority {priority}",
            settings => settings.With($"election-priority = {priority}"));
    }

    /// <summary>Heals all partitions and cut links.</summary>
    public void Heal() => _faults.Heal();

    /// <summary>
    /// Kills a node, like <c>kill -9</c> or a power failure: unacknowledged writes may be lost, also in part.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void Crash(int node) => _processes.Crash(node);

    /// <summary>Crashes the <see cref="Leader"/>, if there is one.</summary>
    public void CrashLeader()
    {
        if (Leader is { } leader) Crash(leader);
    }

    /// <summary>Crashes a node in the middle of its work. No effect if it is down.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="messages">The messages that its actors handle first; at least 1.</param>
    public void CrashAfter(int node, int messages) => _faults.CrashAfter(node, messages);

    /// <summary>Crashes a node during the next snapshot that it gets. It may be down now.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="messages">The messages that its actors handle after the transfer starts; at least 1.</param>
    public void CrashInInstall(int node, int messages) => _faults.CrashInInstall(node, messages);

    /// <summary>
    /// Starts a node that is down. No effect if a recovery forbids its return (<see cref="RecoverFrom"/>).
    /// </summary>
    /// <param name="node">Its number.</param>
    public void Restart(int node) => _processes.Restart(node);

    /// <summary>Pauses a node, as in a long garbage collection; its clock runs on.</summary>
    /// <param name="node">Its number.</param>
    public void Pause(int node) => _faults.Pause(node);

    /// <summary>Ends a pause.</summary>
    /// <param name="node">Its number.</param>
    public void Resume(int node) => _faults.Resume(node);

    /// <summary>
    /// Makes all processes short of CPU: they send messages in bundles, batch log writes, and skip ticks. Of two
    /// periods, the later end counts.
    /// </summary>
    /// <param name="duration">How long.</param>
    public void KeepBusy(TimeSpan duration) => _faults.KeepBusy(duration);

    /// <summary>
    /// Makes the handlers of all nodes take virtual time, so that clients can overload the group. A later call
    /// replaces an earlier one.
    /// </summary>
    /// <param name="command">The time of each command's handler.</param>
    /// <param name="query">The time of each query's handler.</param>
    /// <param name="duration">How long the handlers are slow.</param>
    public void SlowHandlers(TimeSpan command, TimeSpan query, TimeSpan duration) =>
        _faults.SlowHandlers(command, query, duration);

    /// <summary>Restarts a client: its operation ends as unknown, and it knows only the contact points.</summary>
    /// <param name="client">Its number, from 1.</param>
    public void RestartClient(int client) => _faults.RestartClient(client);

    /// <summary>
    /// Runs a client's next operations in a node's process, through <see cref="RaftGroup.Client"/>. Its messages to
    /// that node are not serialized, and a crash of the node ends its operation as unknown. While the node is down, or
    /// has no handler for the input, the client uses its own process.
    /// </summary>
    /// <param name="client">Its number, from 1.</param>
    /// <param name="node">The node's number; 0 for the client's own process.</param>
    public void MoveClient(int client, int node) => _faults.MoveClient(client, node);

    /// <summary>Does <see cref="MoveClient"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="client">Its number, from 1.</param>
    public void MoveClientToLeader(int client)
    {
        if (Leader is { } leader) MoveClient(client, leader);
    }

    /// <summary>
    /// Blocks a node's state machine, as a slow handler does. It resumes with the first command that reaches the node
    /// after the duration, or one second later. No effect if the node is down.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long at least.</param>
    public void StallStateMachine(int node, TimeSpan duration) => _faults.StallStateMachine(node, duration);

    /// <summary>Does <see cref="StallStateMachine"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="duration">How long at least.</param>
    public void StallLeaderStateMachine(TimeSpan duration)
    {
        if (Leader is { } leader) StallStateMachine(leader, duration);
    }

    /// <summary>
    /// Blocks a node's state machine until its process ends. After <see cref="EndFaults"/> an operator restarts the
    /// process, but not while it leads other voters: it must transfer leadership by itself.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void HangStateMachine(int node) => _faults.HangStateMachine(node);

    /// <summary>
    /// The next command handler on this node throws after it has made its writes, as a logger with a full disk would
    /// make it. A machine without tables is exempt, and an only voter unless it replays. A transactional machine
    /// throws at the next client's command that it runs as the leader, and that command fails.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void FailNextHandler(int node) => World.NodeAt(node).Failure.IsArmed = true;

    /// <summary>
    /// A transactional machine on this node stops a handler, as it does at the time limit. That hits the next command
    /// or query of a client that uses tables often enough, and that request fails.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="atAccess">The table access at which it is stopped, from 1. A row of a scan counts as one.</param>
    public void StopNextHandler(int node, int atAccess = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(atAccess);
        World.NodeAt(node).Stop.At = atAccess;
    }

    /// <summary>A client requests a leadership transfer (thesis 3.10). Does not wait for it.</summary>
    /// <param name="to">Null for the most up-to-date node.</param>
    /// <param name="client">Its number, from 1.</param>
    public void TransferLeadership(int? to = null, int client = 1) => _faults.TransferLeadership(to, client);

    /// <summary>Changes the speed of a node's clock.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="rate">Its seconds per true second, 0.01 to 100.</param>
    public void SetClockRate(int node, double rate) => _faults.SetClockRate(node, rate);

    /// <summary>Skews a node's wall clock.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="skew">Positive for ahead; at most a year.</param>
    public void SetClockSkew(int node, TimeSpan skew) => _faults.SetClockSkew(node, skew);

    /// <summary>Sets the faults of a node's disk.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="faults">Its faults from now on.</param>
    public void SetDiskFaults(int node, DiskFaults faults) => _faults.SetDiskFaults(node, faults);

    /// <summary>Stalls a node's disk: no operation takes effect.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long.</param>
    public void StallDisk(int node, TimeSpan duration) => _faults.StallDisk(node, duration);

    /// <summary>
    /// Corrupts a node's data permanently; the node should repair itself when it detects this. No effect where it could
    /// not (docs/troubleshooting.md): without a data folder, before storage format 5, on an only voter, on both copies
    /// of the vote, or with zeros, a truncation or a deletion that looks like a crash during a write. Those three need
    /// a node that is down.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="file">Where.</param>
    /// <param name="how">What happens there.</param>
    /// <param name="place">Counts the blocks in use from the last one, 0, and wraps around.</param>
    /// <returns>Whether it had an effect.</returns>
    public bool Corrupt(int node, NodeFile file, Corruption how = Corruption.FlippedBit, int place = 0) =>
        _faults.Corrupt(node, file, how, place);

    /// <summary>From now on another group writes to the node's log, and verifies its part at each start.</summary>
    /// <param name="node">Its number.</param>
    public void ShareLog(int node) => _faults.ShareLog(node);

    /// <summary>Ends all faults and pauses, starts all nodes, and moves clients back to their own processes.</summary>
    public void EndFaults() => _faults.EndFaults();

    /// <summary>
    /// Flips a bit of the newest snapshot on a node's disk. A running node that finds it takes a new one. A starting
    /// node repairs itself from its peers if it can, and else stops. <see cref="EndFaults"/> does not repair it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="chunk">Number of the stored chunk, from 1.</param>
    /// <exception cref="InvalidOperationException">The disk has no such snapshot or chunk.</exception>
    public void DamageSnapshot(int node, int chunk = 1) => _faults.DamageSnapshot(node, chunk);

    /// <summary>
    /// The next time that the node's state machine restores a snapshot while it arrives, storing it hangs until the
    /// leader has begun to resend it, and then fails.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void FailInstall(int node) => _faults.FailInstall(World.NodeAt(node));

    /// <summary>
    /// Requests a membership change from the leader (Raft 6), once. Does not wait for it. No effect without a leader.
    /// </summary>
    /// <param name="voters">Numbers of all voters.</param>
    /// <param name="learners">Numbers of permanent learners.</param>
    /// <param name="promote">Numbers of learners that vote once they have caught up.</param>
    /// <param name="joint">Whether even one new voter needs a joint configuration.</param>
    public void ChangeMembers(IReadOnlyList<int> voters, IReadOnlyList<int>? learners = null,
        IReadOnlyList<int>? promote = null, bool joint = false) =>
        _membership.ChangeMembers(voters, learners, promote, joint);

    /// <summary>Adds a node by <see cref="ChangeMembers"/>, unless it is a member.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="learner">Whether it stays a learner; else it votes once it has caught up.</param>
    public void AddMember(int node, bool learner = false) => _membership.AddMember(node, learner);

    /// <summary>Removes a member by <see cref="ChangeMembers"/>.</summary>
    /// <param name="node">Its number.</param>
    public void RemoveMember(int node) => _membership.RemoveMember(node);

    /// <summary>Makes a learner a voter, or a voter a learner, by <see cref="ChangeMembers"/>.</summary>
    /// <param name="node">Its number.</param>
    public void SwitchRole(int node) => _membership.SwitchRole(node);

    /// <summary>Replaces a voter by a learner in one <see cref="ChangeMembers"/>.</summary>
    /// <param name="old">The voter's number.</param>
    /// <param name="by">The learner's number.</param>
    public void ReplaceMember(int old, int by) => _membership.ReplaceMember(old, by);

    /// <summary>
    /// Crashes a node and empties its disk. The others refuse it until it is removed and added again
    /// (<see cref="StartEmpty"/>). No effect unless a majority without it has all committed entries: no cluster
    /// survives more. With <see cref="ClusterOptions.AutoJoin"/> it is replaced by itself, and any node may lose its
    /// disk but the last initial member that still has its first one (<see cref="RunUntilJoined"/>).
    /// </summary>
    /// <param name="node">Its number.</param>
    public void WipeDisk(int node) => _membership.WipeDisk(node);

    /// <summary>
    /// Does <see cref="WipeDisk"/> and <see cref="Restart"/> while a cluster with auto-join forms. Each call is for
    /// another acceptance of a bootstrap that some node stores. <see cref="EndFaults"/> cancels it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="after">The time from that acceptance.</param>
    public void WipeDiskInBootstrap(int node, TimeSpan after) => _membership.WipeDiskInBootstrap(node, after);

    /// <summary>Starts a node with a wiped disk, to be added. No effect until its removal is committed.</summary>
    /// <param name="node">Its number.</param>
    public void StartEmpty(int node) => _membership.StartEmpty(node);

    /// <summary>Removes each node with a wiped disk, and starts it empty.</summary>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
    public void MendWipedDisks(TimeSpan? patience = null) => _membership.MendWipedDisks(patience);

    /// <summary>
    /// With <see cref="ClusterOptions.AutoJoin"/>: lets virtual time pass until every node votes, unless it was
    /// removed.
    /// </summary>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <returns>
    /// False if a majority of the voters has lost its disks: then all nodes wait, and the diagnosis suggests a
    /// recovery.
    /// </returns>
    /// <exception cref="SimulationFailedException">Neither happened in time, or the run failed.</exception>
    public bool RunUntilJoined(TimeSpan? patience = null) => _membership.RunUntilJoined(patience);

    /// <summary>
    /// Loses a majority permanently: all nodes crash, and the survivor becomes the only voter with its own data
    /// (<see cref="RaftOfflineNode.Recover"/>). The others are left behind: one at a time may <see cref="Restart"/>
    /// with old data, if it cannot serve clients alone. <see cref="StartAnew"/> and a membership change bring them
    /// back. No effect if the survivor was left behind, wiped or corrupted, has no data, or is not a member.
    /// </summary>
    /// <param name="survivor">Its number.</param>
    /// <param name="others">Numbers of nodes that stay members, if the survivor knows them, and only need
    /// <see cref="StartAnew"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
    public void RecoverFrom(int survivor, params int[] others) => _recovery.RecoverFrom(survivor, others);

    /// <summary>Empties a node that a recovery left behind, and starts it for <see cref="AddMember"/>.</summary>
    /// <param name="node">Its number.</param>
    public void StartAnew(int node) => _recovery.StartAnew(node);

    /// <summary>Empties and restarts all nodes that recoveries left behind, and adds them.</summary>
    /// <param name="patience">The limit in virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">The time limit passed, or the run failed.</exception>
    public void MendRecoveries(TimeSpan? patience = null) => _recovery.MendRecoveries(patience);

    /// <summary>
    /// Restarts a node with the application's next release (<see cref="ClusterOptions.NextStateMachine"/>), unless it
    /// has it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void Upgrade(int node)
    {
        if (_processes.ChangeRelease(node, isNext: true)) World.Counters.Upgrades++;
    }

    /// <summary>
    /// Restarts a node with the older release, unless it has it. If the group uses more than that has, the node stops,
    /// which does not fail the run: <see cref="Upgrade"/> it, or set <see cref="ClusterOptions.RestartStoppedNodes"/>.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void RollBack(int node)
    {
        if (_processes.ChangeRelease(node, isNext: false)) World.Counters.Rollbacks++;
    }

    /// <summary>Gives all nodes the next release at once.</summary>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void UpgradeAll()
    {
        foreach (var node in World.Nodes) Upgrade(node.Number);
    }

    /// <inheritdoc cref="RecoveryOperator.Recover" />
    internal RaftOfflineReport Recover(int node, params int[] survivors) => _recovery.Recover(node, survivors);

    /// <summary>Fails the run if state machines differ at one index: waiting cannot help.</summary>
    internal bool HasConverged()
    {
        var why = World.WhyNotConverged(out var isPermanent);
        if (isPermanent) World.Fail("state machines differ", why!);
        return why is null;
    }

    internal bool IsQuery(object input)
    {
        // A next release may have more queries.
        if (World.Nodes.Any(node => node.Machine?.Definition.Queries.Types.Contains(input.GetType()) == true))
            return true;
        return World.Nodes.Any(node => node.Machine is not null) ? false
            : throw new InvalidOperationException("No node has started yet: whether this is a command or a query is "
            + "not known. Call Start() and wait for a leader, or use Propose or Query.");
    }

    SimulatedOperation Begin(object input, int client, bool isQuery, TimeSpan? timeout, SimulatedRead? read = null)
    {
        if (read is { Node: > 0 and var node }) World.NodeAt(node);
        ArgumentNullException.ThrowIfNull(input);
        var limit = timeout ?? TimeSpan.FromSeconds(5);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, RaftClient.MaxTimeout, nameof(timeout));
        return World.ClientAt(client).Begin(input, isQuery, limit, read);
    }
}
