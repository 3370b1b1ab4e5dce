using AkkaRaft.Archive;
using static AkkaRaft.RaftRestorePoint;

namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>What a leader does when its store has accepted files, and then does not have them.</summary>
public sealed class LostFilesTests : IAsyncLifetime
{
    readonly ArchivedCluster _group = new(1, ArchivedCluster.ShortLog);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Theory, InlineData("a segment"), InlineData("the last segment"), InlineData("the backups"), InlineData("all")]
    [Slow]
    public async Task An_idle_leader_notices_a_loss_and_makes_the_latest_write_restorable_again(string lost)
    {
        await _group.Start<Bank>(1);
        await _group.Archived();
        var opened = await _group.OpenAccounts([.. Enumerable.Range(0, 25).Select(number => $"a{number}")]);

        List<string> files = lost switch
        {
            "a segment" => [_group.SegmentWith(opened[1])],
            "the last segment" => [_group.Segments[^1]],
            "the backups" => _group.Backups,
            _ => [.. _group.Segments, .. _group.Backups],
        };
        files.ForEach(File.Delete);

        await Eventually.Holds("a gap", () => _group.ArchiverOf(1).Gaps > 0);
        await _group.Archived();
        await _group.Stop();
        (await _group.AccountsAt(Latest)).Split(' ').Length.ShouldBe(25);
    }

    [Fact]
    public async Task A_lost_segment_that_the_log_still_has_leaves_no_problem()
    {
        await using var group = new ArchivedCluster();
        await group.Start<Bank>(1);
        await group.Archived();
        var bob = (await group.OpenAccounts("ann", "bob", "cy"))[1];

        File.Delete(group.SegmentWith(bob));
        await Eventually.Holds("a gap", () => group.ArchiverOf(1).Gaps > 0);
        await group.Archived();

        (await group.Open()).Problems.ShouldBeEmpty();
        (await group.AccountsAt(At(bob))).ShouldBe("ann=10 bob=10");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_share_that_is_away_is_an_outage_and_leaves_no_gap(bool leavesMountPoint)
    {
        var (share, local) = (_group.Cluster.FileNamed("share"), _group.Cluster.FileNamed("mount point"));
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("ann");

        await Move(_group.Folder, share);
        if (leavesMountPoint) Directory.CreateDirectory(_group.Folder);
        await _group.Propose(new Open("bob", 10));
        await Reports("has vanished");
        Directory.Exists(_group.Folder).ShouldBe(leavesMountPoint);
        if (leavesMountPoint) await Move(_group.Folder, local);
        await Move(share, _group.Folder);
        await _group.OpenAccounts("cy");

        if (leavesMountPoint) Directory.GetFileSystemEntries(local).ShouldBeEmpty();
        (await _group.AccountsAt(Latest)).ShouldBe("ann=10 bob=10 cy=10");
        _group.ArchiverOf(1).Gaps.ShouldBe(0);

        // Windows refuses while the leader reads a file in the folder.
        static Task Move(string from, string to) =>
            Eventually.Holds("a rename", () => Record.Exception(() => Directory.Move(from, to)) is null);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_backup_that_is_not_listed_is_reported_and_not_repeated(bool hasArchive)
    {
        if (!hasArchive) _group.Plan = _group.Plan with { ArchiveBytes = 0 };
        _group.Store.Hides = name => name.EndsWith(".backup", StringComparison.Ordinal);
        await _group.Start<Bank>(1);

        await _group.Logs("listing does not show it");
        if (hasArchive) await Reports("listing does not show it");
        _group.Skipped += TimeSpan.FromMinutes(1);
        var errors = _group.Logged.Count;
        await Eventually.Holds("more checks", () => _group.Logged.Count > errors + 3);

        _group.Backups.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task An_archive_that_takes_uploads_but_cannot_be_listed_is_not_healthy()
    {
        await _group.Start<Bank>(1);
        await _group.OpenAccounts("ann");

        _group.Store.Fault = (name, token) => name.EndsWith('/') ? FaultyStore.Down(name, token) : Task.CompletedTask;
        await Reports("could not be checked");
        _group.Store.Fault = null;

        await Eventually.Holds("no problem", () => _group.ArchiverOf(1).Problem is null);
        _group.ArchiverOf(1).Gaps.ShouldBe(0);
    }

    Task<string> Reports(string problem) => Eventually.Holds($"the problem: {problem}", () =>
    {
        _group.Skipped += LogArchiver.MaxLag / 10;
        return Task.FromResult(_group.ArchiverOf(1).Problem ?? "");
    }, text => text.Contains(problem, StringComparison.Ordinal));
}
