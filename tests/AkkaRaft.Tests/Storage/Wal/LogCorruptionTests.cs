using System.Text;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>What a scan reports after parts of the WAL are lost.</summary>
public sealed class LogCorruptionTests : IDisposable
{
    static readonly SegmentLogOptions s_sizes = new() { FirstSegment = 128 * 1024, LargestSegment = 512 * 1024 };

    readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Otherwise the second start would continue without a vote that was cast.</summary>
    [Fact]
    public void A_loss_of_unknown_size_is_detected_at_each_later_start()
    {
        using (var log = Open())
        {
            log.Write(1, "term", "vote 1");
            log.Write(1, "term", "vote 2");
            for (var i = 0; i < 25; i++) log.Write(2, "log", $"entry {i}");
        }

        // All that names vote 2.
        Zero("00000001.log", BlockOf("00000001.log", "vote 2"), 20);

        for (var start = 0; start < 3; start++)
        {
            using var log = Open();
            log[1, "term"].Corruption.ShouldNotBeNull($"start {start}").ShouldContain("00000001.log");
        }
    }

    [Fact]
    public void The_loss_of_a_files_first_batch_is_noticed()
    {
        var log = Open();
        log.Write(1, "term", "vote 1");
        // Both need a new file.
        log.Add(2, "log", new string('l', s_sizes.FirstSegment));
        log.Write(1, "term", "vote 2");
        for (var i = 0; i < 20; i++) log.Write(2, "log", $"entry {i}");
        var file = FileWith("vote 2");
        File.Exists(Path.Combine(_folder.Path, "00000001.log")).ShouldBeTrue();
        Zero(file, from: 1, count: BlockOf(file, "entry 17"));

        using var next = Open();

        next[1, "term"].Corruption.ShouldNotBeNull().ShouldContain(file);
        log.Dispose();
    }

    [Fact]
    public void All_events_of_a_batch_whose_head_alone_is_corrupt_are_found()
    {
        const int events = 2000;
        using (var log = Open())
        {
            for (var i = 0; i < events; i++) log.Add(1, "log", $"{i}");
            log.Write();
            log.Write(1, "log", "last");
        }

        Change("00000001.log", bytes => bytes[2 * SegmentLayout.Block] ^= 1);

        using var next = Open();
        next[1, "log"].Corruption.ShouldBeNull();
        next.Read(1, "log").ShouldBe([.. Enumerable.Range(0, events).Select(i => $"{i}"), "last"]);
    }

    [Fact]
    public void Each_corrupt_file_is_named()
    {
        using (var log = Open())
        {
            log.Write(1, "log", "one of one");
            log.Write(1, "log", "two of one");
        }

        using (var log = Open())
        {
            log.Write(2, "log", "one of two");
            log.Write(2, "log", "two of two");
            log.Write(2, "log", "three of two");
        }

        var (first, second) = (FileWith("one of one"), FileWith("two of two"));
        first.ShouldNotBe(second);
        Zero(first, BlockOf(first, "one of one"), 1);
        Zero(second, BlockOf(second, "two of two"), 1);

        using var next = Open();
        next[2, "log"].Corruption.ShouldNotBeNull().ShouldContain(second);
    }

    /// <summary>An operator may want to examine it.</summary>
    [Fact]
    public void A_file_that_cannot_be_read_is_named_and_kept_while_something_is_missing()
    {
        using (var log = Open()) log.Write(1, "log", "one");
        Open().Dispose();
        var file = FileWith("one");
        // No batch begins there any more.
        Change(file, bytes =>
        {
            for (var at = SegmentLayout.Block; at < bytes.Length; at += SegmentLayout.Block) bytes[at] ^= 1;
        });

        for (var start = 0; start < 2; start++)
        {
            using var log = Open();
            log[1, "log"].Corruption.ShouldNotBeNull().ShouldContain(file);
        }
    }

    /// <summary>As after an interrupted copy of the folder: what is left looks intact.</summary>
    [Theory, InlineData("gone"), InlineData("cut"), InlineData("zeroed")]
    public void The_loss_of_the_newest_file_is_noticed(string fate)
    {
        using (var log = Open()) log.Write(1, "term", "vote 1");
        using (var log = Open()) log.Write(1, "term", "vote 2");
        var file = FileWith("vote 2");
        var path = Path.Combine(_folder.Path, file);
        if (fate == "gone") File.Delete(path);
        else if (fate == "cut") File.WriteAllBytes(path, BytesOf(file)[..(2 * SegmentLayout.Block)]);
        else Change(file, Array.Clear);

        using (var log = Open()) log[1, "term"].Corruption.ShouldNotBeNull().ShouldContain(file);
        using (var log = Open()) log[1, "term"].Corruption.ShouldNotBeNull();
    }

    [Fact]
    public void Foreign_files_with_similar_names_are_ignored()
    {
        using (var log = Open()) log.Write(1, "log", "one");
        string[] foreign = [Path.Combine(_folder.Path, "2024.log"), Path.Combine(_folder.Path, "9-9.newest")];
        Array.ForEach(foreign, file => File.WriteAllText(file, "foreign"));

        using var next = Open();

        (next[1, "log"].Highest, next[1, "log"].Corruption).ShouldBe((1, null));
        foreign.ShouldAllBe(file => File.Exists(file));
    }

    /// <summary>Its folder may come back, and must not find an earlier vote.</summary>
    [Fact]
    public void An_abandoned_group_does_not_return_from_a_file_that_another_group_needs()
    {
        using (var log = Open())
        {
            log.Name(1, "c/one/1");
            log.Name(2, "c/two/1");
            log.Add(2, "log", new string('l', s_sizes.FirstSegment * 3 / 4));
            log.Write(1, "term", "vote 1");
        }

        using (var log = Open())
        {
            log.Write(1, "term", "vote 2");
            log.Contents.Remove((_, number) => number == 1);
            for (var i = 0; i < 2 * WalScan.RecentBatches; i++) log.Write(2, "log", $"entry {i}");
        }

        using var next = Open();
        next[1, "term"].Corruption.ShouldNotBeNull();
        next[2, "log"].Corruption.ShouldBeNull();
    }

    DrivenLog Open() => new(new DiskFolder(_folder.Path), s_sizes);

    /// <summary>By blocks; a batch takes at least one.</summary>
    void Zero(string file, int from, int count) =>
        Change(file, bytes => bytes.AsSpan(from * SegmentLayout.Block, count * SegmentLayout.Block).Clear());

    void Change(string file, Action<byte[]> change)
    {
        var bytes = BytesOf(file);
        change(bytes);
        File.WriteAllBytes(Path.Combine(_folder.Path, file), bytes);
    }

    int BlockOf(string file, string text) =>
        BytesOf(file).AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)) / SegmentLayout.Block;

    string FileWith(string text) =>
        Directory.EnumerateFiles(_folder.Path, "*.log").Select(file => Path.GetFileName(file)).Order()
        .Last(file => BytesOf(file).AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)) >= 0);

    byte[] BytesOf(string file) => File.ReadAllBytes(Path.Combine(_folder.Path, file));
}
