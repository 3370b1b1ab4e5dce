using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Text;
using AkkaRaft.Tests.Serialization;
using static AkkaRaft.Tests.StateMachine.ReplicatedStates;

namespace AkkaRaft.Tests.StateMachine;

/// <summary>Thesis 6.3.</summary>
public sealed class SessionTableTests
{
    static readonly DateTimeOffset Start = new(2026, 11, 23, 8, 0, 0, TimeSpan.Zero);
    static readonly SessionLimits Limits = new(TimeSpan.FromSeconds(60), MaxSessions: 3, MaxResults: 4,
        MaxResultBytes: 200);

    readonly ReplicatedState _state = new();
    long _index;

    SessionTable Table => _state.Sessions;

    LogIndex Next => new(++_index);

    static Payload Bytes(int count) => new(1, "", new byte[count]);

    static SessionStamp Stamp(LogIndex session, long sequence, long lowest = 1) => new(session, sequence, lowest);

    LogIndex Open(SessionLimits? limits = null)
    {
        var id = Next;
        Table.Open(id, limits ?? Limits).ShouldBeTrue();
        return id;
    }

    EntryVerdict Judge(SessionStamp stamp) => Table.Judge(stamp, out _);

    SessionResult Apply(SessionStamp stamp, Payload? value = null, string? error = null)
    {
        Judge(stamp).ShouldBe(EntryVerdict.New);
        var result = new SessionResult(Next, value, error);
        Table.Record(stamp, result);
        return result;
    }

    [Fact, Trait("RaftBug", "B85")]
    public void A_sequence_is_applied_once_and_every_retry_gets_the_first_result()
    {
        var session = Open();
        var first = Apply(Stamp(session, 1), Bytes(3));

        Table.Judge(Stamp(session, 1), out var again).ShouldBe(EntryVerdict.Done);
        Table.Judge(Stamp(session, 1), out var oncemore).ShouldBe(EntryVerdict.Done);

        again.ShouldBeSameAs(first);
        oncemore.ShouldBeSameAs(first);
    }

    [Fact, Trait("RaftBug", "B85")]
    public void Sequences_may_come_in_any_order_and_several_may_be_unanswered()
    {
        var session = Open();

        var third = Apply(Stamp(session, 3));
        var first = Apply(Stamp(session, 1));

        Table.Judge(Stamp(session, 3), out var again).ShouldBe(EntryVerdict.Done);
        again.ShouldBeSameAs(third);
        Table.Judge(Stamp(session, 1), out again).ShouldBe(EntryVerdict.Done);
        again.ShouldBeSameAs(first);
        Judge(Stamp(session, 2)).ShouldBe(EntryVerdict.New);
    }

