namespace AkkaRaft.Tests.Consensus;

/// <summary>Node 1 alone. Only legal inputs bring it into the wanted state.</summary>
internal sealed class Core
{
    readonly List<AppendToLog> _writes = [];
    readonly List<Effect> _last = [];

    RaftCore _core;
    TimeSpan _now = TimeSpan.FromSeconds(10);
    TimeSpan _wallClockIsAhead;

    Core(long term, int? votedFor, IReadOnlyList<LogEntry> log, int voters, CoreOptions? options, ulong seed, StoredSnapshot? snapshot = null, int compacted = 0, int othersSpeakFor = 0)
    {
        Options = options ?? new CoreOptions();
        var recovered = new RecoveredState(new Term(term), votedFor is { } v ? Entries.Node(v) : null, Entries.Voters(voters), [.. log.Skip(compacted)])
        {
            Base = compacted > 0 ? log[compacted - 1].Id : EntryId.Zero,
            Snapshot = snapshot,
            PredecessorLease = TimeSpan.FromMilliseconds(othersSpeakFor),
        };
        _core = new RaftCore(Entries.Node(1), Options, recovered, seed, Time);
    }

    Core(RecoveredState recovered)
    {
        Options = new CoreOptions();
        _core = new RaftCore(Entries.Node(1), Options, recovered, 1, Time);
    }

    /// <summary>Waits until the promise from the node's start is over.</summary>
    Core IsUpForLong()
    {
        if (State.PromisedUntil is not { } over || over <= _now) return this;
        _now = over;
        Step(Tick.Instance);
        _now += TimeSpan.FromMilliseconds(50);
        Step(Tick.Instance);
        _last.Clear();
        return this;
    }

    public CoreOptions Options { get; }

    public NodeState State => _core.State;

    public RaftRole Role => State.Role;

    public long Term => State.Term.Value;

    public long CommitIndex => State.CommitIndex.Value;

    public long Durable => State.Log.Durable.Value;

    public string? VotedFor => State.TermAndVote.VotedFor?.Value;

    public string? KnownLeader => State.Leader?.Value;

    public string Log => Trace.Of([.. Enumerable.Range(1, (int)(State.Log.Last.Index - State.Log.Base.Index)).Select(i => State.Log[State.Log.Base.Index + i])]);

    public TimeSpan Now => _now;

    public IReadOnlyList<Effect> Effects => _last;

    public IEnumerable<(string To, RaftMessage Message)> Sent => _last.OfType<Send>().Select(s => (s.To.Value, s.Message));

    Instant Time => new(_now, Entries.Epoch + _now + _wallClockIsAhead);

    /// <summary>A node that has recovered its journals and heard no other node since.</summary>
    public static Core Recovered(
        long term = 0, int? votedFor = null, string log = "", int voters = 3, CoreOptions? options = null, ulong seed = 1) =>
        JustStarted(term, votedFor, log, voters, options, seed).IsUpForLong();

    /// <summary>A node that has just recovered its journals.</summary>
    public static Core JustStarted(
        long term = 0, int? votedFor = null, string log = "", int voters = 3, CoreOptions? options = null, ulong seed = 1) =>
        new(term, votedFor, Entries.Log(log), voters, options, seed);

    /// <summary>The same, while the previous process may still answer for some milliseconds.</summary>
    public static Core StartedBeside(int othersSpeakFor, long term, string log, int voters) =>
        new(term, null, Entries.Log(log), voters, null, 1, othersSpeakFor: othersSpeakFor);

    /// <summary>The only voter after a forced recovery from this log. Node 2 is a learner.</summary>
    public static Core AfterForcedRecovery(string log, CoreOptions options)
    {
        var (entries, members) = (Entries.Log(log), Entries.Voters(2).Members);
        var id = new EntryId(new LogIndex(entries.Count + 1), new Term(ManualRecovery.TermsAhead));
        entries.Add(new ConfigurationEntry(id, Entries.Epoch, new Configuration([members[0]], [members[1]])));
        return new Core(id.Term.Value, null, entries, 3, options, 1).IsUpForLong();
    }

    /// <summary>A voter of three that has lost its entries between this log and the floor.</summary>
    public static Core UnderRepair(long term, string log, string floor)
    {
        var recovered = new RecoveredState(new Term(term), null, Entries.Voters(3), Entries.Log(log))
        {
            Floor = new VoteFloor(Entries.Id(floor)),
            RepairId = 1,
        };
        return new Core(recovered).IsUpForLong();
    }

