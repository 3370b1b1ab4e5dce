namespace AkkaRaft.Tests.Consensus.Paper;

/// <summary>docs/internals/formats.md.</summary>
public sealed class FormatRules
{
    const int Next = Formats.Oldest + 1;

    static readonly CoreOptions Upgraded = new() { MaxFormat = Next };

    [Fact]
    public void The_leader_switches_when_every_member_reads_the_next_format()
    {
        var leader = Core.Leader(term: 3, log: "3", commit: 1, options: Upgraded);
        Hears(leader, 2, 3);

        leader.Receives(Reads(2, Next));
        leader.State.Log.Last.ShouldBe(Entries.Id("1/3"), "node 3 has not said that it reads it");
        leader.Receives(Reads(3, Next));

        var entry = leader.State.Log[new LogIndex(2)].ShouldBeOfType<NoOpEntry>();
        entry.Moment.ShouldBe(new LogMoment(Next, TimeSpan.Zero));
        Hears(leader, 2, 3);
        leader.State.Log.Last.ShouldBe(entry.Id, "it switches once");
    }

    [Fact]
    public void The_operator_holds_the_switch_back()
    {
        var leader = Core.Leader(term: 3, log: "3", commit: 1, options: new() { MaxFormat = Formats.Oldest });
        Hears(leader, 2, 3);

        leader.Receives(Reads(2, Next), Reads(3, Next));

        leader.State.Log.Last.ShouldBe(Entries.Id("1/3"));
    }

    [Fact]
    public void Nobody_switches_while_a_member_is_away_or_was_started_again_as_an_older_release()
    {
        var leader = Core.Leader(term: 3, log: "3", commit: 1, options: Upgraded);
        leader.Receives(Reads(2, Next), Reads(3, Next), Messages.Accepted(2, 3, 1));
        leader.State.Log.Last.ShouldBe(Entries.Id("1/3"), "node 3 has not answered this leader: it may come back as another release");

        leader.Receives(Reads(3, Formats.Oldest), Messages.Accepted(3, 3, 1));
        leader.State.Log.Last.ShouldBe(Entries.Id("1/3"));
        leader.Receives(Reads(3, Next));
        leader.State.Log.Last.ShouldBe(Entries.Id("2/3"));
    }

    /// <summary>State machines take a seed and origin for a new leader, and discard a partial large command.</summary>
    [Fact]
    public void A_switch_does_not_look_like_a_new_leader()
    {
        var leader = Core.Leader(term: 3, log: "3", commit: 1,
            options: new CoreOptions { MaxFormat = Formats.Newest, ClusterHash = 7 });

        leader.Receives(Reads(2, Formats.Newest), Reads(3, Formats.Newest));
        Serves(leader, seconds: 1);

        leader.State.LastMoment.Format.ShouldBe(Formats.Newest);
        ((NoOpEntry)leader.State.Log[new LogIndex(1)]).Origin.ShouldNotBe(0ul);
        ((NoOpEntry)leader.State.Log[new LogIndex(2)]).Origin.ShouldBe(0ul);
    }

    [Theory, InlineData(Formats.First), InlineData(Formats.GroupClock), InlineData(Formats.Containment)]
    public void A_leaders_first_entry_leaves_an_older_format_behind(int format)
    {
        var node = Core.Follower(term: 3, log: "3", commit: 1);
        var clock = format == Formats.First ? TimeSpan.Zero : TimeSpan.FromHours(1);
        var old = new NoOpEntry(Entries.Id("2/3"), Entries.Epoch) { Moment = new LogMoment(format, clock) };
        node.Receives(new AppendEntries(Entries.Node(2), new Term(3), 1, Entries.Id("1/3"), [old], new LogIndex(2)));
        node.LogDurable(2);
        // In format 1 this comes from a leader whose switch the node has missed.
        node.Receives(Heartbeat(term: 3, "2/3", TimeSpan.FromHours(1)));

        IsElected(node);

        node.State.LastMoment.ShouldBe(new LogMoment(Formats.Oldest, clock));
    }

