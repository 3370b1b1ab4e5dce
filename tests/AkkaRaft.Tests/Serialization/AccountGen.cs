using AkkaRaft.Protocol;

namespace AkkaRaft.Tests.Serialization;

internal static class AccountGen
{
    static readonly Gen<NodeId> Node = Gen.Char["ab1-"].Array[1, 8].Select(c => new NodeId(new string(c)));
    static readonly Gen<long> Number = Gen.OneOf(Gen.Const(0L), Gen.Long[0, 300], Gen.Long[0, 1L << 50]);
    static readonly Gen<Term> Term = Number.Select(n => new Term(n));
    static readonly Gen<LogIndex> Index = Number.Select(n => new LogIndex(n));
    static readonly Gen<EntryId> Id = Gen.Select(Index, Term, (i, t) => new EntryId(i, t));
    static readonly Gen<TimeSpan> Duration = Gen.OneOf(Gen.Const(TimeSpan.Zero),
        Gen.Long[0, 1L << 50].Select(us => new TimeSpan(us * TimeSpan.TicksPerMicrosecond)));
    static readonly Gen<string> Address = Gen.Select(Node, Gen.Int[0, 65535], (h, p) => $"{h}:{p}");

    static readonly Gen<RaftSnapshotTransfer> Transfer =
        Gen.Select(Node, Id, Number, Number, Number, (n, i, moved, stored, total) =>
            new RaftSnapshotTransfer(n, i, moved, stored, total));

    static readonly Gen<RaftPeerStatus> Peer = Gen.Select(Gen.Select(Node, Address), Maybe(Duration),
        Maybe(Gen.Enum<RaftPeerState>()), Gen.Select(Index, Index), Number,
        Gen.Select(Gen.Int[0, 100], Number), MaybeOne(Transfer),
        (who, heard, state, indexes, lag, inflight, transfer) => new RaftPeerStatus(who.Item1, who.Item2)
        {
            HeardAgo = heard, State = state, Match = indexes.Item1, Next = indexes.Item2, Lag = lag,
            InflightAppends = inflight.Item1, InflightBytes = inflight.Item2, Transfer = transfer,
            IsRepairing = lag % 2 == 1,
            WhyStopped = lag % 3 == 1 ? "its disk is full" : null,
        });

    static readonly Gen<RaftSnapshotStatus> Snapshot = Gen.Select(Maybe(Id), Number, Maybe(Id), MaybeOne(Transfer),
        Gen.Bool, MaybeOne(Gen.Const("full")), (last, bytes, taking, receiving, restoring, trouble) =>
        new RaftSnapshotStatus { Last = last, Bytes = bytes, Taking = taking, Receiving = receiving,
            IsRestoring = restoring, Trouble = trouble });

    static readonly Gen<RaftPendingStatus> Pending = Gen.Select(Number, Number, Number, Number, (p, b, r, u) =>
        new RaftPendingStatus { Proposals = p, ProposalBytes = b, Reads = r, Unapplied = u });

    static readonly Gen<RaftJournalStatus> Journal =
        Gen.Select(Number, Duration, Duration, Maybe(Duration), Gen.Int[0, 9], (w, mean, max, writing, failures) =>
        new RaftJournalStatus
        {
            Writes = w, Mean = mean, Max = max, WritingFor = writing, Failures = failures,
            Trouble = failures > 4 ? $"the disk \u00fc has {w} bytes" : null, FailingFor = failures > 5 ? max : null,
            RetryIn = failures > 6 ? mean : null,
        });

    static readonly Gen<RaftDroppedMessages> Dropped =
        Gen.Select(Gen.Char["abc \"ü"].Array[0, 20], Number, (r, n) => new RaftDroppedMessages(new string(r), n));

    static readonly Gen<RaftStatus> Basic =
        Gen.Select(Node, Gen.Enum<RaftRole>(), Term, Maybe(Node), Id, Index, Index, Index, (n, r, t, l, e, d, c, a) =>
        new RaftStatus(n, r, t, l, e, d, c, a));

    static readonly Gen<RaftStatus> More = Gen.Select(Basic, Maybe(Node), Gen.Select(Maybe(Duration), Maybe(Duration)),
        Index, Peer.Array[0, 3], Gen.Select(Snapshot, Pending, Journal),
        Dropped.Array[0, 3], (status, name, times, index, peers, parts, dropped) => status with
        {
            Cluster = name is { } c ? new ClusterId(c.Value) : null,
            Group = name is { } g ? new GroupId(g.Value) : null,
            Address = name is { } a ? $"{a}:1" : null,
            StartedAt = name is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(index.Value % 100_000_000_000),
            Uptime = times.Item1,
            LeaderHeardAgo = times.Item2,
            BaseIndex = index,
            Peers = peers,
            Snapshot = parts.Item1,
            Pending = parts.Item2,
            Journal = parts.Item3,
            Dropped = dropped,
        });

