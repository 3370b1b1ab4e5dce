using AkkaRaft.Journals;
using AkkaRaft.Serialization;
using CsCheck;
using Google.Protobuf;

namespace AkkaRaft.Tests.Consensus;

/// <summary>A run is only a representation: however it is cut, stored or sent, its entries stay the same.</summary>
public sealed class EntryRunTests
{
    static readonly LogMoment Moment = new(Formats.Newest, TimeSpan.FromSeconds(1));

    // Mostly small commands of a few kinds, between entries that end a run.
    static readonly Gen<LogEntry[]> Logs = Gen.Int[0, 39].Array[1, 60].Select(draws =>
        draws.Select((draw, place) => draw switch
        {
            0 => (LogEntry)new NoOpEntry(IdAt(place), Entries.Epoch) { Moment = Moment },
            1 => Command(place, bytes: 5000),
            2 => Command(place) with { Time = Entries.Epoch.AddSeconds(1) },
            3 => Command(place) with { Stamp = null },
            _ => Command(place, $"kind {draw % 3}", bytes: draw - 4) with { IsOrdered = draw % 2 == 0 },
        }).ToArray());

    [Fact]
    public void Any_slice_is_stored_and_read_as_its_entries() =>
        Gen.Select(Logs, Gen.Int[0, 59], Gen.Int[1, 60], Gen.Int[1, 3000]).Sample(
            (entries, skipped, maxEntries, maxBytes) =>
            {
                var log = new RaftLog(EntryId.Zero, EntryRun.Join(entries, maxBytes: 2000));
                var first = entries[skipped % entries.Length];
                log.TryGetId(first.Index.Previous, out var previous);

                var slice = log.Slice(first.Index, log.Last.Index, maxEntries, maxBytes);

                var expected = entries.SkipWhile(entry => entry != first).Take(slice.Count).ToArray();
                slice.Count.ShouldBeInRange(1, maxEntries);
                slice.Size().ShouldBe(expected.Sum(entry => entry.Size));
                (slice.Count == 1 || slice.Size() <= maxBytes).ShouldBeTrue();
                Read(Write(previous, slice)).ToArray().ShouldBe(expected);
            });

    [Fact]
    public void A_slice_for_a_message_has_at_most_its_bytes() =>
        Gen.Select(Logs, Gen.Int[1, 3000]).Sample((entries, maxBytes) =>
        {
            var log = new RaftLog(EntryId.Zero, EntryRun.Join(entries, maxBytes: 2000));

            var slice = log.SliceToSend(new LogIndex(1), int.MaxValue, maxBytes);

            var written = Write(EntryId.Zero, slice);
            Read(written).ToArray().ShouldBe(entries[..slice.Count]);
            if (slice.Count > 1) (written.Length - Write(EntryId.Zero, []).Length).ShouldBeLessThanOrEqualTo(maxBytes);
        });

    [Theory, InlineData(true), InlineData(false)]
    public void A_long_run_is_compressed_if_that_halves_it(bool repeats)
    {
        var random = new Random(1);
        LogEntry[] entries = [.. Enumerable.Range(0, 50).Select(place =>
        {
            var bytes = new byte[200];
            random.NextBytes(bytes.AsSpan(repeats ? 190 : 0));
            return Command(place) with { Command = new Payload(7, "put", bytes) };
        })];

        var written = Write(EntryId.Zero, EntryRun.Join(entries, int.MaxValue));

        (written.Length < 50 * 200 / 2).ShouldBe(repeats);
        Read(written).ToArray().ShouldBe(entries);
        Write(EntryId.Zero, Read(written)).ShouldBe(written);
    }

    [Fact]
    public void No_changed_byte_of_a_compressed_run_changes_its_entries()
    {
        LogEntry[] entries = [.. Enumerable.Range(0, 20).Select(place => Command(place, bytes: 250))];
        var run = EntryRun.Join(entries, int.MaxValue);
        var written = Write(EntryId.Zero, run);
        var stored = ((EntryRun)run.PartAt(0).Holder).Stored.ShouldNotBeNull();
        stored.IsCompressed.ShouldBeTrue();

        for (var place = written.Length - stored.Bytes.Length; place < written.Length; place++)
        {
            byte[] changed = [.. written];
            changed[place] ^= 1;
            // A changed reference may lead to equal bytes.
            if (Record.Exception(() => Read(changed)) is { } error) error.Message.ShouldContain(" run");
            else Read(changed).ToArray().ShouldBe(entries);
        }
    }

