using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Tests;

public sealed class MachineTests : IDisposable
{
    static readonly PageQuery AllEvents = new(PageKind.AllEvents, "", 0, long.MaxValue);
    static readonly PageQuery Tagged = new(PageKind.EventsOfTag, "tag", 0, long.MaxValue);

    readonly TestKit.MachineTester<PersistenceMachine> _machine =
        new() { Limits = RaftSettings.Default.WithMaxPayloadSize(16 << 20) };

    public void Dispose() => _machine.Dispose();

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Every_range_of_an_id_equals_that_of_a_list(int seed)
    {
        var random = new Random(seed);
        var (model, highest) = (new List<long>[] { [], [], [] }, new long[3]);
        for (var step = 0; step < 300; step++)
        {
            var id = random.Next(3);
            if (random.Next(12) == 0)
            {
                var to = random.NextInt64(highest[id] + 3);
                Apply(Operation.DeleteEvents($"{id}", default, to));
                model[id].RemoveAll(number => number <= to);
            }
            else
            {
                List<long> numbers = [.. Enumerable.Range(0, random.Next(1, 40))
                    .Select(_ => highest[id] += random.Next(1, 3))];
                Apply(Append($"{id}", numbers, size: random.Next(20) == 0 ? 40_000 : 10)).ShouldBeEmpty();
                model[id].AddRange(numbers);
            }

            var (after, through) = (random.NextInt64(highest[id] + 2), random.NextInt64(highest[id] + 40));
            Read(new PageQuery(PageKind.EventsOfId, $"{id}", after, through)).Select(entry => entry.Position)
                .ShouldBe(model[id].Where(number => number > after && number <= through));
        }

        Read(Tagged).Count.ShouldBe(model.Sum(numbers => numbers.Count));
    }

    [Fact]
    public void A_large_deletion_hides_its_events_at_once_and_frees_their_rows_in_steps()
    {
        Apply(Append("kept", [1]));
        var small = _machine.Snapshot().Length;
        Apply(Append("a", Enumerable.Range(1, 7000).Select(number => (long)number)));
        var last = Read(AllEvents)[^1].Position;

        Apply(Operation.DeleteEvents("a", default, long.MaxValue));

        _machine.Timers().ShouldBe(["purge"]);
        Read(new PageQuery(PageKind.EventsOfId, "a", 0, long.MaxValue)).ShouldBeEmpty();
        (Read(AllEvents).Count, Read(Tagged).Count, Read(Tagged with { IsBackward = true }).Count).ShouldBe((1, 1, 1));
        PageOf(Tagged).Cursor.ShouldBeLessThan(last, "a page does bounded work, also on hidden rows");
        Apply(Append("a", [7001])).ShouldBeEmpty();

        _machine.AdvanceTime(TimeSpan.FromSeconds(1));
        _machine.Timers().ShouldBeEmpty();
        _machine.Snapshot().Length.ShouldBeLessThan(small + 500);
        Read(Tagged)[^1].Position.ShouldBeGreaterThan(last);
    }

    [Fact]
    public void A_purge_pays_for_the_rows_that_it_reads_and_always_progresses()
    {
        string[] ids = ["a", "b", "c"];
        foreach (var id in ids) Apply(Append(id, [1]), Append(id, [2], size: 3_000_000));

        Apply([.. ids.Select(id => Operation.DeleteEvents(id, default, 1))]);

        _machine.Timers().ShouldBe(["purge"]);
        _machine.AdvanceTime(TimeSpan.FromSeconds(1));
        _machine.Timers().ShouldBeEmpty();
        Read(Tagged).Count.ShouldBe(3);
    }