    static readonly Gen<RaftRepairStatus> Repair = Gen.Select(Maybe(Term), Maybe(Index), Gen.Bool, Gen.Bool, Number,
        (term, index, informed, replacing, faults) => new RaftRepairStatus
        {
            FloorTerm = term, FloorIndex = index, IsLeaderInformed = informed, IsReplacingSnapshot = replacing,
            Faults = faults, LastFault = faults > 0 ? "a flipped bit" : null,
        });

    static readonly Gen<RaftMember?> Member = MaybeOne(Gen.Select(Node, Address, (n, a) => new RaftMember(n, a)));

    static readonly Gen<RaftBootstrapStatus> Bootstrap = Gen.Select(Maybe(Gen.UInt), Member, Member,
        (mark, by, other) => new RaftBootstrapStatus { Checksum = mark, PreventedBy = by, OtherCluster = other });

    static readonly Gen<RaftIndexStatus> TableIndex = Gen.Select(Gen.Enum<RaftIndexKind>(), Gen.Bool, Gen.Bool,
        Gen.Int[0, 100], Gen.Long[0, long.MaxValue].Array[4], (kind, isReady, isHeld, percent, counts) =>
            new RaftIndexStatus("users", "mail", kind)
            {
                IsReady = isReady, IsHeld = isHeld, Percent = percent, Entries = counts[0], Bytes = counts[1],
                Duplicates = counts[2], UnindexedRows = counts[3],
            });

    static readonly Gen<RaftProjectionStatus> Projection = Gen.Select(Gen.String[Gen.Char.AlphaNumeric, 0, 9].Array[3],
        Gen.Long[0, long.MaxValue].Array[3], Gen.Bool.Array[3], (texts, numbers, flags) =>
            new RaftProjectionStatus(texts[0], texts[1])
            {
                Error = texts[2], Offset = numbers[0], EventAgeMs = numbers[1], FailedAt = numbers[2],
                IsDeclared = flags[0], IsRestored = flags[1], IsNewJournal = flags[2],
            });

    static readonly Gen<RaftStatus> Status = Gen.OneOf(Basic, More, Gen.Select(Basic, Repair, Bootstrap,
        TableIndex.Array[0, 3], Projection.Array[0, 2], (status, repair, bootstrap, indexes, projections) =>
            status with { Repair = repair, Bootstrap = bootstrap, Indexes = indexes, Projections = projections }),
        Gen.Select(Basic, Duration, Maybe(Node), Gen.Long[0, long.MaxValue].Array[4], Gen.Bool,
            (status, time, leader, bytes, isAhead) => status with
            {
                Leaderless = new(time) { CutOffFrom = leader },
                Resources = new(bytes[0], bytes[1], bytes[2], bytes[3]),
                Clock = new(isAhead ? time : -time),
                Release = new("0.6.0", 7, 1) { Build = isAhead ? "0badcafe" : null },
            }));

    static readonly Gen<RaftVoterAnswer> Answer = Gen.Select(Node, Gen.Enum<RaftVoteAnswer>(), Term, Maybe(Duration),
        (v, a, t, ago) => new RaftVoterAnswer(v, a, t, ago));

    static readonly Gen<RaftCampaign> Campaign = Gen.Select(Gen.Bool, Term, Duration, Answer.Array[0, 4],
        (r, t, ago, answers) => new RaftCampaign(r, t, ago, answers));

    static readonly Gen<RaftCommitEvidence> Commit = Gen.Select(Index, Gen.Select(Node, Index, (v, i) =>
        new RaftVoterLog(v, i)).Array[0, 4], Id, Duration, Maybe(Id), Maybe(Duration),
        (noOp, stored, majority, heard, first, waiting) => new RaftCommitEvidence(noOp, stored, majority, heard)
            { FirstUncommitted = first, WaitingFor = waiting, CommitRoseAgo = waiting });

    static readonly Gen<RaftExplanation> Explanation = Gen.Select(Status, Node.Array[0, 3],
        Gen.Enum<RaftElectionObstacle>(), MaybeOne(Campaign), MaybeOne(Commit), Duration, Gen.Bool,
        (status, voters, obstacle, campaign, commit, timeout, stopped) => new RaftExplanation(status)
        {
            Voters = voters, Outgoing = [.. voters.Take(1)], Obstacle = obstacle, LastCampaign = campaign,
            Commit = commit, ElectionTimeoutMin = timeout, ElectionTimeoutMax = timeout,
            WhyStopped = stopped ? "it stopped" : null,
        });

    public static readonly Gen<IRaftWireMessage> Wire = Gen.OneOf(
        Status.Select(status => (IRaftWireMessage)new StatusReply(status)),
        Gen.Select(Node, Node, (c, g) =>
            (IRaftWireMessage)new ExplainRequest(new ClusterId(c.Value), new GroupId(g.Value))),
        Explanation.Select(told => (IRaftWireMessage)new ExplainReply(told)));

    static Gen<T?> Maybe<T>(Gen<T> gen) where T : struct =>
        Gen.Bool.SelectMany(has => has ? gen.Select(value => (T?)value) : Gen.Const((T?)null));

    static Gen<T?> MaybeOne<T>(Gen<T> gen) where T : class =>
        Gen.Bool.SelectMany(has => has ? gen.Select(value => (T?)value) : Gen.Const((T?)null));
}
