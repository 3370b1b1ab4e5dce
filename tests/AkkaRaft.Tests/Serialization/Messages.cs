using System.Diagnostics;
using AkkaRaft.Protocol;

namespace AkkaRaft.Tests.Serialization;

internal static class Messages
{
    public static readonly StorageId Storage = new("00112233445566778899aabbccddeeff");

    public static readonly PeerHeader Header = new(
        ClusterId.Parse("orders"), GroupId.Parse("default"), NodeId.Parse("2"), NodeId.Parse("1"), Storage,
        "127.0.0.1:4051", 0x0123456789abcdef, 0x89abcdef) { HighestFormat = Formats.First };

    public static readonly DateTimeOffset Time = new(2026, 11, 23, 8, 30, 0, 125, TimeSpan.Zero);

    public static readonly Configuration Voters = new([
        new Member(NodeId.Parse("1"), "127.0.0.1:4051"), new Member(NodeId.Parse("2"), "127.0.0.1:4052"),
        new Member(NodeId.Parse("3"), "[::1]:4053")]);

    public static readonly Configuration Joint = new(
        [new Member(NodeId.Parse("1"), "127.0.0.1:4051") { Storage = Storage },
            new Member(NodeId.Parse("4"), "127.0.0.1:4054")],
        [new Member(NodeId.Parse("2"), "127.0.0.1:4052"),
            new Member(NodeId.Parse("5"), "127.0.0.1:4055") { PromoteWhenCaughtUp = true }],
        [new Member(NodeId.Parse("3"), "[::1]:4053") { Storage = new StorageId("ffeeddccbbaa99887766554433221100") }],
        [NodeId.Parse("1"), NodeId.Parse("2"), NodeId.Parse("3")]) { StaysJoint = true };

    public static readonly Configuration Recovered = new(Joint.Voters, Joint.Learners)
        { RecoveryEpoch = 0xfedcba9876543210 };

    public static readonly PeerHeader KnownHeader = Header with
        { ToStorage = Storage, Configuration = new LogIndex(57) };

    public static readonly Payload Command = new(7462, "Shop.Order, Shop", new byte[] { 1, 2, 3, 4, 5 });

    public static readonly ActivityContext Span = new(
        ActivityTraceId.CreateFromString("0af7651916cd43dd8448eb211c80319c"),
        ActivitySpanId.CreateFromString("b7ad6b7169203331"),
        ActivityTraceFlags.Recorded, isRemote: true);

    public static readonly StoredSnapshot Snapshot = new(new SnapshotMeta(Id(9, 6), Voters), 1000, 0x0123456789abcdef);

    /// <summary>The node could not take its last snapshot.</summary>
    public static RaftStatus WithoutSnapshots =>
        FullStatus with { Snapshot = FullStatus.Snapshot with { Trouble = "the disk is full" } };

    public static readonly RaftStatus FullStatus = new(
        Header.From, RaftRole.InstallingSnapshot, new Term(7), NodeId.Parse("3"), Id(9, 6), new LogIndex(8),
        new LogIndex(7), new LogIndex(5))
    {
        Cluster = Header.Cluster,
        Group = Header.Group,
        Address = "127.0.0.1:4051",
        StartedAt = Time,
        Uptime = Micros(3_600_000_001),
        BaseIndex = new LogIndex(3),
        LeaderHeardAgo = Micros(51),
        Peers =
        [
            new RaftPeerStatus(NodeId.Parse("2"), "127.0.0.1:4052")
            {
                HeardAgo = Micros(12_345), State = RaftPeerState.Replicate, Match = new LogIndex(7),
                Next = new LogIndex(9), Lag = 2, InflightAppends = 1, InflightBytes = 300,
            },
            new RaftPeerStatus(NodeId.Parse("3"), "[::1]:4053")
            {
                State = RaftPeerState.Snapshot, Next = new LogIndex(1), Lag = 9,
                Transfer = new RaftSnapshotTransfer(NodeId.Parse("3"), Id(3, 2), 600, 400, 1000),
            },
        ],
        Snapshot = new RaftSnapshotStatus
        {
            Last = Id(3, 2), Bytes = 1000, Taking = Id(6, 6),
            Receiving = new RaftSnapshotTransfer(NodeId.Parse("2"), Id(20, 7), 64, 32, 128), IsRestoring = true,
        },
        Pending = new RaftPendingStatus { Proposals = 2, ProposalBytes = 300, Reads = 5, Unapplied = 4 },
        Journal = new RaftJournalStatus
            { Writes = 77, Mean = Micros(1_200), Max = Micros(30_500), WritingFor = Micros(900), Failures = 1 },
        Dropped = [new RaftDroppedMessages("of another cluster", 3), new RaftDroppedMessages("unreadable \"AE\"", 1)],
    };

