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
            CheckInterval = random.Pick(200, 500, 1000).Milliseconds(),
            RetryAfter = 1.Seconds(),
        };
        Faults = new StoreFaults(world, this);
    }

    /// <summary>The settings of nodes that start from now on.</summary>
    public BackupPlan Plan { get; set; }

    public SimulatedStore Store { get; }

    public FoldEqualsOriginal Folds { get; }

    public StoreFaults Faults { get; }

    /// <summary>The leader's archiver; null without a leader.</summary>
    public LogArchiver? Archiver =>
        _world.Leader is { } number ? _archivers.GetValueOrDefault(_world.NodeAt(number)) : null;

    /// <summary>Whether the leader's chain has a base and all committed entries.</summary>
    public bool IsComplete => Archiver?.Chain is { HasBase: true } chain && chain.Next > _world.Committed
        && chain.Next > chain.Base && chain.Term == _world.NodeAt(_world.Leader!.Value).View.State!.Term;

    public void StartOn(SimulatedNode node)
    {
        var host = node.Host!;
        var backups = new ScheduledBackups(node.Group!, Plan with { Store = Store.SeenBy(host) },
            RaftSetup.Of(host.System!), Logging.GetLogger(host.System!, typeof(Raft)));
        _archivers[node] = backups.Archiver!;
        _world.Kernel.RunAs(host, () => _ = backups.Run());
    }

    public RaftArchive Open() => RaftArchive.Open(Plan.Store).GetAwaiter().GetResult();

    /// <summary>What the store lists now; null if that is no backup.</summary>
    public ArchiveCatalog? Catalog() => BackupName.List(Plan.Store, "", default).GetAwaiter().GetResult()
        is [_, ..] backups ? ArchiveCatalog.OfGroup(Plan.Store, backups, default).GetAwaiter().GetResult() : null;

    /// <summary>Whether a range, from an index on, has anything that only the copy of the cluster has.</summary>
    public bool HasEntriesOfCopy(Restorable range, long from) => Faults.Copy is { } copy
        && range.Bases.Select(backup => (backup.Name, Last: backup.Index))
            .Concat(range.Run?.Segments.Select(segment => (Name: $"{segment}", segment.Last)) ?? [])
            .Any(file => file.Last >= from && file.Last > copy.ForkedAfter.Value && copy.Files.Contains(file.Name));

    /// <summary>After the faults: the archive must catch up, and what it restores must be what the group had.</summary>
    public void Verify(bool isHealed)
    {
        if (isHealed)
        {
            var health = new HealthyArchiveRestores(_world, this);
            health.Verify();
            Faults.InjectLast();
            health.Verify();
        }

        if (Catalog() is { } catalog)
            Folds.Verify(Open(), catalog.Ranges.Where(one => !HasEntriesOfCopy(one, 0)).Select(one => one.Range));
        _world.ThrowIfFailed();
    }
}