    [Fact]
    public void A_journal_event_that_is_split_keeps_all_entries() =>
        Gen.Select(Logs, Gen.Int[1, 3000]).Sample((entries, eventBytes) =>
        {
            var queue = new AppendQueue(eventBytes);
            queue.Add(new AppendToLog(1, EntryId.Zero, EntryRun.Join(entries, int.MaxValue)));

            List<LogEntry> stored = [];
            while (!queue.IsEmpty && queue.Take() is var next)
                stored.AddRange(Read(Write(next.Previous, next.Entries)));

            stored.ShouldBe(entries);
        });

    [Fact]
    public void A_new_leader_replaces_the_end_of_a_run()
    {
        var log = new RaftLog(EntryId.Zero, Run(4));
        LogEntry[] later = [.. Enumerable.Range(2, 3).Select(place => Command(place, "later", term: 2))];

        log.AppendAfter(IdAt(1), EntryRun.Join(later, int.MaxValue), committed: LogIndex.Zero);

        var all = log.Slice(new LogIndex(1), log.Last.Index, int.MaxValue, long.MaxValue);
        Read(Write(EntryId.Zero, all)).ToArray().ShouldBe([Command(0), Command(1), .. later]);
    }

    [Fact]
    public void The_rest_of_a_compacted_run_has_a_landmark_for_each_kind()
    {
        LogEntry[] entries = [.. "ababb".Select((kind, place) => Command(place, $"{kind}"))];
        var log = new RaftLog(EntryId.Zero, EntryRun.Join(entries, int.MaxValue));

        log.CompactTo(new LogIndex(1));

        log.Landmarks().ShouldBe([entries[1], entries[2]]);
    }

    [Fact]
    public void A_run_ends_when_its_table_of_kinds_is_full()
    {
        LogEntry[] entries = [.. Enumerable.Range(0, 300).Select(place => Command(place, $"kind {place}"))];

        var joined = EntryRun.Join(entries, int.MaxValue);

        joined.Parts().ToList().Select(part => part.Count).ShouldBe([256, 44]);
        joined.ToArray().ShouldBe(entries);
    }

    [Fact]
    public void A_group_in_the_format_of_release_0_6_has_no_runs()
    {
        var old = Moment with { Format = Formats.Oldest };

        var joined = EntryRun.Join([Command(0) with { Moment = old }, Command(1) with { Moment = old }], int.MaxValue);

        joined.Parts().ToList().Count.ShouldBe(2);
    }

    [Fact]
    public void Each_changed_byte_of_the_records_is_noticed()
    {
        var run = Run(3);
        var written = Write(EntryId.Zero, run);
        var records = ((EntryRun)run.PartAt(0).Holder).Records.Length;

        for (var place = written.Length - records; place < written.Length; place++)
        {
            byte[] changed = [.. written];
            changed[place] ^= 1;
            Should.Throw<Exception>(() => Read(changed)).Message.ShouldContain("its run");
        }
    }

    [Theory, InlineData(-1), InlineData(1)]
    public void A_run_with_a_wrong_index_is_refused(int error)
    {
        LogEntry[] entries = [.. Enumerable.Range(0, 8).Select(place => Command(place, term: 1 + (place / 4)))];
        var written = Write(EntryId.Zero, EntryRun.Join(entries, int.MaxValue));
        var changed = AkkaRaft.Serialization.Proto.EntriesAppended.Parser.ParseFrom(written);

        changed.Entries[1].Index += error;

        Should.Throw<Exception>(() => Read(changed.ToByteArray())).Message.ShouldContain("in the place of entry 5");
    }

    [Fact]
    public void A_corrupt_run_does_not_get_a_new_checksum_by_a_cut()
    {
        var run = (EntryRun)Run(3).PartAt(0).Holder;
        var records = run.Records.ToArray();
        records[^1] ^= 1;
        var corrupt = new EntryRun(run.Id, run.Time, run.Moment, run.Kinds, records, run.Checksum);

        Should.Throw<RaftInvariantException>(() => corrupt.Cut(run.Index.Next, 2));
    }

    static EntryList Run(int count) =>
        EntryRun.Join([.. Enumerable.Range(0, count).Select(place => Command(place))], int.MaxValue);

    static EntryId IdAt(int place, long term = 1) => new(new LogIndex(place + 1), new Term(term));

    static CommandEntry Command(int place, string manifest = "put", int bytes = 3, long term = 1) =>
        new(IdAt(place, term), Entries.Epoch, new Payload(7, manifest, Enumerable.Repeat((byte)place, bytes).ToArray()))
            { Moment = Moment, Stamp = new SessionStamp(new LogIndex(1 + (place % 2)), place + 1, 1) };

    static byte[] Write(EntryId previous, IReadOnlyList<LogEntry> entries) =>
        RaftJournalSerializer.ToPooled(new EntriesAppended(previous, entries)).Take();

    static IReadOnlyList<LogEntry> Read(byte[] bytes) =>
        ((EntriesAppended)RaftJournalSerializer.Read(bytes, "EA")).Entries;
}