    /// <summary>One of three that were restored at entry 5/1. It has met the storages "2a" and "3a".</summary>
    public static Core Restored()
    {
        var last = Entries.Id("5/1");
        var initialMembers = new Configuration(Entries.Voters(3).Voters) { RecoveryEpoch = 7 };
        var recovered = new RecoveredState(new Term(1), null, initialMembers, [])
        {
            Base = last,
            Storage = new StorageId("1a"),
            Snapshot = new StoredSnapshot(new SnapshotMeta(last, initialMembers), 5, 5),
        };
        return new Core(recovered).Receives(
            new InitialMemberSeen(Entries.Node(2), new StorageId("2a")),
            new InitialMemberSeen(Entries.Node(3), new StorageId("3a"))).IsUpForLong();
    }

    /// <summary>All entries of the snapshot are compacted unless <paramref name="compacted"/> says less.</summary>
    public static Core FollowerWithSnapshot(long term, string log, int snapshot, int? compacted = null, CoreOptions? options = null)
    {
        var entries = Entries.Log(log);
        var core = new Core(term, null, entries, 3, options, 1, Messages.Snapshot(entries[snapshot - 1].Id.ToString()), compacted ?? snapshot);
        core.Receives(new AppendEntries(Entries.Node(2), new Term(term), 0, entries[^1].Id, [], new LogIndex(snapshot)));
        core._last.Clear();
        return core;
    }

    /// <summary>
    /// By default all entries are durable and <paramref name="verified"/>, that is, equal to the leader's.
    /// </summary>
    public static Core Follower(
        long term, string log = "", long commit = 0, int? durable = null, int? verified = null, int leader = 2, int voters = 3, CoreOptions? options = null)
    {
        var entries = Entries.Log(log);
        var kept = durable ?? entries.Count;
        var core = new Core(term, null, [.. entries.Take(kept)], voters, options, 1);
        var common = verified ?? kept;
        var before = common == 0 ? EntryId.Zero : entries[common - 1].Id;
        core.Receives(new AppendEntries(Entries.Node(leader), new Term(term), 0, before, [.. entries.Skip(kept)], new LogIndex(commit)));
        core.State.CommitIndex.Value.ShouldBe(commit);
        return core;
    }

    /// <summary>A node in the pre-vote for the term after <paramref name="term"/>.</summary>
    public static Core PreCandidate(long term, string log = "", int voters = 3)
    {
        var core = Recovered(term, log: log, voters: voters);
        core.TimesOut();
        core.Role.ShouldBe(RaftRole.PreCandidate);
        return core;
    }

    /// <summary>A candidate with a durable vote for itself that has sent its vote requests.</summary>
    public static Core Candidate(long term, string log = "", int voters = 3)
    {
        var core = PreCandidate(term - 1, log, voters);
        core.WinsPreVote();
        core.Receives(Messages.TermDurable(term, 1));
        core.Role.ShouldBe(RaftRole.Candidate);
        return core;
    }

    /// <summary>The first entry of <paramref name="term"/> in <paramref name="log"/> is the no-op.</summary>
    public static Core Leader(
        long term, string log, long commit = 0, int? durable = null, int voters = 3, CoreOptions? options = null)
    {
        var entries = Entries.Log(log);
        var old = entries.TakeWhile(e => e.Term.Value < term).ToList();
        old.Count.ShouldBeLessThan(entries.Count, "a leader has a no-op of its own term");
        var core = new Core(term - 1, null, old, voters, options, 1);
        if (commit > 0 && old.Count > 0)
        {
            core.Receives(new AppendEntries(
                Entries.Node(2), new Term(term - 1), 0, old[^1].Id, [], new LogIndex(Math.Min(commit, old.Count))));
        }

        core.TimesOut();
        if (voters > 1) core.WinsPreVote();
        core.Receives(Messages.TermDurable(term, 1));
        if (voters > 1) core.WinsVote();
        core.Role.ShouldBe(RaftRole.Leader);
        for (var i = old.Count + 1; i < entries.Count; i++) core.Receives(Messages.Propose($"p{i + 1}"));
        if ((durable ?? entries.Count) > old.Count) core.LogDurable(durable ?? entries.Count);
        if (commit > old.Count)
        {
            foreach (var peer in Enumerable.Range(2, voters / 2)) core.Receives(Messages.Accepted(peer, term, commit));
        }

        core.CommitIndex.ShouldBe(commit);
        core._last.Clear();
        return core;
    }