    [Fact]
    public void Offsets_jump_ahead_after_a_restore_and_writers_that_saw_lost_events_are_refused()
    {
        Apply(Append("a", [1], writer: 1));
        var backup = _machine.Snapshot();
        Apply(Append("a", [2, 3], new LastEvent(1, 1), writer: 1)).ShouldBeEmpty();
        var lost = Read(AllEvents)[^1].Position;

        _machine.AdvanceTime(TimeSpan.FromSeconds(1));
        _machine.RestoreBackup(backup);

        var fence = new Fence(new LastEvent(3, 1), 1);
        ReadOnlyMemory<byte>[] stale =
        [
            Append("a", [4], fence.Seen, fence.Writer),
            Operation.SaveSnapshot("a", fence, new SnapshotKey(3, 0), new Payload(1, "", default)),
            Operation.DeleteEvents("a", fence, 3),
            Operation.DeleteSnapshots("a", fence, []),
        ];
        Apply(stale).ShouldBe([0, 1, 2, 3]);
        Apply(Append("a", [2, 3], new LastEvent(1, 1), writer: 2)).ShouldBeEmpty();
        Apply(stale).ShouldBe([0, 1, 2, 3], "the number is the same again, but the event is another");
        Read(AllEvents with { After = lost }).Count.ShouldBe(2);
    }

    [Fact, Slow]
    public void A_command_publishes_one_small_change_and_a_refusal_spares_its_other_operations()
    {
        Apply(Append("a", [1]), Append("a", [1]), Append("b", [1])).ShouldBe([1]);

        Read(AllEvents).Select(entry => EventRow.Read(entry.Bytes).Id).ShouldBe(["a", "b"]);
        _machine.Changes<byte[]>(PersistenceMachine.Feed).ShouldHaveSingleItem().Length.ShouldBe(3 * 4);
    }

    [Theory, InlineData(4095, 4096 * 4), InlineData(20_000, 0)]
    public void A_change_with_too_many_names_stands_for_all(int ids, int bytes)
    {
        Apply([.. Enumerable.Range(0, ids).Select(id => Append($"{id}", [1]))]).ShouldBeEmpty();

        _machine.Changes<byte[]>(PersistenceMachine.Feed).ShouldHaveSingleItem().Length.ShouldBe(bytes);
    }

    [Fact]
    public void The_stored_bytes_of_an_event_do_not_change()
    {
        var body = new ByteWriter();
        new EventBody(["t"], 300, "00000001-0002-0003-0405-060708090a0b", "m", new Payload(-6, "s", new byte[] { 255 }))
            .Write(body);
        var append = Operation.AddEvent(Operation.Append("a", new Fence(new LastEvent(0, 0), 7), 0), 1,
            body.Written.Span).Written;
        const string Body = "010174" + "AC02" + "01" + "0100000002000300" + "0405060708090A0B" + "016D" + "FAFFFFFF0F"
            + "0173" + "FF";

        Convert.ToHexString(append.Span).ShouldBe($"010161000000000000000000070000000000000001{body.Length:X2}{Body}");
        Apply(append);
        Convert.ToHexString(Read(AllEvents).Single().Bytes.Span).ShouldBe($"00010161{Body}");
    }

    [Theory, InlineData(""), InlineData("writer"), InlineData("0000000A-0002-0003-0405-060708090A0B")]
    public void A_writer_id_is_read_back_as_it_was(string writer)
    {
        var body = new ByteWriter();
        new EventBody([], 0, writer, "", new Payload(1, "", default)).Write(body);

        EventBody.Read(body.Written).Writer.ShouldBe(writer);
    }

    static ReadOnlyMemory<byte> Append(string id, IEnumerable<long> numbers, LastEvent? expected = null,
        ulong writer = 0, int size = 10)
    {
        var (append, body) = (Operation.Append(id, new Fence(expected, writer), 0), new ByteWriter());
        new EventBody(["tag"], 0, "", "", new Payload(1, "", new byte[size])).Write(body);
        foreach (var number in numbers) Operation.AddEvent(append, number, body.Written.Span);
        return append.Written;
    }

    List<int> Apply(params ReadOnlyMemory<byte>[] operations) =>
        [.. Operation.RefusedIn((byte[])_machine.Apply(Operation.Command(operations))!)];

    Page PageOf(PageQuery query) => Page.Read((byte[])_machine.Query(query.ToBytes())!);

    List<PageEntry> Read(PageQuery query)
    {
        List<PageEntry> entries = [];
        while (!query.IsEmpty)
        {
            var page = PageOf(query);
            entries.AddRange(page.Entries);
            query = query.Following(page);
            query = query with { Through = Math.Min(query.Through, page.End) };
        }

        return entries;
    }
}
