using Akka.Persistence;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A node's disk, which outlives crashes. An operation takes effect at one moment, after its latency: a crash may lose
/// it before, not after. Its answer comes later, so a crash may leave data that no node knows of.
/// </summary>
/// <remarks>
/// An operation may succeed after its timeout. A recovery waits for it, as with Akka.Persistence.Sql. Not simulated: a
/// database that commits for a dead client while its next incarnation reads.
/// </remarks>
internal sealed class SimulatedDisk
{
    readonly IDiskClock _clock;
    readonly SimulationRandom _random;

    // In the order of the requests.
    readonly List<DiskOperation> _inFlight = [];
    readonly Dictionary<string, Queue<DiskOperation>> _lanes = [];
    readonly List<DiskSession> _sessions = [];
    readonly List<string> _held = [];
    readonly LogWatcher _watcher;

    bool _isCut;
    int _stalls;
    int _stallEra;
    int _incarnation;

    public SimulatedDisk(IDiskClock clock, SimulationRandom random)
    {
        _clock = clock;
        _random = random;
        _watcher = new LogWatcher(this);
        Random = new DiskRandom(random);
        Data = new SimulatedDataFolder(MakeFolder);
    }

    public DiskFaults Faults
    {
        get;
        set
        {
            field = value.Checked();
            foreach (var folder in Data.Folders) folder.FailProbability = field.FailProbability;
        }
    } = DiskFaults.None;

    public DiskCounters Counters { get; } = new();

    /// <summary>Called with persistence id, sequence number and event, in order, before the answer.</summary>
    public Action<string, long, object>? EventStored { get; set; }

    /// <summary>Called with persistence id and last deleted sequence number, before the answer.</summary>
    public Action<string, long>? EventsDeleted { get; set; }

    /// <summary>Called with persistence id, sequence number and snapshot, before the answer.</summary>
    public Action<string, long, object>? SnapshotStored { get; set; }

    /// <summary>Called with persistence id and sequence number, before the answer.</summary>
    public Action<string, long>? SnapshotDeleted { get; set; }

    /// <summary>Called when a write begins. The returned action gets the answer, unless a crash comes.</summary>
    public Func<IEnumerable<object>, Action<WriteResult>>? WriteBegan { get; set; }

    /// <summary>Whether it stores objects instead of bytes: quicker, but no test of the serializers.</summary>
    public bool KeepsObjects { get; init; }

    public DiskContents Contents { get; private set; } = new();

    /// <summary>The node's files. Unused if journals and snapshots are rows of <see cref="Contents"/>.</summary>
    public SimulatedDataFolder Data { get; }

    /// <summary>Folder and name of a file in <see cref="Data"/> that is replaced or deleted.</summary>
    public Action<SimulatedFolder, string>? FileChanged { get; set; }

    /// <summary>The cluster, group and node whose log events are reported.</summary>
    public string Owner
    {
        get => _watcher.Owner;
        set => _watcher.Owner = value;
    }

    /// <summary>Empties the disk. The node must be down.</summary>
    public void Wipe()
    {
        Contents = new DiskContents();
        foreach (var folder in Data.Folders) folder.Wipe();
        Data.Lost.Clear();
        _watcher.Forget();
    }

    /// <summary>Operations that have not taken effect yet.</summary>
    public int InFlight => _inFlight.Count;

    internal DiskRandom Random { get; }

    internal TimeSpan Now => _clock.Now;

    public DiskSession Connect(TimeSpan callTimeout)
    {
        var session = new DiskSession(this, callTimeout);
        _sessions.Add(session);
        return session;
    }

