using System.Text;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>On a real disk; power cuts are in the simulation.</summary>
public sealed class SegmentLogTests : IDisposable
{
    readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Corruption_stops_only_the_affected_journals_and_is_reported_with_its_offset()
    {
        using (var log = Open())
        {
            log.Add(1, "log", "first of one");
            log.Add(2, "log", "first of two");
            log.Write();   // together
            log.Add(2, "log", "second of two");
            log.Write();
        }

        var (file, at) = Flip("first of one");

        using var corrupted = Open();
        corrupted[1, "log"].Corruption.ShouldNotBeNull()
            .ShouldContain($"{file} at byte {at / SegmentLayout.Block * SegmentLayout.Block}");
        corrupted[2, "log"].Corruption.ShouldBeNull();
        corrupted.Read(2, "log").ShouldBe(["first of two", "second of two"]);
    }

    [Fact]
    public void The_pending_events_of_all_groups_share_one_sync()
    {
        var disk = new TestDisk(_folder.Path);
        using var log = new DrivenLog(disk);
        disk.IoQueue = 1;

        for (var group = 1UL; group <= 100; group++) log.Add(group, "log", "entry");
        log.Write();

        disk.IoQueue.ShouldBe(0);
        log.Contents.Streams.Count(stream => stream.Highest == 1).ShouldBe(100);
    }

    [Fact]
    public void A_flipped_bit_in_the_last_write_is_not_taken_for_a_torn_write()
    {
        var log = Open();
        log.Add(1, "log", "stored");
        log.Write();
        log.Add(1, "log", "last");
        log.Write();
        Flip("last");   // the process never ended the log

        using var next = Open();
        next[1, "log"].Corruption.ShouldNotBeNull();
        next.Read(1, "log").ShouldBe(["stored"]);
        log.Dispose();
    }

    [Fact]
    public void A_last_write_that_changes_after_the_log_was_closed_is_corrupt()
    {
        using (var log = Open())
        {
            log.Add(1, "log", "stored");
            log.Write();
            log.Add(1, "log", "last");
            log.Write();
        }

        Flip("last");

        using var next = Open();
        next[1, "log"].Corruption.ShouldNotBeNull().ShouldContain("event 2");
    }

    [Fact]
    public void A_file_that_is_gone_is_noticed()
    {
        using (var log = Open())
        {
            log.Add(1, "log", "stored");
            log.Write();
        }

        Open().Dispose();
        File.Delete(FileWith("stored"));

        using var next = Open();
        next[1, "log"].Corruption.ShouldNotBeNull();
    }

    /// <summary>Ninety-nine groups wrote once, long ago; one is busy and deletes what it has written.</summary>
    [Fact]
    public void Idle_journals_do_not_keep_the_files_of_a_busy_one()
    {
        const int idle = 99;
        using var log = Open();
        for (var group = 1; group <= idle; group++)
        {
            log.Add((ulong)group, "log", $"idle {group}");
            for (var i = 0; i < 20; i++) log.Add(1000, "log", new string('b', 1000));
            log.Write();
        }

        for (var round = 0; round < 400; round++)
        {
            for (var i = 0; i < 20; i++) log.Add(1000, "log", new string('b', 1000));
            log.Delete(1000, "log", log[1000, "log"].Highest - 50);
            log.Write();
        }

        log.WriteAll();
        var needed = log.NeededBytes;
        new DirectoryInfo(_folder.Path).EnumerateFiles().Sum(file => file.Length)
            .ShouldBeLessThanOrEqualTo((2 * needed) + (4 * DrivenLog.Sizes.LargestSegment));
        for (var group = 1; group <= idle; group++) log.Read((ulong)group, "log").ShouldBe([$"idle {group}"]);
    }

    DrivenLog Open() => new(new DiskFolder(_folder.Path));

    (string File, int At) Flip(string text)
    {
        var file = FileWith(text);
        var bytes = File.ReadAllBytes(file);
        var at = bytes.AsSpan().LastIndexOf(Encoding.ASCII.GetBytes(text));
        bytes[at] ^= 1;
        File.WriteAllBytes(file, bytes);
        return (file, at);
    }

    string FileWith(string text) =>
        Directory.EnumerateFiles(_folder.Path).Order()
            .Last(file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)) >= 0);
}