    public static readonly LeaderHint Hint = new(new Term(7), NodeId.Parse("1"), "127.0.0.1:4051");

    public static IReadOnlyList<LogEntry> Entries =>
    [
        new NoOpEntry(Id(6, 3), Time),
        new CommandEntry(Id(7, 3), Time, Command),
        new ConfigurationEntry(Id(8, 4), Time.AddMilliseconds(1), Voters),
    ];

    public static readonly SessionLimits Limits = new(TimeSpan.FromMinutes(10), 10_000, 4096, 256 * 1024);

    public static IReadOnlyList<LogEntry> SessionEntries =>
    [
        new OpenSessionEntry(Id(6, 3), Time, Limits),
        new CommandEntry(Id(7, 3), Time, Command) { Stamp = new SessionStamp(new LogIndex(6), 300, 250) },
        new KeepSessionEntry(Id(8, 4), Time, new LogIndex(6), 301, Closes: false),
        new KeepSessionEntry(Id(9, 4), Time, new LogIndex(6), 1, Closes: true),
    ];

    static readonly LogMoment Later = new(2, TimeSpan.FromTicks(36_000_000_123));

    /// <summary>The first one switches to format 2.</summary>
    public static IReadOnlyList<LogEntry> EntriesOfFormat2 =>
    [
        new NoOpEntry(Id(6, 3), Time) { Moment = new LogMoment(2, TimeSpan.Zero) },
        new OpenSessionEntry(Id(7, 3), Time, Limits) { Moment = Later, Name = new LogIndex(0x80_1234_5678_9abc) },
        new CommandEntry(Id(8, 3), Time, Command)
            { Moment = Later, Stamp = new SessionStamp(new LogIndex(0x80_1234_5678_9abc), 300, 250) },
        new CommandEntry(Id(9, 3), Time, Command) { Moment = Later },
        new ConfigurationEntry(Id(10, 4), Time, Voters) { Moment = Later },
    ];

    public static Capabilities TwoCommands { get; } = new()
    {
        Commands = ["Shop.Order, Shop", "Shop.Refund, Shop"],
        Members = Capabilities.None.Members.Add("Shop.Order, Shop", ["Amount", "Amount!", "Note"]),
        Version = 2,
    };

    /// <summary>Format 3 adds the capabilities of state machines.</summary>
    static IReadOnlyList<LogEntry> EntriesOfFormat3 =>
    [
        new NoOpEntry(Id(6, 3), Time) { Moment = Later with { Format = 3 } },
        new AgreementEntry(Id(7, 3), Time, TwoCommands) { Moment = Later with { Format = 3 } },
    ];

    static StoredSnapshot SnapshotOfFormat2 => Snapshot with { Meta = Snapshot.Meta with { Moment = Later } };

