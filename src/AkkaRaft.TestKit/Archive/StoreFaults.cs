using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Archive;

internal enum StoreFault
{
    LosesFile,
    IsEmptied,
    ListsLate,

    /// <summary>A copy of the disks starts at once, so it may continue the original's chain.</summary>
    CopyStarts,

    /// <summary>A copy of the disks starts after the original has gone on.</summary>
    OlderCopyStarts,

    /// <summary>This fault never ends.</summary>
    StopsListing,

    /// <summary>This fault never ends.</summary>
    DiscardsWrites,
}

/// <summary>The faults of a store that no call reports. A seed chooses some kinds, and their times.</summary>
internal sealed class StoreFaults
{
    readonly SimulatedWorld _world;
    readonly SimulatedArchive _archive;
    readonly SimulationRandom _random;
    readonly List<StoreFault> _kinds;

    public StoreFaults(SimulatedWorld world, SimulatedArchive archive)
    {
        (_world, _archive, _random) = (world, archive, world.Random.For("silent store faults"));
        _kinds = [.. Enum.GetValues<StoreFault>()
            .Where(kind => _random.Chance(kind >= StoreFault.StopsListing ? 0.05 : 0.35))];
        if (_kinds.Count > 0) ScheduleNext();
    }

    /// <summary>Whether the store stays broken, so that the leader can only report it.</summary>
    public bool IsLasting { get; private set; }

    /// <summary>The time by which all other faults will have ended.</summary>
    public TimeSpan End { get; private set; }

    public ClusterCopy? Copy { get; private set; }

    /// <summary>One more fault hits the healed group, whose leader then stays, and may be idle.</summary>
    public void InjectLast()
    {
        if (_archive.Store.HasFaults && _kinds.Count > 0 && _random.Chance(0.5)) Inject(_random.Pick(_kinds));
    }

    public void Inject(StoreFault fault)
    {
        if (IsLasting) return;
        _world.Note("", $"backup store: {fault}");
        var store = _archive.Store;
        switch (fault)
        {
            case StoreFault.LosesFile when store.Names is [_, ..] names:
                store.Remove(_random.Pick(names));
                break;
            case StoreFault.IsEmptied:
                foreach (var name in store.Names) store.Remove(name);
                break;
            case StoreFault.ListsLate:
                store.ListingDelay = _random.Pick(300, 2000, 8000).Milliseconds();
                Until(4.Seconds(), () => store.ListingDelay = IsLasting ? store.ListingDelay : TimeSpan.Zero);
                Until(4.Seconds() + store.ListingDelay, () => { });
                break;
            case StoreFault.CopyStarts or StoreFault.OlderCopyStarts
                when Copy is null && ClusterCopy.Of(_world, _archive) is { } copy:
                Copy = copy;
                Until(fault == StoreFault.CopyStarts ? TimeSpan.Zero : 3.Seconds(), copy.Start);
                Until(_random.Between(7.Seconds(), 12.Seconds()), copy.Stop);
                break;
            case StoreFault.StopsListing:
                (store.ListingDelay, IsLasting) = (TimeSpan.FromDays(365), true);
                break;
            case StoreFault.DiscardsWrites:
                (store.DiscardsWrites, IsLasting) = (true, true);
                break;
        }
    }

    void Until(TimeSpan delay, Action then)
    {
        if (_world.Now + delay > End) End = _world.Now + delay;
        _world.Kernel.After(delay, 0, null, then);
    }

    void ScheduleNext() => _world.Kernel.After(_random.Between(2.Seconds(), 10.Seconds()), 0, null, () =>
    {
        if (_world.AreFaultsOver || !_archive.Store.HasFaults) return;
        Inject(_random.Pick(_kinds));
        ScheduleNext();
    });
}