    /// <summary>Handles the inputs in order; <see cref="Effects"/> has the effects of all.</summary>
    public Core Receives(params Input[] inputs)
    {
        _last.Clear();
        foreach (var input in inputs) Step(input);
        return this;
    }

    /// <summary>Time passes with a tick every 50 ms, as in the node.</summary>
    public Core Waits(double milliseconds)
    {
        _last.Clear();
        for (var end = _now + TimeSpan.FromMilliseconds(milliseconds); _now < end;)
        {
            _now = Min(end, _now + TimeSpan.FromMilliseconds(50));
            Step(Tick.Instance);
        }

        return this;
    }

    /// <summary>The process pauses; then comes one tick.</summary>
    public Core StandsStill(double milliseconds)
    {
        _now += TimeSpan.FromMilliseconds(milliseconds);
        return Receives(Tick.Instance);
    }

    public Core WallClockMoves(double milliseconds)
    {
        _wallClockIsAhead += TimeSpan.FromMilliseconds(milliseconds);
        return this;
    }

    /// <summary>Time passes without a tick.</summary>
    public Core Later(double milliseconds)
    {
        _now += TimeSpan.FromMilliseconds(milliseconds);
        return this;
    }

    public Core TimesOut()
    {
        while (_now < State.ElectionDeadline - TimeSpan.FromMilliseconds(50)) Waits(50);
        // Half a tick more: the way through milliseconds may round down.
        return Waits(Math.Max(1, ((State.ElectionDeadline - _now).Ticks + 0.5) / TimeSpan.TicksPerMillisecond));
    }

    /// <summary>Confirms the write that ends at this index; of several the newest first.</summary>
    public Core LogDurable(long upTo)
    {
        var write = _writes.FindLast(w => w.Entries[^1].Index.Value == upTo).ShouldNotBeNull();
        return Receives(new EntriesPersisted(write.WriteId, write.Entries[^1].Id));
    }

    /// <summary>Restarts with the log up to <see cref="Durable"/>, and waits until the promise is over.</summary>
    public Core Restarts(long term, int? votedFor)
    {
        var log = Enumerable.Range(1, (int)Durable).Select(i => State.Log[new LogIndex(i)]).ToList();
        var recovered = new RecoveredState(new Term(term), votedFor is { } v ? Entries.Node(v) : null, State.Configurations.CommittedAt(LogIndex.Zero), log);
        _core = new RaftCore(Entries.Node(1), Options, recovered, 2, Time);
        _writes.Clear();
        _last.Clear();
        return IsUpForLong();
    }

    public Core WinsPreVote() => HearsVotes(ElectionKind.PreVote, State.Term.Value);

    public Core WinsVote() => HearsVotes(ElectionKind.Vote, State.Term.Value);

    /// <summary>Checks that the last inputs had exactly these effects in this order.</summary>
    public Core Did(params string[] effects)
    {
        _last.Select(Trace.Of).ShouldBe(effects);
        return this;
    }

    public Core DidNothing() => Did();

    Core HearsVotes(ElectionKind kind, long term)
    {
        var round = State.CampaignRound;
        return Receives([.. Enumerable.Range(2, State.Quorum.Majorities[0].Size - 1).Select(peer => Messages.VoteReply(peer, term, kind, round))]);
    }

    /// <summary>Appends a configuration without the checks of a membership change.</summary>
    public Core Reconfigures(Configuration configuration)
    {
        _last.Clear();
        var effects = new Effects();
        var id = new EntryId(State.Log.Last.Index.Next, State.Term);
        var entry = new ConfigurationEntry(id, Entries.Epoch + _now, configuration) { Moment = State.LastMoment };
        LeaderReplication.Append(State, [entry], effects);
        Record(effects);
        return this;
    }

    void Step(Input input)
    {
        var effects = new Effects();
        _core.Step(Time, input, effects);
        Record(effects);
    }

    void Record(Effects effects)
    {
        _last.AddRange(effects.All);
        _writes.AddRange(effects.All.OfType<AppendToLog>());
        foreach (var apply in effects.All.OfType<ApplyCommitted>())
        {
            if (AppliesAtOnce) Step(new Applied(apply.Entries[^1].Index));
        }
    }

    public bool AppliesAtOnce { get; set; } = true;

    static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;
}