    public static IReadOnlyDictionary<string, IRaftWireMessage> Wire
        { get; } = new SortedDictionary<string, IRaftWireMessage>(StringComparer.Ordinal)
    {
        ["vote-request"] = Peer(new VoteRequest(Header.From, new Term(7), ElectionKind.PreVote, 3, Id(5, 2))),
        ["vote-request-transfer"] = Peer(new VoteRequest(Header.From, new Term(7), ElectionKind.Vote, 3, Id(5, 2))
            { IsTransfer = true }),
        ["append-entries-reply-priority"] =
            Peer(AppendEntriesReply.Accepted(Header.From, new Term(7), 41, new LogIndex(6), new LogIndex(8)) with
                { Priority = 10 }),
        ["append-entries-reply-repair"] = Peer(
            AppendEntriesReply.Conflict(Header.From, new Term(7), 41, Id(9, 7), Id(3, 2)) with { Repair = 0x0102 }),
        ["append-entries-heartbeat-repair"] = Peer(
            new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), [], new LogIndex(4))
                { Repair = new RepairAnswer(0x0102, Id(9, 7)) }),
        ["timeout-now"] = Peer(new TimeoutNow(Header.From, new Term(7), Id(9, 7))),
        ["transfer-request"] = new TransferRequest(Header.Cluster, Header.Group, 5, NodeId.Parse("3")),
        ["transfer-request-any"] = new TransferRequest(Header.Cluster, Header.Group, 6, null),
        ["transfer-reply"] = new TransferReply(Header.From, Hint, 5, TransferOutcome.TimedOut,
            "node 3 lacks 7 entries"),
        ["client-reply-batch-overloaded"] = new ClientReplyBatch(Header.From, Hint, [
            new ClientReply(4, ClientOutcome.Overloaded, LogIndex.Zero, null, "Too many wait.")
                { RetryAfter = TimeSpan.FromMilliseconds(250) },
        ]),
        ["vote-reply"] = Peer(new VoteReply(Header.From, new Term(7), ElectionKind.Vote, 3, VoteRefusal.LogBehind)),
        ["vote-request-known"] = new PeerMessage(KnownHeader,
            new VoteRequest(Header.From, new Term(7), ElectionKind.Vote, 3, Id(5, 2)) { VoterStorage = Storage }),
        ["vote-reply-removed"] = Peer(new VoteReply(Header.From, new Term(7), ElectionKind.PreVote, 3,
            VoteRefusal.NotAdmitted) { CandidateIsRemoved = true }),
        ["append-entries-joint"] = Peer(new AppendEntries(Header.From, new Term(7), 41, Id(5, 2),
            [new ConfigurationEntry(Id(6, 3), Time, Joint)], new LogIndex(4))),
        ["append-entries-recovered"] = new PeerMessage(KnownHeader with { RecoveryEpoch = Recovered.RecoveryEpoch },
            new AppendEntries(Header.From, new Term(7), 41, Id(5, 2),
                [new ConfigurationEntry(Id(6, 3), Time, Recovered)], new LogIndex(4))),
        ["append-entries-heartbeat-sent-at"] = Peer(new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), [],
            new LogIndex(4)) { Clock = Micros(3_600_000_001), SentAt = Micros(7_200_000_002) }),
        ["append-entries-heartbeat-rank"] = Peer(
            new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), [], new LogIndex(4)) { Rank = 2 }),
        ["pulse"] = new CoalescedHeartbeat("127.0.0.1:4051", 0x0123456789abcdef, Micros(7_200_000_002),
            [3, 0xfedcba9876543210]),
        ["message-bundle"] = new MessageBundle(
        [
            new("/system/raft-orders/node", "akka.tcp://shop@127.0.0.1:4051/system/raft-orders/node#7",
                Peer(new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), [], new LogIndex(4)))),
            new("/user/raft-client-1#9", "akka.tcp://shop@127.0.0.1:4051/system/raft-stock/node#8",
                new ClientReplyBatch(Header.From, LeaderHint.Nobody(), [])),
        ]),
        ["identity-refused"] = new IdentityRefused(KnownHeader, new StorageId("ffeeddccbbaa99887766554433221100"),
            new LogIndex(57)),
        ["join-probe"] = new JoinProbe(KnownHeader, IsReply: true,
            new JoinReport(JoinData.Empty, 0xb007570123456789, 2, new Term(7)))
        {
            Offer = new BootstrapOffer(new(Joint.Voters) { RecoveryEpoch = 0xb00757ba98765432, Removed = [5, 6] },
                After: 2),
            Leader = "127.0.0.1:4052",
            Verdict = "its storage was removed",
        },
        ["membership-request"] = new MembershipRequest(Header.Cluster, Header.Group, 5, Joint.Voters, Joint.Learners,
            new LogIndex(57)) { Joint = JointUse.AlwaysAndStay, Force = true },
        ["membership-reply"] = new MembershipReply(Header.From, Hint, 5, MembershipOutcome.Conflict, new LogIndex(58),
            "the configuration in force is that of index 58"),
        ["status-reply-joint"] = new StatusReply(FullStatus with
            { Configuration = RaftConfiguration.Of(new LogIndex(57), Joint, new LogIndex(60)), IsRemoved = true }),
        ["status-reply-recovered"] = new StatusReply(FullStatus with
            { Configuration = RaftConfiguration.Of(new LogIndex(57), Recovered, new LogIndex(60)) }),
        ["status-reply-no-snapshot"] = new StatusReply(WithoutSnapshots),
        ["backup-request"] = new BackupRequest(Header.Cluster, Header.Group, 5),
        ["backup-reply-ready"] = new BackupReply(Header.From, 5, BackupOutcome.Ready, "")
            { Snapshot = Snapshot, LastTime = Time, PieceBytes = 65_536 },
        ["backup-reply-not-now"] = new BackupReply(Header.From, 5, BackupOutcome.NotNow, "node 1 is recovering"),
        ["backup-piece-request"] = new BackupChunkRequest(Header.Cluster, Header.Group, 6, SnapshotName.Of(Snapshot),
            600, 300),
        ["backup-piece"] = new BackupChunk(Header.From, 6, false, 600, new byte[] { 1, 2, 3, 4, 5 }),
        ["backup-piece-gone"] = new BackupChunk(Header.From, 7, true, 600, default),
        ["vote-reply-granted"] = Peer(new VoteReply(Header.From, new Term(7), ElectionKind.Vote, 3, VoteRefusal.None)),
        ["append-entries"] = Peer(new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), Entries, new LogIndex(4))),
        ["append-entries-session"] = Peer(
            new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), SessionEntries, new LogIndex(4))),
        ["append-entries-format-2"] = Peer(
            new AppendEntries(Header.From, new Term(7), 41, Id(5, 2), EntriesOfFormat2, new LogIndex(4))),
        ["append-entries-heartbeat-format-2"] = new PeerMessage(Header with { HighestFormat = 2 },
            new AppendEntries(Header.From, new Term(1), 0, EntryId.Zero, [], LogIndex.Zero) { Clock = Later.Clock }),
        ["install-snapshot-format-2"] =
            Peer(new InstallSnapshot(Header.From, new Term(7), new TransferId(new Term(7), 3), SnapshotOfFormat2, 4,
                new byte[] { 1, 2, 3 })),
        ["backup-reply-format-2"] = new BackupReply(Header.From, 5, BackupOutcome.Ready, "")
            { Snapshot = SnapshotOfFormat2, LastTime = Time, PieceBytes = 65_536 },
        ["append-entries-heartbeat"] =
            Peer(new AppendEntries(Header.From, new Term(1), 0, EntryId.Zero, [], LogIndex.Zero)),
        ["append-entries-reply-accepted"] =
            Peer(AppendEntriesReply.Accepted(Header.From, new Term(7), 41, new LogIndex(6), new LogIndex(8))),
        ["append-entries-reply-conflict"] =
            Peer(AppendEntriesReply.Conflict(Header.From, new Term(7), 41, Id(5, 3), Id(4, 2))),
        ["append-entries-reply-stale-term"] = Peer(AppendEntriesReply.StaleTerm(Header.From, new Term(8))),
        ["install-snapshot"] = Peer(new InstallSnapshot(Header.From, new Term(7), new TransferId(new Term(7), 3),
            Snapshot, 4, new byte[] { 1, 2, 3 })),
        ["install-snapshot-question"] = Peer(
            new InstallSnapshot(Header.From, new Term(7), new TransferId(new Term(7), 3), Snapshot, 1000, default)),
        ["install-snapshot-reply-receiving"] =
            Peer(new InstallSnapshotReply(Header.From, new Term(7), new TransferId(new Term(7), 3),
                InstallOutcome.Receiving, 7, LogIndex.Zero)),
        ["install-snapshot-reply-installed"] =
            Peer(new InstallSnapshotReply(Header.From, new Term(7), new TransferId(new Term(7), 3),
                InstallOutcome.Installed, 0, new LogIndex(9))),
        ["install-snapshot-reply-stale-term"] =
            Peer(new InstallSnapshotReply(Header.From, new Term(8), new TransferId(new Term(7), 3),
                InstallOutcome.StaleTerm, 0, LogIndex.Zero)),
        ["greeting"] = new Handshake(Header, IsReply: true),
        ["greeting-with-data"] = new Handshake(Header with { RecoveryEpoch = 0x0123456789abcdef, HasData = true },
            IsReply: false),
        ["greeting-abilities"] = new Handshake(Header, IsReply: false)
            { Capabilities = TwoCommands, Release = "0.2.0" },
        ["greeting-deaths"] = new Handshake(Header, IsReply: false)
            { Deaths = [new HandlerDeath(0x12345678abcdef, "the handler of command Pay")] },
        ["greeting-confirmed"] = new Handshake(Header, IsReply: true)
        {
            Confirmed = new Confirmed(new Term(7))
                { IsVote = true, Stored = new LogIndex(300), Incarnation = Header.Incarnation },
        },
        ["propose-batch"] = new ProposeBatch(Header.Cluster, Header.Group,
            [new ClientRequest(1, Command), new ClientRequest(2, Command)]),
        ["propose-batch-in-session"] =
            new ProposeBatch(Header.Cluster, Header.Group, [new ClientRequest(1, Command) { Sequence = 300 }])
        {
            Session = new BatchSession(new LogIndex(6), 250), Call = new SessionCall(2, SessionAction.Keep),
        },
        ["propose-batch-packed"] = new ProposeBatch(Header.Cluster, Header.Group, [
            new ClientRequest(1, Command) { Sequence = 300, AnswerWithin = TimeSpan.FromSeconds(5) },
            new ClientRequest(2, Command) { Sequence = 301, Retry = 1 },
        ]) { Session = new BatchSession(new LogIndex(6), 250), IsOrdered = true, IsPacked = true },
        ["propose-batch-traced"] = new ProposeBatch(Header.Cluster, Header.Group,
            [new ClientRequest(1, Command) { Trace = Span }]),
        ["propose-batch-open-session"] = new ProposeBatch(Header.Cluster, Header.Group, [])
            { Call = new SessionCall(1, SessionAction.Open) },
        ["propose-batch-close-session"] = new ProposeBatch(Header.Cluster, Header.Group, [])
        {
            Session = new BatchSession(new LogIndex(6), 1), Call = new SessionCall(0, SessionAction.Close),
        },
        ["query-batch"] = new QueryBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)]),
        ["client-reply-batch"] = new ClientReplyBatch(Header.From, Hint, [
            new ClientReply(1, ClientOutcome.Ok, new LogIndex(7), Command, null),
            new ClientReply(2, ClientOutcome.Ok, new LogIndex(8), null, null),
            new ClientReply(3, ClientOutcome.ResultUnavailable, new LogIndex(9), null, "The result has 2 MB."),
        ]),
        ["client-reply-batch-packed"] = new ClientReplyBatch(Header.From, Hint with { ReadsPacked = true }, [
            new ClientReply(1, ClientOutcome.Ok, new LogIndex(7), Command, null),
            new ClientReply(2, ClientOutcome.Ok, new LogIndex(8), null, null),
            new ClientReply(3, ClientOutcome.ResultUnavailable, new LogIndex(9), null, "The result has 2 MB."),
        ]) { IsPacked = true },
        ["client-reply-batch-session"] = new ClientReplyBatch(Header.From, Hint, [
            new ClientReply(1, ClientOutcome.Ok, new LogIndex(6), null, null)
                { Session = new SessionGrant(TimeSpan.FromMinutes(10), 4096) },
            new ClientReply(2, ClientOutcome.SessionExpired, new LogIndex(9), null, "The session is not known."),
        ]),
        ["client-reply-batch-no-leader"] =
            new ClientReplyBatch(Header.From, new LeaderHint(new Term(7), null, null), []),
        ["leader-request"] = new WhoLeadsRequest(Header.Cluster, Header.Group),
        ["leader-reply"] = new LeaderReply(Header.From, Hint),
        ["leader-reply-members"] = new LeaderReply(Header.From, new LeaderHint(new Term(7), null, null))
            { Members = [new RaftMember(NodeId.Parse("2"), "127.0.0.1:4052")] },
        ["leader-reply-gone"] = new LeaderReply(Header.From, new LeaderHint(Term.Zero, null, null),
            "Node 1 has stopped."),
        ["status-request"] = new StatusRequest(Header.Cluster, Header.Group),
        ["status-reply"] = new StatusReply(new RaftStatus(
            Header.From, RaftRole.PreCandidate, new Term(7), NodeId.Parse("3"), Id(9, 6), new LogIndex(8),
            new LogIndex(7), new LogIndex(5))),
        ["status-reply-full"] = new StatusReply(FullStatus),
        ["explain-request"] = new ExplainRequest(Header.Cluster, Header.Group),
        ["explain-reply-leader"] = new ExplainReply(new RaftExplanation(FullStatus)
        {
            Voters = [NodeId.Parse("1"), NodeId.Parse("2"), NodeId.Parse("3")],
            Outgoing = [NodeId.Parse("2")],
            Obstacle = RaftElectionObstacle.Leads,
            LastCampaign = new RaftCampaign(false, new Term(7), Micros(9_000_000), [
                new RaftVoterAnswer(NodeId.Parse("2"), RaftVoteAnswer.Granted, new Term(7), Micros(8_990_000)),
                new RaftVoterAnswer(NodeId.Parse("3"), RaftVoteAnswer.NoAnswer, Term.Zero, null)]),
            Commit = new RaftCommitEvidence(new LogIndex(6), [
                new RaftVoterLog(NodeId.Parse("1"), new LogIndex(8)),
                new RaftVoterLog(NodeId.Parse("2"), new LogIndex(7))], Id(7, 6), Micros(12_000))
            {
                FirstUncommitted = Id(8, 6), WaitingFor = Micros(700_000), CommitRoseAgo = Micros(701_000),
            },
            ElectionTimeoutMin = Micros(600_000),
            ElectionTimeoutMax = Micros(1_200_000),
        }),
        ["explain-reply-gone"] = new ExplainReply(new RaftExplanation(
            new RaftStatus(Header.From, RaftRole.Stopping, Term.Zero, null, EntryId.Zero, LogIndex.Zero, LogIndex.Zero,
                LogIndex.Zero)) { WhyStopped = "Node 1 has stopped." }),
        ["activity-request"] = new ActivityRequest(Header.Cluster, Header.Group),
        ["activity-reply"] = new ActivityReply(
            new RaftActivity(Header.From, DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000), Micros(9_000_000))
        {
            Happenings = [.. Enum.GetValues<RaftHappeningKind>().Select((kind, i) =>
                new RaftHappening(i + 1, DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_100 + i), kind,
                    $"An event of kind {kind}.")
                {
                    Leader = kind == RaftHappeningKind.Election ? NodeId.Parse("3") : null,
                    Term = kind == RaftHappeningKind.Election ? new Term(7) : null,
                    MembersSince = kind == RaftHappeningKind.Member ? LogIndex.Zero : null,
                })],
            Traffic = new RaftTraffic
            {
                Committed = 1000, Refused = 30, Unknown = 2,
                CommitTimes = [new RaftTimeCount(Micros(200), 990), new RaftTimeCount(Micros(3200), 10)],
            },
        }),
        ["query-batch-lease"] = new QueryBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)])
        {
            Options = new QueryOptions(ReadConsistency.Lease) { AnyNode = true },
        },
        ["query-batch-local"] = new QueryBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)])
        {
            Options = new QueryOptions(ReadConsistency.Local)
            {
                AnyNode = true, MinIndex = new LogIndex(9), MaxStaleness = TimeSpan.FromMilliseconds(250),
                MaxWait = TimeSpan.FromSeconds(3),
            },
        },
        ["client-reply-batch-too-stale"] = new ClientReplyBatch(Header.From, Hint,
            [new ClientReply(3, ClientOutcome.TooStale, new LogIndex(5), null, "It is too old.")]),
        ["read-index-request"] = Peer(new ReadIndexRequest(Header.From, new Term(7), 12, ByLease: true)),
        ["read-index-reply"] = Peer(new ReadIndexReply(Header.From, new Term(7), 12, new LogIndex(9))),
        ["piece-request"] = new PieceRequest(Header.Cluster, Header.Group, Header.From, 7, 24_576, 1000),
        ["piece"] = new Piece(Header.From, 7, 24_576, new Payload(0, "", new byte[] { 1, 2, 3 })),
        ["piece-gone"] = new Piece(Header.From, 7, 24_576, null),
        ["verify-request"] = new VerifyRequest(Header.Cluster, Header.Group, 8),
        ["verify-reply"] = new VerifyReply(Header.From, Hint, 8, new RaftStateCheck(new LogIndex(9),
            [Header.From, Header.To], [new RaftSkippedReplica(NodeId.Parse("3"), "did not answer")], Divergence)),
        ["actions-request"] = new ActionsRequest(Header.Cluster, Header.Group, 8, OfOutbox: true)
            { Order = new ActionOrder(true, true, RaftSelection.Failed) },
        ["actions-reply"] = new ActionsReply(Header.From, Hint, 8)
            { Rows = [[1, 0, 7, 0, 0, 9]], Clock = TimeSpan.FromSeconds(3), UtcTicks = 5, Changed = 2 },
        ["actions-request-offset"] = new ActionsRequest(Header.Cluster, Header.Group, 8, OfOutbox: false)
            { Offset = new ProjectionOffset("sales", "persistence", 42, Id: 7) },
        ["query-batch-watched"] = new QueryBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)])
            { Options = QueryOptions.Watched },
        ["client-reply-watched"] = new ClientReplyBatch(Header.From, Hint,
            [new ClientReply(3, ClientOutcome.Ok, new LogIndex(9), Command, null) { WatchStamp = 77 }]),
        ["watch-check"] = new WatchCheck(Header.Cluster, Header.Group),
        ["watch-notice"] = new WatchNotice(Header.From, Stamp: 78, [3, 5]),
        ["changes-request"] = new ChangesRequest(Header.Cluster, Header.Group, 8, "sales", 77, new ActionOrdinal(9, 1)),
        ["changes-reply"] = new ChangesReply(Header.From, 8, new ActionOrdinal(9, 1), ChangesOutcome.Read)
            { History = 77, Rows = [[1, 0, 7, 0, 0, 9]], HasMore = true },
        ["inspection-batch"] =
            new InspectionBatch(new QueryBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)])),
        ["edit-batch"] =
            new EditBatch(new ProposeBatch(Header.Cluster, Header.Group, [new ClientRequest(3, Command)])),
        ["archive-progress"] = new ArchiveProgress(Header.Cluster, Header.Group, new LogIndex(7)),
        ["attempt-survived"] = new AttemptSurvived(Header.Cluster, Header.Group, new ActionOrdinal(7, 1)),
        ["readers-waiting"] = new ReadersWaiting(Header.Cluster, Header.Group),
        ["clock-request"] = new ClockRequest(Header.Cluster, Header.Group),
        ["clock-request-timed"] = new ClockRequest(Header.Cluster, Header.Group, AskedAt: 0),
        ["clock-reply-timed"] = new ClockReply(Header.From, 638_000_000_000_000_000, AskedAt: 7),
        ["clock-reply"] = new ClockReply(Header.From, 638_000_000_000_000_000),
        ["outcome-request"] = new OutcomeRequest(Header.Cluster, Header.Group, Header.From, new Term(6),
            [new LogIndex(9), new LogIndex(300)]),
        ["outcome-reply"] = new OutcomeReply(Header.From, new Term(6),
            [(new LogIndex(9), ReplicaOutcome.Unchanged), (new LogIndex(300), ReplicaOutcome.Changed)]),
        ["digest-request"] = new DigestRequest(Header.Cluster, Header.Group, new DigestRange(Id(9, 6), 512, 4, 2)),
        ["digest-reply"] = new DigestReply(Header.From, new DigestRange(Id(9, 6), 512, 4, 2))
            { Contracts = 0x0123456789abcdef, Rows = 520, Hashes = [1, ulong.MaxValue], Table = "seats",
                Key = [21, 1] },
        ["resync-request"] = new ResyncRequest(Header.Cluster, Header.Group, 9, Header.From),
        ["resync-reply"] = new ResyncReply(Header.From, 9, ResyncOutcome.Failed, "another resync is running"),
        ["purge-request"] = new PurgeRequest(Header.Cluster, Header.Group, 9, new LogIndex(12)),
        ["purge-reply"] = new PurgeReply(Header.From, 9, PurgeOutcome.Working, "It takes a snapshot."),
        ["groups-request"] = new GroupsRequest(),
        ["groups-reply"] = new GroupsReply([new HostedNode(Header.Cluster, Header.Group, Header.From)]),
        ["request-denied"] = new RequestDenied(Header.From, "MQ", "it needs the role operator"),
        ["client-reply-batch-denied"] = ClientReplyBatch.Denial(Header.From,
            new QueryBatch(Header.Cluster, Header.Group, [new(7, Command), new(8, Command)]), "it is denied"),
        ["unreadable"] = new UnreadableMessage("AE", "it has no header"),
    };

    public static IReadOnlyDictionary<string, JournalEvent> Journal
        { get; } = new SortedDictionary<string, JournalEvent>(StringComparer.Ordinal)
    {
        ["identity-recorded"] = new IdentityRecorded(
            new NodeIdentity(Header.Cluster, Header.Group, Header.From, Storage, Voters)),
        ["identity-recorded-start"] = new IdentityRecorded(
            new NodeIdentity(Header.Cluster, Header.Group, Header.From, Storage, Voters))
        {
            Start = 0x1122334455667788,
        },
        ["entries-appended-run"] = new EntriesAppended(Id(5, 2), Run()),
        ["entries-appended-format-2"] = new EntriesAppended(Id(5, 2), EntriesOfFormat2),
        ["entries-appended-format-3"] = new EntriesAppended(Id(5, 2), EntriesOfFormat3),
        ["snapshot-directory-format-2"] = new SnapshotDirectory(3, [new SnapshotSlot(1, SnapshotOfFormat2, 1, 1000)]),
        ["term-changed"] = new TermChanged(new Term(7), null),
        ["term-changed-vote"] = new TermChanged(new Term(7), NodeId.Parse("3")),
        ["term-changed-start"] = new TermChanged(new Term(7), null) { Start = 0x1122334455667788 },
        ["term-changed-lost"] = new TermChanged(new Term(7), null)
            { Lost = new LostRows(new Term(8), new LogIndex(300)) },
        ["term-changed-format-5"] = new TermChanged(new Term(7), null)
            { Basis = new RepairBasis(0x0102, IsOnlyVoter: true), Revision = 3, Floor = VoteFloor.Open(new Term(7)) },
        ["log-started"] = new LogStarted(Storage),
        ["log-started-start"] = new LogStarted(Storage) { Start = 0x1122334455667788 },
        ["log-compacted"] = new LogCompacted(Storage, Id(9, 6)),
        ["log-compacted-history"] = new LogCompacted(Storage, Id(9, 6)) { History = 0x0123456789abcdef },
        ["log-compacted-history-never-recovered"] = new LogCompacted(Storage, EntryId.Zero) { History = 0 },
        ["log-compacted-start"] = new LogCompacted(Storage, Id(9, 6)) { Start = 0x1122334455667788 },
        ["log-restarted"] = new LogRestarted(Id(9, 6)),
        ["snapshot-directory"] = new SnapshotDirectory(1048577, [new SnapshotSlot(4,
            new StoredSnapshot(new SnapshotMeta(Id(9, 6), Voters), 700, 0x0123456789abcdef), 3, 256)])
        {
            Open = [5, 7],
            LastSlot = 7,
        },
        ["snapshot-chunk"] = StoredRow.Of(3, new byte[] { 1, 2, 3 }),
        ["entries-appended-notes"] = new EntriesAppended(Id(5, 2),
        [
            new NoOpEntry(Id(6, 2), Time) { Moment = OfFormat5, Seed = new UInt128(1, 2) },
            Note(7, new Fragment(2048, new Payload(0, "", new byte[] { 1, 2, 3 }))),
            Note(8, new FailureRecord([new FailedCommand(new LogIndex(5), new SessionStamp(new LogIndex(3), 4, 2),
                new CommandFailure(FailureEffect.RolledBack, "System.FormatException", "No number."))])),
            Note(9, CheckBegun.Instance),
            Note(10, new CheckEnded(new RaftStateCheckStatus(new LogIndex(9), new LogIndex(4), Divergence))),
        ]),
        ["entries-appended-digest"] = new EntriesAppended(Id(9, 2),
        [
            Note(10, new CheckEnded(new RaftStateCheckStatus(new LogIndex(9), new LogIndex(9), null))
                { Digest = new StateDigest(ulong.MaxValue, 20_000, 7, 8) }) with { Moment = new(6, Micros(1_500)) },
        ]),
        ["entries-appended"] = new EntriesAppended(Id(5, 2), Entries),
        ["entries-appended-session"] = new EntriesAppended(Id(5, 2), SessionEntries),
    };

    static LogMoment OfFormat5 => new(5, Micros(1_500));

    static RaftDivergence Divergence =>
        new(new LogIndex(4), new LogIndex(9), [[Header.From], [Header.To]]) { Table = "seats", Key = "\"A1\"" };

    static NoteEntry Note(long index, MachineNote note) => new(Id(index, 2), Time, note) { Moment = OfFormat5 };

    public static EntryId Id(long index, long term) => new(new LogIndex(index), new Term(term));

    public static TimeSpan Micros(long micros) => new(micros * TimeSpan.TicksPerMicrosecond);

    public static PeerMessage Peer(RaftMessage message) => new(Header, message);

    // Three commands in a run, and one that has another time.
    static EntryList Run()
    {
        var time = DateTimeOffset.UnixEpoch.AddDays(1);
        var first = new CommandEntry(Id(6, 2), time, new Payload(7, "put", new byte[] { 1, 2 }))
            { Moment = new LogMoment(Formats.SafeDefaults, TimeSpan.FromSeconds(1)) };
        var ordered = first with { Stamp = new SessionStamp(new LogIndex(3), 9, 8), IsOrdered = true };
        LogEntry[] entries =
        [
            first,
            ordered with { Id = Id(7, 2), Command = new Payload(8, "other", new byte[] { 3 }) },
            ordered with { Id = Id(8, 2), IsOrdered = false },
            ordered with { Id = Id(9, 2), Time = time.AddSeconds(1) },
        ];
        return EntryRun.Join(entries, int.MaxValue);
    }
}
