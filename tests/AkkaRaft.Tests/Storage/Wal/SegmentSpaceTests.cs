using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>How the WAL continues when files are deleted, too small, or cannot be read or created.</summary>
public sealed class SegmentSpaceTests : IDisposable
{
    const ulong Busy = 1000;
    const int Idle = 8;

    static readonly string s_large = new('i', DrivenLog.Sizes.MovedAtOnce);

    readonly TempFolder _folder = new();
    readonly TestDisk _disk;

    public SegmentSpaceTests() => _disk = new TestDisk(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_few_live_events_of_many_files_move_so_that_the_files_are_deleted()
    {
        using var log = new DrivenLog(_disk);
        FillFiles(log);

        log.Delete(Busy, "log", log[Busy, "log"].Highest);
        log.WriteAll();

        Settled(log);
    }

    [Fact]
    public void A_purge_moves_an_intact_event_that_lies_behind_a_corrupt_deleted_one()
    {
        using var log = new DrivenLog(_disk);
        log.Add(Busy, "log", "deleted");
        log.Write(1, "term", "needed");
        var deleted = log[Busy, "log"].Events[0];
        do log.Write(Busy, "log", s_large);
        while (log[Busy, "log"].Events[^1].Segment == deleted.Segment);
        log.Delete(Busy, "log", log[Busy, "log"].Highest);
        log.Write();
        var path = Path.Combine(_folder.Path, deleted.Segment.Name);
        using (var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            RandomAccess.Write(file, "noise"u8, deleted.Offset + deleted.Length - "noise".Length);

        log.Retire(deleted.Segment);
        log.WriteAll();

        File.Exists(path).ShouldBeFalse();
        log.Read(1, "term").ShouldBe(["needed"]);
    }

    [Fact]
    public void Segments_are_only_reserved_while_batches_are_large_and_read_like_the_others()
    {
        using (var log = new DrivenLog(_disk, DrivenLog.Sizes with { LargeBatch = s_large.Length / 2 }))
        {
            Write(100, "small");
            _disk.Reserved.ShouldBeEmpty();
            Write(60, s_large);
            Write(200, "small");
            var reserved = _disk.Reserved.Count;
            reserved.ShouldBeGreaterThan(1);
            Write(200, "small");
            _disk.Reserved.Count.ShouldBe(reserved);
            Write(60, s_large);

            void Write(int batches, string text)
            {
                for (var i = 0; i < batches; i++) log.Write(1, "log", text);
            }
        }

        using var next = new DrivenLog(_disk);
        next.Read(1, "log").CountBy(text => text).Select(each => each.Value).ShouldBe([500, 120]);
    }

    /// <summary>In the space of a segment that was never used, or with a smaller one.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void A_log_opens_on_a_nearly_full_disk(bool hasUnusedSegment)
    {
        using (var log = new DrivenLog(_disk)) log.Write(1, "log", "one");
        if (hasUnusedSegment)
            File.WriteAllBytes(Path.Combine(_folder.Path, "00000002.log"), new byte[DrivenLog.Sizes.FirstSegment]);
        _disk.Size = Directory.EnumerateFiles(_folder.Path).Sum(file => new FileInfo(file).Length)
            + (hasUnusedSegment ? 0 : DrivenLog.Sizes.FirstSegment / 2);

        using var next = new DrivenLog(_disk);
        next.Write(1, "log", "two");

        next.Read(1, "log").ShouldBe(["one", "two"]);
    }

    [Fact]
    public void A_read_error_during_a_move_stops_no_journal()
    {
        using var log = new DrivenLog(_disk);
        FillFiles(log);

        _disk.FailingReads = true;
        log.Delete(Busy, "log", log[Busy, "log"].Highest);
        log.Write(Busy, "log", "more");
        log.WriteAll();
        log.Write(Busy, "log", "more");

        _disk.FailingReads = false;
        for (var group = 1; group <= Idle; group++) log.Read((ulong)group, "log").ShouldBe([s_large]);
        log.Read(Busy, "log").ShouldBe(["more", "more"]);
    }

    [Fact]
    public void Files_are_freed_again_after_the_disk_was_full()
    {
        using var log = new DrivenLog(_disk);
        FillFiles(log);
        log.Delete(Busy, "log", log[Busy, "log"].Highest);

        _disk.IsFull = true;
        Exception? refused = null;
        for (var round = 0; refused is null && round < 100; round++)
        {
            log.Add(Busy, "log", new string('b', 20_000));
            refused = log.TryWrite();
        }

        refused.ShouldNotBeNull().Message.ShouldContain("full");
        _disk.IsFull = false;
        log.Write(Busy, "log", "more");
        log.Delete(Busy, "log", log[Busy, "log"].Highest);
        log.WriteAll();

        Settled(log);
    }

    [Fact]
    public void The_last_batch_before_a_reopening_fits_into_the_first_file_however_large_it_is()
    {
        var first = new DrivenLog(_disk);
        first.Write(1, "log", new string('l', 3 * DrivenLog.Sizes.FirstSegment));

        using var next = new DrivenLog(_disk);

        var place = next[1, "log"].Events[0];
        place.Segment.Number.ShouldBeGreaterThan(2);
        (place.Offset + place.Length).ShouldBeLessThanOrEqualTo(place.Segment.Bytes);
        first.Dispose();
    }

    /// <summary>Each of several files begins with what stays.</summary>
    static void FillFiles(DrivenLog log)
    {
        for (var group = 1; group <= Idle; group++)
        {
            log.Write((ulong)group, "log", s_large);
            var file = log[(ulong)group, "log"].Events[0].Segment;
            do log.Write(Busy, "log", new string('b', 20_000));
            while (log[Busy, "log"].Events[^1].Segment == file);
        }
    }

    void Settled(DrivenLog log)
    {
        for (var group = 1; group <= Idle; group++)
        {
            log.Read((ulong)group, "log").ShouldBe([s_large]);
            log[(ulong)group, "log"].Events[0].Segment.IsKept.ShouldBeFalse();
        }

        new DirectoryInfo(_folder.Path).EnumerateFiles().Sum(file => file.Length)
            .ShouldBeLessThanOrEqualTo((2 * log.NeededBytes) + (4 * DrivenLog.Sizes.LargestSegment));
    }
}
