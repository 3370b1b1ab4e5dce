namespace AkkaRaft.Simulation.Tests.Invariants;

/// <summary>
/// Runs real cores under random faults, checked by both oracles and invariants. None may report a violation without a
/// <see cref="Lie"/>.
/// </summary>
internal sealed class LoopCluster
{
    readonly Random _random;
    readonly World _world;
    readonly Chaos _chaos;
    readonly Lie _lie;

    public LoopCluster(int nodes, int seed, IReadOnlyList<ClusterInvariant> invariants, Lie lie = Lie.None,
        bool snapshots = false)
    {
        (_random, _world, _lie, Invariants) = (new Random(seed), new World(invariants, nodes), lie, invariants);
        var watched = new List<WatchedNode>();
        _chaos = new Chaos(nodes, () =>
        {
            watched.Add(new WatchedNode(watched.Count + 1, _world, lie));
            return watched[^1];
        }, snapshots: snapshots);
        Watched = watched;
        _world.ClockOf = number => Cores[number].Clock;
        foreach (var node in Cores.Nodes) node.Disk = new WatchedDisk(node.Number, _world, lie);
        // These two break the nodes themselves, which the oracles would notice first.
        Cores.Oracles.AreBlind = lie is Lie.VoteForgotten or Lie.TermForgotten;
    }

    public CoreCluster Cores => _chaos.Cluster;

    public ClusterView View => _world.View;

    public IReadOnlyList<ClusterInvariant> Invariants { get; }

    public IReadOnlyList<WatchedNode> Watched { get; }

    public int Elections => _chaos.Elections;

    public int Taken => _chaos.SnapshotsTaken;

    public int Installed => _chaos.SnapshotsInstalled;

    public int Crashes { get; private set; }

    public int Committed => Cores.Oracles.Committed.Count;

    public void Next()
    {
        // Few faults, so that much is committed between them.
        var kind = _random.Next(100);
        if (Chaos.IsFault(kind) && _random.Next(8) > 0) return;
        _chaos.Happens(kind, _random.Next(1001), _random.Next(1001));
        foreach (var node in Cores.Nodes.Where(node => !node.IsRunning && _world[node.Number].State is not null))
        {
            Crashes++;
            Watched[node.Number - 1].Crashed();
            if (_lie is Lie.VoteForgotten or Lie.TermForgotten) node.Disk.VotedFor = null;
            if (_lie == Lie.TermForgotten) node.Disk.Term = Term.Zero;
        }
    }
}

/// <summary>Errors around a correct core.</summary>
internal enum Lie
{
    None,

    /// <summary>Confirmed before it is written.</summary>
    TermWrittenLater,

    EntriesWrittenLater,

    VoteNotStored,

    VoteForgotten,

    TermForgotten,

    MachineUsesItsNodesName,

    AnswersOneIndexTooLow,

    SnapshotToldBeforeItIsStored,

    /// <summary>The store loses a chunk of a snapshot.</summary>
    ChunkNotStored,

    SnapshotOfAnEarlierMoment,

    MachineKeepsItsState,

    NewBeginningNotStored,

    LogForgottenBeyondTheSnapshot,

    OneEventTooManyDeleted,
}