    [Fact, Trait("RaftBug", "B85")]
    public void A_command_that_the_client_no_longer_awaits_is_not_applied_and_not_kept()
    {
        var session = Open();
        Apply(Stamp(session, 1), Bytes(3));

        Apply(Stamp(session, 3, lowest: 3));

        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.Answered);
        // It came too late, and it is not known here whether it ever came.
        Judge(Stamp(session, 2)).ShouldBe(EntryVerdict.Answered);
        Table.Copy().Single().Results.Keys.ShouldBe([3]);
    }

    [Fact, Trait("RaftBug", "B85")]
    public void An_unknown_session_is_an_error_and_is_never_recreated()
    {
        Judge(Stamp(new LogIndex(5), 1)).ShouldBe(EntryVerdict.SessionExpired);
        Judge(Stamp(new LogIndex(5), 1)).ShouldBe(EntryVerdict.SessionExpired);
        Table.Keep(new LogIndex(5), 1, closes: false).ShouldBeFalse();

        Table.Count.ShouldBe(0);
    }

    [Fact, Trait("RaftBug", "B84")]
    public void A_session_expires_by_the_time_in_the_log_and_only_by_that()
    {
        _state.Advance(Start, LogMoment.First);
        var session = Open();
        _state.Advance(Start.AddSeconds(60).AddMilliseconds(-1), LogMoment.First);
        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.New);   // and so it lasts from now on again

        _state.Advance(Start.AddSeconds(119), LogMoment.First);
        Judge(Stamp(session, 2)).ShouldBe(EntryVerdict.New);
        _state.Advance(Start.AddSeconds(179), LogMoment.First);

        Judge(Stamp(session, 3)).ShouldBe(EntryVerdict.SessionExpired);
        Table.Count.ShouldBe(0);
    }

    /// <summary>A fast clock ends sessions early, which clients see as an error.</summary>
    [Fact, Trait("RaftBug", "B84")]
    public void Time_never_decreases_even_if_leaders_clocks_do()
    {
        _state.Advance(Start, LogMoment.First);
        var session = Open();

        _state.Advance(Start.AddHours(-1), LogMoment.First);
        _state.Clock.ShouldBe(Start);
        _state.Advance(Start.AddSeconds(59), LogMoment.First);
        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.New);
        _state.Advance(Start.AddHours(1), LogMoment.First);
        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.SessionExpired);

        var late = Open();
        _state.Advance(Start.AddSeconds(60), LogMoment.First);   // the next leader is right again
        Judge(Stamp(late, 1)).ShouldBe(EntryVerdict.New);
    }

    /// <summary>The session gets its full timeout.</summary>
    [Fact, Trait("RaftBug", "B84")]
    public void A_session_begins_with_the_tables_time_not_with_its_entrys()
    {
        _state.Advance(Start.AddHours(1), LogMoment.First);
        _state.Advance(Start, LogMoment.First);
        var session = Open();

        _state.Advance(Start.AddHours(1).AddSeconds(59), LogMoment.First);

        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.New);
    }

    [Fact]
    public void A_keep_alive_extends_a_session_and_acknowledges_results()
    {
        _state.Advance(Start, LogMoment.First);
        var session = Open();
        Apply(Stamp(session, 1), Bytes(10));
        _state.Advance(Start.AddSeconds(50), LogMoment.First);

        Table.Keep(session, 2, closes: false).ShouldBeTrue();
        _state.Advance(Start.AddSeconds(109), LogMoment.First);

        var kept = Table.Copy().ShouldHaveSingleItem();
        kept.Results.ShouldBeEmpty();
        kept.Bytes.ShouldBe(0);
    }

    [Fact]
    public void A_session_that_is_closed_is_not_known_any_more()
    {
        var session = Open();

        Table.Keep(session, 1, closes: true).ShouldBeTrue();

        Judge(Stamp(session, 1)).ShouldBe(EntryVerdict.SessionExpired);
        Table.Keep(session, 1, closes: true).ShouldBeFalse();
    }

    [Fact]
    public void No_session_is_evicted_for_another_one()
    {
        var first = Open();
        Open();
        Open();

        Table.Open(Next, Limits).ShouldBeFalse();

        Judge(Stamp(first, 1)).ShouldBe(EntryVerdict.New);
        Table.Keep(first, 1, closes: true);
        Table.Open(Next, Limits).ShouldBeTrue();
    }

    [Fact]
    public void More_unanswered_commands_than_the_session_may_have_are_not_applied()
    {
        var session = Open();

        Judge(Stamp(session, 5)).ShouldBe(EntryVerdict.BeyondLimit);
        Judge(Stamp(session, 5, lowest: 2)).ShouldBe(EntryVerdict.New);
    }

    [Fact, Trait("RaftBug", "B85")]
    public void Too_many_bytes_of_results_are_forgotten_but_never_that_the_commands_were_applied()
    {
        var session = Open();
        for (var sequence = 1; sequence <= 4; sequence++) Apply(Stamp(session, sequence), Bytes(60));

        Table.Judge(Stamp(session, 1), out var oldest).ShouldBe(EntryVerdict.Done);
        Table.Judge(Stamp(session, 4), out var newest).ShouldBe(EntryVerdict.Done);

        oldest!.IsForgotten.ShouldBeTrue();
        oldest.Value.ShouldBeNull();
        oldest.Index.ShouldBe(new LogIndex(2));
        newest!.Value.ShouldBe(Bytes(60));
        Table.Copy().Single().Bytes.ShouldBeInRange(1, 200);
    }

    [Fact]
    public void A_copy_is_not_changed_by_what_comes_later()
    {
        _state.Advance(Start, LogMoment.First);
        var session = Open();
        Apply(Stamp(session, 1), Bytes(3), null);
        var copy = SnapshotLayout.Capture(_state);
        var before = Written(copy);

        Apply(Stamp(session, 2, lowest: 2), Bytes(5));
        _state.Advance(Start.AddDays(1), LogMoment.First);
        Open();

        Written(copy).ShouldBe(before);
        Written(_state).ShouldNotBe(before);
    }

    [Fact, Trait("RaftBug", "B83")]
    public async Task Tables_that_did_the_same_have_the_same_bytes_whatever_was_copied_or_restored_between()
    {
        var other = new SessionTableTests();
        foreach (var each in (SessionTableTests[])[this, other])
        {
            each._state.Advance(Start, LogMoment.First);
            var (a, b) = (each.Open(), each.Open());
            if (each == other) other.Table.Copy();
            each.Apply(Stamp(b, 2), Bytes(9));
            each.Apply(Stamp(b, 1), null, "it cannot be serialized");
            if (each == other) other.Table.Copy();
            each._state.Advance(Start.AddSeconds(5), LogMoment.First);
            each.Apply(Stamp(a, 1));
        }

        Written(_state).ShouldBe(Written(other._state));
        Written(await Read(Written(_state))).ShouldBe(Written(_state));
    }

    [Fact, Trait("RaftBug", "B85")]
    public async Task A_table_from_a_snapshot_still_knows_what_was_applied_and_when_sessions_end()
    {
        _state.Advance(Start, LogMoment.First);
        var session = Open();
        var first = Apply(Stamp(session, 1), Bytes(3));

        var restored = await Read(Written(_state));

        restored.Sessions.Judge(Stamp(session, 1), out var again).ShouldBe(EntryVerdict.Done);
        again.ShouldBe(first);
        restored.Sessions.Judge(Stamp(session, 2), out _).ShouldBe(EntryVerdict.New);
        restored.Advance(Start.AddHours(-1), LogMoment.First);
        restored.Clock.ShouldBe(Start);
        restored.Advance(Start.AddSeconds(60), LogMoment.First);
        restored.Sessions.Judge(Stamp(session, 2), out _).ShouldBe(EntryVerdict.SessionExpired);
    }

    [Fact]
    public async Task The_bytes_in_a_snapshot_stay_as_they_are()
    {
        var session = new Session(new LogIndex(6), Messages.Limits) { LastActive = Messages.Time,
            LowestUnanswered = 250 };
        session.Add(250, new SessionResult(new LogIndex(300), Messages.Command, null));
        session.Add(252, new SessionResult(new LogIndex(299), null, "not serializable"));
        session.Add(253, new SessionResult(new LogIndex(301), null, null) { IsForgotten = true });
        _state.Clock = Messages.Time.AddSeconds(1);
        foreach (var each in (Session[])[session, new(new LogIndex(9), Messages.Limits) { LastActive = Messages.Time }])
            Table.Restore(Google.Protobuf.MessageExtensions.ToByteArray(SavedSessionFormat.Write(each)));

        var (_, bytes) = GoldenFile.Check("snapshot-sessions", "SESSIONS", Written(_state));

        Written(await Read(bytes)).ShouldBe(bytes);
    }

    [Fact]
    public async Task Of_format_3_it_has_what_the_group_agreed_on()
    {
        _state.Advance(Messages.Time, new LogMoment(3, TimeSpan.FromSeconds(7)));
        _state.Agree(Messages.TwoCommands with { Commands = ["Shop.Order, Shop"] });
        _state.Agree(Messages.TwoCommands with { Version = 1 });

        var (_, bytes) = GoldenFile.Check("snapshot-sessions-format-3", "SESSIONS", Written(_state));

        (await Read(bytes)).Agreed.ShouldBe(Messages.TwoCommands);
    }

    [Fact]
    public async Task A_truncated_corrupt_or_newer_table_is_refused()
    {
        var session = Open();
        Apply(Stamp(session, 1), new Payload(1, "", Encoding.UTF8.GetBytes("result")));
        var bytes = Written(_state);

        for (var length = 0; length < bytes.Length; length++)
            (await Should.ThrowAsync<SerializationException>(() => Read(bytes[..length])))
                .Message.ShouldContain("its sessions");
        bytes[^4] ^= 1;
        (await Should.ThrowAsync<SerializationException>(() => Read(bytes))).Message.ShouldContain("checksum");
        var newer = SnapshotLayout.Framed(new AkkaRaft.Serialization.Proto.SavedSessions
            { Version = (uint)Formats.Newest + 1 });
        (await Should.ThrowAsync<SerializationException>(() => Read(newer)))
            .Message.ShouldContain($"format version is {Formats.Newest + 1}");
        BinaryPrimitives.WriteInt32LittleEndian(newer, -1);
        (await Should.ThrowAsync<SerializationException>(() => Read(newer))).Message.ShouldContain("claims -1 bytes");
    }

    [Fact]
    public void A_table_is_written_session_by_session_so_that_its_size_costs_no_memory()
    {
        const int Sessions = 3;
        for (var i = 0; i < Sessions; i++) Apply(Stamp(Open(), 1), Bytes(60));

        SnapshotLayout.Capture(_state).Count().ShouldBe(1 + Sessions);
        SnapshotLayout.Capture(_state).Max(message => message.CalculateSize()).ShouldBeLessThan(2 * 60);
    }
}
