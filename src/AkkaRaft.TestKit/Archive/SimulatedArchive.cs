using Akka.Event;
using AkkaRaft.Archive;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Archive;

/// <summary>Runs scheduled backups and the log archive on all nodes, with settings that the seed chooses.</summary>
internal sealed class SimulatedArchive
{
    readonly SimulatedWorld _world;
    readonly Dictionary<SimulatedNode, LogArchiver> _archivers = [];

    public SimulatedArchive(SimulatedWorld world)
    {
        var random = world.Random.For("archive settings");
        (_world, Store, Folds) = (world, new SimulatedStore(world), new FoldEqualsOriginal(world));
        var period = random.Pick(4, 10, 3600) * TimeSpan.TicksPerSecond;
        Plan = new BackupPlan(Store.SeenBy(null),
            time => new DateTimeOffset(((time.UtcTicks / period) + 1) * period, TimeSpan.Zero), random.Between(1, 3))
        {
            ArchiveBytes = random.Pick(4_000, 40_000, 4_000_000),
            SegmentInterval = random.Pick(150, 500, 2000).Milliseconds(),
            CheckInterval = 1.Seconds(),
            RetryAfter = 1.Seconds(),
        };
    }

    /// <summary>The settings of nodes that start from now on.</summary>
    public BackupPlan Plan { get; set; }

    public SimulatedStore Store { get; }

    public FoldEqualsOriginal Folds { get; }

    /// <summary>Whether the leader's chain has a base and all committed entries.</summary>
    public bool IsComplete => _world.Leader is { } number && _archivers.GetValueOrDefault(_world.NodeAt(number))?.Chain
        is { HasBase: true } chain && chain.Next > _world.Committed
        && chain.Next > chain.Base && chain.Term == _world.NodeAt(number).View.State!.Term;

    public void StartOn(SimulatedNode node)
    {
        var host = node.Host!;
        var backups = new ScheduledBackups(node.Group!, Plan with { Store = Store.SeenBy(host) },
            RaftSetup.Of(host.System!), Logging.GetLogger(host.System!, typeof(Raft)));
        _archivers[node] = backups.Archiver!;
        _world.Kernel.RunAs(host, () => _ = backups.Run());
    }

    public RaftArchive Open() => RaftArchive.Open(Plan.Store).GetAwaiter().GetResult();

    /// <summary>After the faults: the archive must catch up, and what it restores must be what the group had.</summary>
    public void Verify(bool isHealed)
    {
        var hasArchive = _world.Settings.MaxFormat >= Formats.Archive;
        if (isHealed && hasArchive)
        {
            _world.RunUntil("a complete archive", () => IsComplete);
            if (!Open().Ranges.Any(range => range.Last == _world.Committed))
                _world.Fail(FoldEqualsOriginal.Name, $"no range ends at the last committed entry, {_world.Committed}");
        }

        var hasBackup = BackupName.List(Plan.Store, "", CancellationToken.None).GetAwaiter().GetResult().Count > 0;
        if (hasArchive && hasBackup) Folds.Verify(Open());
        _world.ThrowIfFailed();
    }
}
