using AkkaRaft.StateMachine;

namespace AkkaRaft.TestSupport;

internal sealed partial class Chaos
{
    readonly SortedDictionary<long, bool> _linearizable = [];
    readonly bool _leases;
    long _proposals;
    long _reads;
    long _leaseRead;

    /// <summary>
    /// With leases all clocks keep the drift bound; with spares the members change; a quiescent group loses coalesced
    /// heartbeats.
    /// </summary>
    public Chaos(
        int nodes, Func<INodeObserver>? observer = null, int maxEventBytes = int.MaxValue, bool leases = false,
        int spares = 0, bool snapshots = true, bool quiesces = false)
    {
        var heartbeats = new Random(nodes);
        _leases = leases;
        _membersChange = spares > 0;
        Cluster = new CoreCluster(nodes, new CoreOptions
        {
            MaxInflightAppends = 3, MaxAppendEntries = 3, MaxDeferredMessages = 8, MaxApplyEntries = 4, MaxPendingProposals = 30,
            QuiesceAfter = quiesces ? TimeSpan.FromMilliseconds(1) : null, LeaseReads = leases, ClockDriftBound = Drift, TakesSnapshots = snapshots, SnapshotEntries = 6, TrailingEntries = 2, SnapshotChunkBytes = 4, SnapshotWindowBytes = 9,
        }, observer, spares: spares, storages: spares > 0)
        {
            MaxEventBytes = maxEventBytes,
            LosesCoalesced = (_, _) => heartbeats.Next(5) == 0,
            OnEffect = (node, effect) =>
            {
                if (effect is RoleChange { To: RaftRole.Leader }) Elections++;
                if (node.IsRunning && node.State.Quiescence.IsQuiescent) Quiesced++;
                if (effect is ReadReady ready) OnAnswered(node, ready);
                if (effect is TakeSnapshot) SnapshotsTaken++;
                if (effect is RestoreMachine) SnapshotsInstalled++;
                if (effect is TransferEnded { Outcome: TransferOutcome.Transferred }) Transferred++;
                OnChange(node, effect);
            },
        };
    }

    public CoreCluster Cluster { get; }

    public int Elections { get; private set; }

    /// <summary>Effects of quiescent nodes.</summary>
    public int Quiesced { get; private set; }

    public int ReadsAnswered { get; private set; }

    /// <summary>Linearizable reads only.</summary>
    public int FollowerReadsAnswered { get; private set; }

    /// <summary>While a majority could not answer.</summary>
    public int LeaseReadsAnsweredAtOnce { get; private set; }

    public int SnapshotsTaken { get; private set; }

    public int SnapshotsInstalled { get; private set; }

    public int Transferred { get; private set; }

    public void Happens(int kind, int a, int b)
    {
        var node = Cluster.Nodes[a % Cluster.Nodes.Count];
        if (_membersChange && a / 7 % 6 == 0) Members(node, a, b);
        else if (kind < 30 && Cluster.InFlight.Count > 0) Message(kind, Cluster.InFlight[b % Cluster.InFlight.Count], node);
        else if (kind is >= 95) Restart(node);
        else if (!node.IsRunning) return;
        else if (kind < 65) Work(kind, node, b);
        else if (IsFault(kind)) Fault(kind, node, b);
        else Progress(kind, node, b);
    }

    public static bool IsFault(int kind) => kind is >= 65 and < 80;

    void Message(int kind, SentMessage envelope, ClusterNode node)
    {
        switch (kind)
        {
            case < 12:
                Cluster.Deliver(envelope);
                break;
            case < 14:
                Cluster.InFlight.Remove(envelope);
                break;
            case < 17:
                Cluster.DeliverCopy(envelope);
                break;
            default:
                foreach (var each in Cluster.InFlight.Where(e => e.To == node.Number).ToList()) Cluster.Deliver(each);
                break;
        }
    }

    void Work(int kind, ClusterNode node, int b)
    {
        switch (kind)
        {
            case < 40:
                Tick(node, 1 + (b % 6));
                break;
            case < 43:
                Cluster.PersistTerm(node);
                break;
            case < 45:
                Cluster.Store(node, 1 + (b % 3));
                break;
            case < 52:
                Cluster.PersistLog(node, 1 + (b % 3));
                break;
            case < 60:
                // Old leaders are asked too.
                var target = b % 2 == 0 ? node : Cluster.Leader ?? node;
                // Some commands are equal.
                Cluster.Propose(target, [.. Enumerable.Range(0, 1 + (b % 3)).Select(_ => (++_proposals, $"p{_proposals / 3}"))]);
                break;
            default:
                Read(b % 2 == 0 ? node : Cluster.Leader ?? node, b / 2);
                break;
        }
    }

    void Read(ClusterNode node, int b)
    {
        var id = ++_reads;
        _linearizable.Add(id, b % 4 != 3);
        switch (b % 4)
        {
            case 0:
                Cluster.Read(node, id);
                break;
            case 1:
                Cluster.Read(node, new Read([id]) { Anywhere = true });
                break;
            case 2:
                _leaseRead = id;
                Cluster.Read(node, new Read([id]) { Anywhere = true, ByLease = true });
                _leaseRead = 0;
                break;
            default:
                var highest = Cluster.Oracles.HighestCommitted.Value;
                Cluster.Read(node, new LocalRead(
                    id, new LogIndex(Math.Max(0, highest - 2 + (b / 4 % 5))), b % 8 == 3 ? TimeSpan.FromMilliseconds(b % 400) : null, TimeSpan.FromMilliseconds(b % 700)));
                break;
        }
    }

