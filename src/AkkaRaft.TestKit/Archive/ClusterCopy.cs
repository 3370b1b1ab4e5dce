using Akka.Actor;
using Akka.Event;
using AkkaRaft.Archive;
using AkkaRaft.Backups;
using AkkaRaft.Node;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Archive;

/// <summary>
/// A copy of the cluster's disks that someone starts for a test, with the original's store and a short retention. It
/// runs the real archiver, schedule and retention. Only its Raft node is a model: the original leader's committed log,
/// followed by empty entries of the next term. Its backups have the state of the original's base.
/// </summary>
internal sealed class ClusterCopy : IArchivedNode
{
    static readonly TimeSpan WriteInterval = 100.Milliseconds();

    readonly SimulatedWorld _world;
    readonly SimulatedArchive _archive;
    readonly SimulatedHost _host;
    readonly List<LogEntry> _log;
    readonly BaseBackup _base;
    readonly ReadOnlyMemory<byte> _state;
    readonly Term _term;

    ClusterCopy(SimulatedWorld world, SimulatedArchive archive, List<LogEntry> log, string backup)
    {
        (_world, _archive, _log, _term) = (world, archive, log, new Term(log[^1].Term.Value + 1));
        _base = BaseBackup.Read(archive.Plan.Store, backup, CancellationToken.None).GetAwaiter().GetResult();
        _state = archive.Store.ContentOf(backup).AsMemory(..^BackupFormat.DigestBytes)
            [^(int)_base.Header.Snapshot.Length..];
        _host = new SimulatedHost(world.Kernel, new Address("akka.tcp", HostConfig.SystemName, "copy", 2551),
            new HostClock(() => world.Now, TimeSpan.Zero), world.Network);
        archive.Store.OnWritten += (writer, name) =>
        {
            if (writer == _host) Files.Add(name);
            else Files.Remove(name);
        };
    }

    /// <summary>The names of all files that it has written.</summary>
    public HashSet<string> Files { get; } = [];

    /// <summary>The last entry that it has in common with the original.</summary>
    public LogIndex ForkedAfter { get; private init; }

    public RaftSettings Settings => _world.Settings;

    public Task WhenStopped { get; } = new TaskCompletionSource().Task;

    /// <summary>Copies the disks now; null unless there is a leader whose chain has a base.</summary>
    public static ClusterCopy? Of(SimulatedWorld world, SimulatedArchive archive)
    {
        if (archive.Archiver?.Chain?.Verdict?.Base is not { } backup || !archive.Store.Names.Contains(backup.Name))
            return null;
        var leader = world.NodeAt(world.Leader!.Value).View.State!;
        return leader.CommitIndex <= leader.Log.Base.Index ? null : new ClusterCopy(world, archive,
            [.. leader.Log.Slice(leader.Log.Base.Index.Next, leader.CommitIndex, int.MaxValue, int.MaxValue)],
            backup.Name) { ForkedAfter = leader.CommitIndex };
    }

    public void Start()
    {
        var plan = _archive.Plan with
        {
            Store = _archive.Store.SeenBy(_host), After = time => time.AddSeconds(1), Keep = 1,
            SegmentInterval = 3 * WriteInterval,
        };
        var setup = RaftSetup.Simulated(_host.Time, _world.Random.For("entropy of the copy").Bits);
        Append();
        _world.Kernel.RunAs(_host, () => _ = new ScheduledBackups(this, plan, setup, NoLogger.Instance).Run());
    }

    public void Stop() => _host.Crash();

    public Task<LogIndex?> CommittedAsLeader(CancellationToken cancellation) =>
        Task.FromResult<LogIndex?>(_log[^1].Index);

    public Task<Term?> TermAsLeader(CancellationToken cancellation) => Task.FromResult<Term?>(_term);

    public Task<CommittedPage?> Read(ReadCommitted read, CancellationToken cancellation) =>
        Task.FromResult<CommittedPage?>(new(_term, _base.History, _log[0].Index, _log[^1].Index, LogIndex.Zero,
            read.From < _log[0].Index ? [] : _log.FindAll(entry => entry.Index >= read.From)));

    public void OnArchived(LogIndex last)
    {
        // The copy never compacts its log.
    }

    public async Task<RaftBackup> BackupTo(IBackupStore store, Func<LogIndex, string> nameOf,
        CancellationToken cancellation)
    {
        var (last, snapshot) = (_log[^1], _base.Header.Snapshot);
        var meta = snapshot.Meta with { Last = last.Id, Moment = last.Moment };
        var header = _base.Header with { Snapshot = snapshot with { Meta = meta }, LastTime = last.Time };
        RaftBackup? backup = null;
        await store.Write(nameOf(last.Index), async file =>
        {
            using var writer = new BackupWriter(file, header);
            await writer.Begin(cancellation).NoContext();
            await writer.Add(_state, cancellation).NoContext();
            backup = await writer.End(cancellation).NoContext();
        }, cancellation).NoContext();
        return backup!;
    }

    // With the time of the base, because a backup's state must be as recent as its last entry.
    void Append()
    {
        var last = _log[^1];
        _log.Add(new NoOpEntry(new EntryId(last.Index.Next, _term), _base.Time)
            { Moment = last.Moment with { Clock = last.Moment.Clock + WriteInterval } });
        _world.Kernel.After(WriteInterval, _host.Key, _host, Append);
    }
}
