using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Consensus;

public sealed class EntryListTests
{
    /// <summary>Events of ten entries. Every seventh entry is a no-op, and commands are of three kinds.</summary>
    static readonly LogEntry[] s_log = [.. Enumerable.Range(1, 40).Select(index => index % 7 == 0
        ? new NoOpEntry(Serialization.Messages.Id(index, 1), Serialization.Messages.Time)
        : (LogEntry)Command(index, 1, $"kind {index % 3}"))];

    [Fact]
    public void Every_range_has_its_entries_and_their_landmarks()
    {
        var list = Replayed(s_log.Chunk(10));

        for (var from = 0; from <= s_log.Length; from++)
        {
            for (var to = from; to <= s_log.Length; to++)
            {
                var part = EntryList.Of(list, from..to);
                part.ShouldBe(s_log[from..to]);
                part.Landmarks().ShouldBeSubsetOf(s_log[from..to]);
                s_log[from..to].DistinctBy(entry => (entry as CommandEntry)?.Command.Manifest ?? $"{entry.Index}")
                    .ShouldBeSubsetOf(part.Landmarks());
            }
        }
    }

    [Fact]
    public void Most_replayed_commands_are_not_objects()
    {
        var list = Replayed([[.. Enumerable.Range(1, 100).Select(index => Command(index, 1, "one kind"))]]);

        list.Landmarks().Select(entry => entry.Index.Value).ShouldBe([1, 100]);
    }

    [Fact]
    public void A_log_that_is_compacted_and_truncated_inside_events_keeps_the_rest()
    {
        var log = new RaftLog(EntryId.Zero, Replayed(s_log.Chunk(10)));
        var replacing = Command(26, 2, "other");

        log.CompactTo(new LogIndex(15));
        log.AppendAfter(s_log[24].Id, [replacing], committed: new LogIndex(15));

        log.Slice(new LogIndex(16), new LogIndex(99), 99, 99_000).ShouldBe([.. s_log[15..25], replacing]);
    }

    [Fact]
    public void A_later_event_replaces_the_end_of_an_earlier_one()
    {
        LogEntry[] replacing = [.. Enumerable.Range(6, 10).Select(index => Command(index, 2, "other"))];

        Replayed([s_log[..10], replacing]).ShouldBe([.. s_log[..5], .. replacing]);
    }

    static CommandEntry Command(int index, int term, string kind) =>
        new(Serialization.Messages.Id(index, term), Serialization.Messages.Time, new Payload(1, kind, new[] { (byte)index }));

    static EntryList Replayed(IEnumerable<LogEntry[]> events)
    {
        var (replay, sequence) = (new LogReplay(), 0);
        replay.Add(new LogStarted(new StorageId(new string('0', 32))), ++sequence).ShouldBeNull();
        foreach (var entries in events)
        {
            var previous = entries[0].Index.Value == 1 ? EntryId.Zero : s_log[entries[0].Index.Value - 2].Id;
            var bytes = RaftJournalSerializer.ToPooled(new EntriesAppended(previous, entries)).Take();
            replay.Add(RaftJournalSerializer.Read(bytes, "EA"), ++sequence).ShouldBeNull();
        }

        replay.End(out var log).ShouldBeNull();
        return log.Entries.ShouldBeOfType<EntryList>();
    }
}