    void OnAnswered(ClusterNode node, ReadReady ready)
    {
        ReadsAnswered++;
        if (!node.IsLeader && _linearizable[ready.ReadId]) FollowerReadsAnswered++;
        if (node.IsLeader && ready.ReadId == _leaseRead && Cluster.Nodes.Count > 1) LeaseReadsAnsweredAtOnce++;
    }

    /// <summary>Between the slowest clock (node 1) and the fastest (the last node).</summary>
    const double Drift = 0.3;

    TimeSpan Local(ClusterNode node, TimeSpan time) => time * (1 + (Drift * (node.Number - 1) / Math.Max(1, Cluster.Nodes.Count - 1)));

    void Tick(ClusterNode node, int ticks)
    {
        if (!_leases)
        {
            Cluster.Tick(node, CoreCluster.TickInterval * ticks);
            return;
        }

        Passes(CoreCluster.TickInterval * (ticks - 1));
        foreach (var other in Cluster.Nodes.Where(other => other != node)) other.Clock += Local(other, CoreCluster.TickInterval);
        node.Clock += Local(node, CoreCluster.TickInterval);
        Cluster.Step(node, AkkaRaft.Consensus.Tick.Instance);
    }

    void Passes(TimeSpan time)
    {
        foreach (var each in Cluster.Nodes) each.Clock += Local(each, time);
    }

    void Fault(int kind, ClusterNode node, int b)
    {
        switch (kind)
        {
            case < 68:
                Crash(node, b);
                break;
            case 68:
                Cluster.Cut(node.Number, 1 + (b % Cluster.Nodes.Count));
                break;
            case < 72:
                foreach (var other in Cluster.Nodes.Where(n => n != node))
                {
                    Cluster.Cut(node.Number, other.Number);
                    Cluster.Cut(other.Number, node.Number);
                }

                break;
            case < 76:
                Cluster.Heal();
                break;
            case 76:
                node.MachineHeld = true;
                break;
            case 77:
                node.MachineHeld = false;
                Cluster.Apply(node);
                break;
            case 78:
                Cluster.FailStore(node);
                break;
            default:
                // The process paused.
                if (_leases) Passes(TimeSpan.FromMilliseconds(500 + b));
                else node.Clock += TimeSpan.FromMilliseconds(500 + b);
                break;
        }
    }

    void Progress(int kind, ClusterNode node, int b)
    {
        switch (kind)
        {
            case 80:
                Cluster.Step(node, Campaign.Instance);
                break;
            case 81:
                Cluster.Transfer(Cluster.Leader ?? node, b % 3 == 0 ? null : 1 + (b % Cluster.Nodes.Count));
                break;
            case < 84:
                // The leader is silent, and this node notices it first.
                foreach (var each in Cluster.Nodes) each.Clock += TimeSpan.FromMilliseconds(700);
                Cluster.PersistLog(node);
                Cluster.Step(node, Campaign.Instance);
                break;
            case < 87:
                Cluster.PersistTerm(node);
                Cluster.PersistLog(node);
                break;
            default:
                if (_leases && Cluster.Leader is { } leader) Tick(leader, 2);   // a round of heartbeats, for those who are there
                Cluster.Stabilize(Cluster.Nodes.Where(n => n.IsRunning && (n.Number + b) % 4 != 0).ToList());
                if (_leases && node.IsRunning) Read(node, 2);
                break;
        }
    }

    void Restart(ClusterNode node)
    {
        if (!node.IsRunning) Cluster.Start(node);
    }

    public void HealsAndServes()
    {
        Cluster.Heal();
        foreach (var node in Cluster.Nodes)
        {
            node.MachineHeld = false;
            if (!node.IsRunning) Cluster.Start(node);
            Cluster.Apply(node);
        }

        // An old leader without a majority needs this long to notice.
        Passes(1500, () => false);
        Passes(6000, () => Cluster.Leader is { } l && l.State.CommitIndex >= l.State.Leadership!.FirstIndex && IsSettled(l)
            && Group(l).All(n => n.State.Leader == l.Id && n.State.Term == l.State.Term)).ShouldBeTrue($"a leader of all within 6 s{Situation()}");
        var leader = Cluster.Leader!;
        var group = Group(leader);
        var mine = ++_proposals;
        Cluster.Propose(leader, (mine, "after all"));
        Passes(4000, () => group.All(n => n.Machine.Count == leader.State.Log.Last.Index.Value)).ShouldBeTrue("all have everything some seconds later, by snapshot too");

        Cluster.Oracles.Fates[mine].ShouldBe("done");
        Cluster.Leader.ShouldBe(leader, "and nobody wants another leader");
        foreach (var node in group)
        {
            node.State.Log.Last.ShouldBe(leader.State.Log.Last);
            node.Machine.Count.ShouldBe(Cluster.Oracles.Committed.Count);
            node.Disk.Last.ShouldBe(leader.Disk.Last);
            node.WaitingProposals.ShouldBeEmpty("every proposal has ended, or was lost with its node");
            node.WaitingReads.ShouldBeEmpty("every read has ended");
        }

        _waitingChanges.ShouldBeEmpty("every change has ended, or was lost with its node");
    }

    bool Passes(int milliseconds, Func<bool> until)
    {
        for (var passed = 0; passed < milliseconds; passed += 50)
        {
            Cluster.Stabilize(Cluster.Nodes);
            if (until()) return true;
            foreach (var node in Cluster.Nodes) Cluster.Tick(node, CoreCluster.TickInterval);
        }

        return until();
    }
}