    [Theory]
    [InlineData(null, Formats.Oldest), InlineData(Formats.Oldest, Formats.Oldest)]
    [InlineData(Formats.Newest + 1, Formats.Newest)]
    public void A_new_group_starts_in_the_format_that_its_members_share(int? thirdReads, int format)
    {
        var node = Core.Recovered(options: new CoreOptions { MaxFormat = Formats.Newest });
        node.Receives(Reads(2, Formats.Newest));
        if (thirdReads is { } reads) node.Receives(Reads(3, reads));

        IsElected(node);

        node.State.LastMoment.Format.ShouldBe(format);
    }

    [Theory]
    [InlineData("", false), InlineData("", true), InlineData("1", false), InlineData("1", true)]
    public void A_forced_recovery_of_an_empty_log_starts_a_new_group(string log, bool isTransactional)
    {
        var node = Core.AfterForcedRecovery(
            log, new CoreOptions { MaxFormat = Formats.Newest, BeginsTransactional = isTransactional });

        node.Waits(5000);
        node.Receives(Messages.TermDurable(node.Term, 1));

        var first = node.State.Log[node.State.Leadership!.FirstIndex].ShouldBeOfType<NoOpEntry>();
        first.IsTransactional.ShouldBe(isTransactional && log == "");
    }

    /// <summary>A wrong wall clock must not change what replicas decide by.</summary>
    [Fact]
    public void The_group_clock_goes_with_the_leaders_monotonic_time()
    {
        var leader = Switched();
        leader.WallClockMoves(TimeSpan.FromDays(30).TotalMilliseconds);
        Serves(leader, seconds: 5);

        leader.Receives(Messages.Propose("a"));

        var entry = leader.State.Log[leader.State.Log.Last.Index];
        entry.Moment.Format.ShouldBe(Next);
        entry.Moment.Clock.ShouldBe(TimeSpan.FromSeconds(5));
    }

    /// <summary>Heartbeats carry the clock, so an idle hour is not lost.</summary>
    [Fact]
    public void A_new_leader_resumes_from_the_highest_clock_that_it_has_heard()
    {
        var node = FollowerOfSwitched();
        node.Receives(Heartbeat(term: 3, "2/3", TimeSpan.FromHours(1)));

        IsElected(node);

        node.State.Log[new LogIndex(3)].Moment
            .ShouldBe(new LogMoment(Next, TimeSpan.FromHours(1)), "while nobody leads it stands still");
    }