    /// <summary>Keeps or loses unfinished operations, and answers none.</summary>
    public void Crash()
    {
        Counters.Crashes++;
        _incarnation++;
        foreach (var session in _sessions) session.Die();
        _sessions.Clear();
        var cutShort = new HashSet<string>();
        var inFlight = _inFlight.ToArray();
        _inFlight.Clear();
        _lanes.Clear();
        _held.Clear();
        _stalls = 0;
        foreach (var operation in inFlight)
        {
            if (!operation.Crash(mayBeKept: !cutShort.Contains(operation.Lane))) cutShort.Add(operation.Lane);
        }

        _isCut = true;
        foreach (var folder in Data.Folders.ToList()) folder.CutPower();
        _isCut = false;
    }

    /// <summary>Nothing takes effect for this long.</summary>
    public void Stall(TimeSpan duration)
    {
        _stalls++;
        var era = _stallEra;
        After(duration, () =>
        {
            if (era == _stallEra) Resume();
        });
    }

    public void EndStalls()
    {
        if (_stalls == 0) return;
        _stallEra++;
        _stalls = 1;
        Resume();
    }

    internal void Start(DiskOperation operation)
    {
        var (time, isSlow) = Random.Latency(Faults);
        if (isSlow) Counters.Slow++;
        Enqueue(operation, time);
    }

    void Enqueue(DiskOperation operation, TimeSpan time)
    {
        _inFlight.Add(operation);
        if (!_lanes.TryGetValue(operation.Lane, out var lane))
            _lanes[operation.Lane] = lane = new Queue<DiskOperation>();
        lane.Enqueue(operation);
        After(time, () =>
        {
            operation.IsReady = true;
            Proceed(operation.Lane);
        });
    }

    /// <summary>Runs an action after a delay, unless a crash comes first.</summary>
    internal void After(TimeSpan delay, Action what)
    {
        var incarnation = _incarnation;
        _clock.After(delay, () =>
        {
            if (incarnation == _incarnation) what();
        });
    }

    internal void Save(StoredSnapshot snapshot, object saved)
    {
        Contents.Save(snapshot);
        Counters.Snapshots++;
        Counters.Bytes += snapshot.Payload.Size;
        SnapshotStored?.Invoke(snapshot.Metadata.PersistenceId, snapshot.Metadata.SequenceNr, saved);
    }

    internal void DeleteTo(string persistenceId, long to)
    {
        Contents.DeleteTo(persistenceId, to);
        EventsDeleted?.Invoke(persistenceId, to);
    }

    internal void DeleteSnapshots(string persistenceId, Predicate<SnapshotMetadata> which)
    {
        foreach (var sequenceNr in Contents.DeleteSnapshots(persistenceId, which))
            SnapshotDeleted?.Invoke(persistenceId, sequenceNr);
    }

    /// <summary>No later operation in this folder takes effect for so long.</summary>
    internal void Delay(SimulatedFolder folder, TimeSpan time) =>
        Enqueue(new FileOperation(this, folder.Path, () => { }), time);

    // File operations have the disk's latency, and do not complete while it is stalled.
    SimulatedFolder MakeFolder(string path)
    {
        SimulatedFolder folder = null!;
        return folder = new SimulatedFolder(_random.For(path), what => Start(new FileOperation(this, path, what)))
        {
            FailProbability = Faults.FailProbability,
            Path = path, Counters = Counters, Changed = name => FileChanged?.Invoke(folder, name),
            Synced = path == SimulatedDataFolder.LogPath ? ReadLog : _ => { },
        };
    }

    void ReadLog(SimulatedFile file)
    {
        var isIntact = _watcher.Read(file, file.LastWrite);
        if (!_isCut) return;
        if (isIntact) Counters.KeptWhole++;
        else Counters.Lost++;
    }

    void Resume()
    {
        if (--_stalls > 0) return;
        var held = _held.ToArray();
        _held.Clear();
        foreach (var lane in held) Proceed(lane);
    }

    void Proceed(string name)
    {
        if (_stalls > 0)
        {
            _held.Add(name);
            return;
        }

        var lane = _lanes[name];
        while (lane.TryPeek(out var next) && next.IsReady)
        {
            lane.Dequeue();
            _inFlight.Remove(next);
            next.End();
        }
    }
}
