using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Archive;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Each silent fault of the store, with production's intervals, under a leader that stays.</summary>
public sealed class ArchiveHealthTests : IDisposable
{
    SimulatedCluster _cluster = null!;

    SimulatedArchive Archive => _cluster.World.Archive!;

    [Theory, Slow]
    [InlineData(nameof(StoreFault.IsEmptied), 0), InlineData(nameof(StoreFault.IsEmptied), 10)]
    [InlineData(nameof(StoreFault.CopyStarts), 0), InlineData(nameof(StoreFault.CopyStarts), 10)]
    [InlineData(nameof(StoreFault.CopyStarts), 200)]
    public void The_leader_counts_a_gap_and_can_be_restored_again(string fault, int writes)
    {
        Begin();

        Archive.Faults.Inject(Enum.Parse<StoreFault>(fault));
        _cluster.RunFor(1.Seconds());
        Write(writes, 10.Milliseconds());
        _cluster.RunFor(120.Seconds());

        (Archive.IsComplete, Archive.Archiver!.Problem, Archive.Archiver.Gaps).ShouldBe((true, null, 1));
        Archive.Catalog()!.IsForked.ShouldBe(Archive.Faults.Copy is not null);
        Archive.Verify(isHealed: true);
    }

    [Fact]
    public void An_older_copy_with_a_short_retention_deletes_only_its_own_files()
    {
        Begin();
        var files = Archive.Store.Names;
        Archive.Plan = Archive.Plan with { CheckInterval = 200.Milliseconds() };

        Archive.Faults.Inject(StoreFault.OlderCopyStarts);
        Write(1, 120.Seconds());

        files.Except(Archive.Store.Names).ShouldBeEmpty();
        Archive.Faults.Copy!.Files.Except(Archive.Store.Names).ShouldNotBeEmpty();
        Archive.Archiver!.Gaps.ShouldBe(0);
        Archive.Verify(isHealed: true);
    }

    [Fact]
    public void A_store_that_always_lists_late_causes_no_gap_no_backup_and_no_alert()
    {
        Begin();
        Archive.Store.ListingDelay = 20.Seconds();

        for (var second = 0; second < 300; second += 3)
        {
            Write(1, 3.Seconds());
            Archive.Archiver!.Problem.ShouldBeNull();
        }

        (Archive.Archiver!.Gaps, Backups()).ShouldBe((0, 1));
    }

    [Theory, InlineData(nameof(StoreFault.StopsListing)), InlineData(nameof(StoreFault.DiscardsWrites)), Slow]
    public void A_store_that_stays_broken_stays_reported_and_is_not_flooded(string fault)
    {
        Begin();

        Archive.Faults.Inject(Enum.Parse<StoreFault>(fault));
        Write(1, 120.Seconds());

        for (var second = 0; second < 600; second += 5)
        {
            Archive.Archiver!.Problem.ShouldNotBeNull();
            _cluster.RunFor(5.Seconds());
        }

        Archive.Archiver!.Gaps.ShouldBeInRange(1, 4);
        Backups().ShouldBeLessThanOrEqualTo(2);
    }

    [Fact]
    public void A_leader_with_an_empty_log_replaces_its_lost_backup()
    {
        _cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Ledger(), HasArchive = true,
            Settings = settings => settings.WithSnapshotEntries(1).WithSnapshotTrailingEntries(0),
        });
        Archive.Store.HasFaults = false;
        Archive.Plan = new(Archive.Plan.Store, time => time.AddDays(1), Keep: 7) { ArchiveBytes = 1 };
        _cluster.Start();
        _cluster.World.RunUntil("a complete archive", () => Archive.IsComplete);

        Archive.Faults.Inject(StoreFault.IsEmptied);

        Archive.Verify(isHealed: true);
        (Archive.Archiver!.Chain!.HasSegments, Backups()).ShouldBe((false, 1));
    }

    public void Dispose() => _cluster.Dispose();

    void Begin()
    {
        _cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new Ledger(), HasArchive = true });
        Archive.Store.HasFaults = false;
        Archive.Plan = new(Archive.Plan.Store, time => time.AddDays(1), Keep: 7) { ArchiveBytes = 1 << 20 };
        _cluster.Start();
        _cluster.RunUntil(LeaderElected);
        Write(5, 3.Seconds());
        _cluster.World.RunUntil("a complete archive", () => Archive.IsComplete);
    }

    void Write(int count, TimeSpan pause)
    {
        for (var i = 0; i < count; i++)
        {
            _cluster.SendUntilDone(new Put("ann", i));
            _cluster.RunFor(pause);
        }
    }

    int Backups() => Archive.Store.Names.Count(name => name.EndsWith(".backup", StringComparison.Ordinal));
}