    /// <summary>The leader of term 4 had missed the idle hour, so its entries count from 0.</summary>
    [Fact]
    public void A_reading_of_an_earlier_term_does_not_make_the_clock_jump()
    {
        var node = FollowerOfSwitched();
        node.Receives(Heartbeat(term: 3, "2/3", TimeSpan.FromHours(1)));
        var noOp = new NoOpEntry(Entries.Id("3/4"), Entries.Epoch) { Moment = new LogMoment(Next, TimeSpan.Zero) };
        node.Receives(new AppendEntries(Entries.Node(3), new Term(4), 1, Entries.Id("2/3"), [noOp], new LogIndex(2)));
        node.Receives(Messages.TermDurable(4, null));
        node.LogDurable(3);

        IsElected(node);

        node.State.LastMoment.Clock.ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void A_reading_of_a_later_term_does_not_make_the_clock_jump()
    {
        var node = FollowerOfSwitched();
        node.Receives(Heartbeat(term: 3, "2/3", TimeSpan.FromSeconds(7)));
        node.Receives(Heartbeat(term: 4, "2/3", TimeSpan.FromHours(1)));
        node.Receives(Messages.TermDurable(4, null));

        IsElected(node);

        node.State.LastMoment.Clock.ShouldBe(TimeSpan.FromSeconds(7));
    }

    [Fact]
    public void The_clock_runs_under_a_leader_that_is_elected_twice_in_a_row()
    {
        var leader = Switched();
        Serves(leader, seconds: 5);
        leader.Receives(Messages.Propose("a"));
        leader.LogDurable(3);
        Serves(leader, seconds: 2);
        leader.Receives(AppendEntriesReply.StaleTerm(Entries.Node(2), new Term(4)), Messages.TermDurable(4, null));

        IsElected(leader);
        leader.State.LastMoment.Clock.ShouldBe(TimeSpan.FromSeconds(7), "its own idle time counts, the election not");
        leader.Waits(100);
        leader.Receives(Messages.Propose("b"));

        leader.State.LastMoment.Clock.ShouldBe(TimeSpan.FromMilliseconds(7100));
    }

    [Theory, InlineData(true, 60), InlineData(false, 0)]
    public void An_idle_leader_logs_the_clock_each_minute_while_something_waits_for_it(bool hasDeadlines, int logged)
    {
        var leader = Switched();
        leader.Receives(Messages.Accepted(2, 3, 2), new Applied(new LogIndex(2)) { HasDeadlines = hasDeadlines });

        Serves(leader, seconds: 59);
        leader.State.LastMoment.Clock.ShouldBe(TimeSpan.Zero);
        Serves(leader, seconds: 1);

        leader.State.LastMoment.Clock.ShouldBe(TimeSpan.FromSeconds(logged));
    }

    [Fact]
    public void A_leader_does_not_log_the_clock_while_it_evaluates_a_batch()
    {
        var leader = Switched();
        leader.Receives(Messages.Accepted(2, 3, 2), new Applied(new LogIndex(2)) { HasDeadlines = true },
            PrepareBatch.Instance);

        Serves(leader, seconds: 61);

        leader.State.Log.Last.Index.Next.ShouldBe(leader.State.Leadership!.Evaluating!.First.Index);
    }

    /// <summary>After a recovery the log may use an index again.</summary>
    [Fact]
    public void A_session_has_a_name_that_no_index_has()
    {
        var leader = Switched();
        var open = new OpenSession(new SessionLimits(TimeSpan.FromSeconds(60), 3, 4, 5));

        leader.Receives(new Propose([new Proposal(1, null) { Session = open }, new Proposal(2, null) { Session = open }]));

        var last = leader.State.Log.Last.Index;
        var (first, second) = ((OpenSessionEntry)leader.State.Log[last.Previous], (OpenSessionEntry)leader.State.Log[last]);
        first.Session.Value.ShouldBeInRange(1L << 55, (1L << 56) - 1);
        second.Session.ShouldNotBe(first.Session);
    }

    static Core FollowerOfSwitched()
    {
        var node = Core.Follower(term: 3, log: "3", commit: 1);
        var switched = new NoOpEntry(Entries.Id("2/3"), Entries.Epoch) { Moment = new LogMoment(Next, TimeSpan.Zero) };
        node.Receives(
            new AppendEntries(Entries.Node(2), new Term(3), 1, Entries.Id("1/3"), [switched], new LogIndex(2)));
        node.LogDurable(2);
        return node;
    }

    static AppendEntries Heartbeat(int term, string previous, TimeSpan clock) =>
        new(Entries.Node(2), new Term(term), 2, Entries.Id(previous), [], new LogIndex(2)) { Clock = clock };

    static void IsElected(Core node)
    {
        node.TimesOut();
        node.WinsPreVote();
        node.Receives(Messages.TermDurable(node.Term, 1));
        node.WinsVote();
    }

    static Core Switched()
    {
        var leader = Core.Leader(term: 3, log: "3", commit: 1, options: Upgraded);
        Hears(leader, 2, 3);
        leader.Receives(Reads(2, Next), Reads(3, Next));
        leader.State.LastMoment.Format.ShouldBe(Next);
        leader.LogDurable(2);
        return leader;
    }

    static void Hears(Core leader, params int[] peers)
    {
        foreach (var peer in peers) leader.Receives(Messages.Accepted(peer, leader.Term, leader.CommitIndex));
    }

    static void Serves(Core leader, int seconds)
    {
        for (var i = 0; i < seconds * 10; i++)
        {
            leader.Waits(100);
            Hears(leader, 2, 3);
        }
    }

    static PeerFormatSeen Reads(int node, int newest) => new(Entries.Node(node), newest);
}
