using System.Text;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>A torn last batch is dropped; a corrupt one never is.</summary>
public sealed class WalTailTests : IDisposable
{
    const int Sector = BatchNote.SectorBytes;
    const string First = "00000001.log";

    readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Text; zeros, as a torn write leaves them; a sector that one flipped bit makes blank.</summary>
    public static TheoryData<string> Payloads { get; } =
    [
        new string('t', 3 * Sector),
        new string('\0', 3 * Sector),
        new string('\0', Sector * 3 / 2) + '\u0001' + new string('\0', Sector * 3 / 2),
    ];

    [Theory, MemberData(nameof(Payloads), DisableDiscoveryEnumeration = true)]
    public void No_flipped_bit_makes_a_batch_look_torn(string payload)
    {
        var (tail, length) = BatchOf(payload);

        for (var bit = 0; bit < 8 * length; bit++)
        {
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
            Judge(tail).ShouldBe(bit < 8 * WalBatch.HeadBytes ? TailState.Salvageable : TailState.Corrupt, $"{bit}");
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Theory, MemberData(nameof(Payloads), DisableDiscoveryEnumeration = true)]
    public void Any_sectors_that_a_power_cut_loses_make_it_torn(string payload)
    {
        var (written, length) = BatchOf(payload);

        for (var lost = 1; lost < 1 << ((length + Sector - 1) / Sector); lost++)
        {
            var tail = written.ToArray();
            for (var sector = 0; lost >> sector > 0; sector++)
            {
                if (((lost >> sector) & 1) == 1) tail.AsSpan(sector * Sector, Sector).Clear();
            }

            // A difference of one bit is a flipped bit.
            if (tail.Select((octet, at) => int.PopCount(octet ^ written[at])).Sum() > 1)
                Judge(tail).ShouldBe(TailState.Torn, $"{lost:b}");
        }
    }

    /// <summary>A record that ends with zeros is still intact when the sector with these is lost.</summary>
    [Fact]
    public void The_loss_of_the_last_sector_makes_it_torn_wherever_the_records_end()
    {
        for (var size = 0; size < Sector; size++)
        {
            var (batch, stream) = (new WalBatch(), new EventStream(1, "log"));
            batch.AddEvent(stream, 1, 1, "", "", Encoding.ASCII.GetBytes(new string('t', Sector + size)));
            batch.AddStream(stream, 1, 0);
            batch.AddStream(stream, 1, 1);
            var (tail, length) = Finished(batch);

            tail.AsSpan((length - 1) / Sector * Sector).Clear();

            Judge(tail).ShouldBe(TailState.Torn, $"{size}");
        }
    }

    /// <summary>As on a full disk. The next process has only the bytes to tell.</summary>
    [Theory, MemberData(nameof(Payloads), DisableDiscoveryEnumeration = true)]
    public void A_write_that_stops_at_any_byte_is_torn(string payload)
    {
        foreach (var text in (string[])[payload, "t"])
        {
            var (tail, length) = BatchOf(text);
            for (var stored = length - 1; stored > 0; stored--)
            {
                tail[stored] = 0;
                Judge(tail).ShouldBe(TailState.Torn, $"{stored} of {length}");
            }
        }
    }

    [Fact]
    public void A_log_whose_last_write_has_stopped_inside_a_sector_opens_without_a_loss()
    {
        using (var log = new DrivenLog(new DiskFolder(_folder.Path)))
        {
            log.Write(1, "log", "acknowledged");
            log.Write(1, "log", new string('t', 200));
        }

        Change(bytes => bytes.AsSpan((3 * SegmentLayout.Block) + 100).Clear());

        using var next = new DrivenLog(new DiskFolder(_folder.Path));

        (next[1, "log"].Highest, next[1, "log"].Corruption).ShouldBe((1, null));
    }

    [Fact]
    public void Noise_that_ends_with_a_zero_is_not_a_write_that_has_stopped()
    {
        var (tail, length) = BatchOf(new string('t', 200));

        tail.AsSpan(100, length - 101).Fill(0xaa);
        tail[length - 1] = 0;

        Judge(tail).ShouldBe(TailState.Corrupt);
    }

    /// <summary>Up to release 0.6, a batch could end with an event whose payload ends with zeros.</summary>
    [Fact]
    public void No_flipped_bit_makes_a_batch_without_a_final_note_look_torn()
    {
        var (tail, length) = BatchOf("text\0\0\0");
        length -= WalBatch.NoteBytes;
        tail.AsSpan(length).Clear();
        var note = tail.AsSpan(WalBatch.HeadBytes, WalBatch.NoteBytes);
        default(BatchNote).WriteTo(note[^BatchNote.RestBytes..]);
        WalRecord.Seal(note);

        for (var bit = 8 * WalBatch.HeadBytes; bit < 8 * length; bit++)
        {
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
            WalTail.Of(tail, length).ShouldBe(TailState.Corrupt, $"{bit}");
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Fact]
    public void Noise_in_the_last_block_does_not_make_zeros_before_it_a_torn_write()
    {
        var (tail, _) = BatchOf(new string('\0', SegmentLayout.Block + Sector));

        tail.AsSpan(SegmentLayout.Block).Fill(0xaa);

        Judge(tail).ShouldBe(TailState.Corrupt);
    }

    [Fact]
    public void A_flipped_bit_in_a_closing_batch_loses_nothing()
    {
        var batch = new WalBatch();
        batch.AddStream(new EventStream(1, "log"), 7, 0);
        var (tail, length) = Finished(batch, isClosing: true);

        for (var bit = 0; bit < 8 * length; bit++)
        {
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
            Judge(tail).ShouldBe(TailState.Salvageable, $"{bit}");
            tail[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_batch_with_a_sector_of_zeros_is_torn_only_if_nothing_follows_it(bool isFollowed)
    {
        using var log = new DrivenLog(new DiskFolder(_folder.Path));
        log.Write(1, "log", new string('t', 2 * Sector));
        Change(bytes =>
        {
            bytes.AsSpan((2 * SegmentLayout.Block) + Sector, Sector).Clear();
            if (isFollowed) bytes.AsSpan(3 * SegmentLayout.Block, 100).Fill(0xaa);
        });

        var found = WalScan.Read(new DiskFolder(_folder.Path));
        found.Close();

        (isFollowed ? found.LostEnd : found.TornAt).ShouldEndWith($"{First} at byte 8192");
        (isFollowed ? found.TornAt : found.LostEnd).ShouldBeNull();
    }

    [Fact]
    public void The_bytes_of_a_dropped_batch_are_kept()
    {
        using (var log = new DrivenLog(new DiskFolder(_folder.Path))) log.Write(1, "log", new string('t', 2 * Sector));
        // Neither its head nor the closing batch has reached the disk.
        Change(bytes =>
        {
            bytes.AsSpan(2 * SegmentLayout.Block, Sector).Clear();
            bytes.AsSpan(3 * SegmentLayout.Block).Clear();
        });

        using var next = new DrivenLog(new DiskFolder(_folder.Path));

        (next[1, "log"].Highest, next[1, "log"].Corruption).ShouldBe((0, null));
        File.ReadAllText(Path.Combine(_folder.Path, "dropped")).ShouldContain(new string('t', Sector));
    }

    /// <summary>A floor from the last event that is known would be too low.</summary>
    [Fact]
    public void An_unknown_end_is_recorded_even_after_a_known_gap()
    {
        using var log = new DrivenLog(new DiskFolder(_folder.Path));
        foreach (var text in (string[])["first", "second", "third"]) log.Write(1, "log", text);
        Change(bytes =>
        {
            bytes[bytes.AsSpan().IndexOf("first"u8)] ^= 1;
            bytes[bytes.AsSpan().IndexOf("third"u8)] ^= 1;
        });

        var found = WalScan.Read(new DiskFolder(_folder.Path));
        found.Close();

        found.Contents.Stream(1, "log").Highest.ShouldBeGreaterThan(int.MaxValue);
    }

    /// <summary>Only the next batch tells that the corrupt one had an event.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void A_flipped_bit_before_a_last_batch_that_does_not_count_is_noticed(bool isTorn)
    {
        using (var log = new DrivenLog(new DiskFolder(_folder.Path)))
        {
            log.Write(1, "log", "first");
            log.Write(1, "log", "acknowledged");
            if (isTorn) log.Write(1, "log", new string('t', 2 * Sector));
        }

        Change(bytes =>
        {
            var at = bytes.AsSpan().IndexOf("acknowledged"u8);
            bytes[at] ^= 1;
            var next = bytes.AsSpan(SegmentLayout.Blocks(at));
            if (isTorn) next[Sector..].Clear();
            else next[next.IndexOf("log"u8)] ^= 1;
        });

        var found = WalScan.Read(new DiskFolder(_folder.Path));
        found.Close();

        found.LostEnd.ShouldEndWith($"{First} at byte 12288");
        found.Contents.Stream(1, "log").Corruption.ShouldNotBeNull();
    }

    static TailState Judge(byte[] tail) => WalTail.Of(tail, WalBatch.ReadHead(tail)?.Length);

    static (byte[] Tail, int Length) BatchOf(string payload)
    {
        var batch = new WalBatch();
        batch.AddEvent(new EventStream(1, "log"), 1, 1, "", "", Encoding.ASCII.GetBytes(payload));
        return Finished(batch);
    }

    static (byte[] Tail, int Length) Finished(WalBatch batch, bool isClosing = false)
    {
        var tail = new byte[2 * SegmentLayout.Block];
        batch.Finish(1, 7, isClosing).CopyTo(tail);
        return (tail, batch.Length);
    }

    void Change(Action<byte[]> change)
    {
        var bytes = File.ReadAllBytes(Path.Combine(_folder.Path, First));
        change(bytes);
        File.WriteAllBytes(Path.Combine(_folder.Path, First), bytes);
    }
}
