namespace AkkaRaft.Tests.StateMachine;

public sealed class SessionEvictionTests
{
    static readonly DateTimeOffset Start = new(2026, 11, 23, 8, 0, 0, TimeSpan.Zero);
    static readonly SessionLimits Limits = new(TimeSpan.FromSeconds(600), MaxSessions: 3, MaxResults: 4,
        MaxResultBytes: 200);

    readonly ReplicatedState _state = new();

    SessionTable Table => _state.Sessions;

    static LogIndex Id(long index) => new(index);

    static long[] IdsOf(ReplicatedState state) => [.. state.Sessions.Copy().Select(session => session.Id.Value)];

    void OpenThree()
    {
        for (var i = 1; i <= 3; i++)
        {
            _state.Advance(Start.AddSeconds(i), LogMoment.First);
            Table.Open(Id(i), Limits, evicts: true).ShouldBeTrue();
        }
    }

    [Fact]
    public void The_longest_idle_session_is_evicted_for_a_new_one()
    {
        OpenThree();
        _state.Advance(Start.AddSeconds(10), LogMoment.First);
        Table.Judge(new SessionStamp(Id(1), 1, 1), out _).ShouldBe(EntryVerdict.New);

        Table.Open(Id(4), Limits, evicts: true).ShouldBeTrue();

        IdsOf(_state).ShouldBe([1, 3, 4]);
        Table.Open(Id(5), Limits, evicts: true).ShouldBeTrue();
        IdsOf(_state).ShouldBe([1, 4, 5]);
    }

    /// <summary>The results of its commands are lost with it.</summary>
    [Fact, Trait("RaftBug", "B85")]
    public void Client_of_an_evicted_session_gets_an_error_and_its_command_is_not_applied_again()
    {
        OpenThree();
        var stamp = new SessionStamp(Id(1), 1, 1);
        Table.Judge(stamp, out _).ShouldBe(EntryVerdict.New);
        Table.Record(stamp, new SessionResult(Id(4), null, null));
        foreach (var other in (long[])[2, 3])
        {
            _state.Advance(Start.AddSeconds(10 + other), LogMoment.First);
            Table.Keep(Id(other), 1, closes: false);
        }

        Table.Open(Id(5), Limits, evicts: true).ShouldBeTrue();

        Table.Judge(stamp, out _).ShouldBe(EntryVerdict.SessionExpired);
    }

    /// <summary>Nodes of 0.1.0 apply the same log without this rule.</summary>
    [Fact]
    public void No_session_is_evicted_until_all_members_support_eviction()
    {
        OpenThree();

        Table.Open(Id(4), Limits, evicts: false).ShouldBeFalse();

        IdsOf(_state).ShouldBe([1, 2, 3]);
    }

    /// <summary>The next leader may have a lower limit.</summary>
    [Fact]
    public void Each_new_session_evicts_only_one_whatever_the_limit()
    {
        OpenThree();

        Table.Open(Id(4), Limits with { MaxSessions = 1 }, evicts: true).ShouldBeTrue();

        IdsOf(_state).ShouldBe([2, 3, 4]);
    }

    /// <summary>A snapshot has no order of sessions that were used at the same moment.</summary>
    [Fact]
    public async Task Node_that_has_the_table_from_a_snapshot_decides_alike()
    {
        var random = new Random(32);
        ReplicatedState[] tables = [new(), new()];
        var limits = Limits with { MaxSessions = 20 };
        for (var index = 1; index <= 5000; index++)
        {
            var time = Start.AddSeconds(index / 25);   // many in one moment
            var (act, other) = (random.Next(4), IdsOf(tables[0]) is { Length: > 0 } open
                ? open[random.Next(open.Length)] : 0);
            foreach (var table in tables)
            {
                table.Advance(time, LogMoment.First);
                if (act == 0) table.Sessions.Open(Id(index), limits, evicts: true).ShouldBeTrue();
                else table.Sessions.Keep(Id(other), 1, closes: act == 1 && index % 7 == 0);
            }

            if (random.Next(10) == 0)
            {
                tables[1] = await ReplicatedStates.Read(ReplicatedStates.Written(tables[1]));
            }

            IdsOf(tables[1]).ShouldBe(IdsOf(tables[0]));
        }

        tables[0].Sessions.Count.ShouldBeInRange(1, 20);
    }
}
