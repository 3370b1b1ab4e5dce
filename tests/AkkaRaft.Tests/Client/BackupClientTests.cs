using AkkaRaft.Tests.Backups;

namespace AkkaRaft.Tests.Client;

public sealed class BackupClientTests(ITestOutputHelper output) : ClientTestKit(output)
{
    static readonly StoredSnapshot Snapshot = SomeBackup.HeaderOf(SomeBackup.Content[..10]).Snapshot;

    [Fact]
    public void A_follower_is_asked_until_its_snapshot_is_ready_and_then_for_all_of_it()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var stream = new MemoryStream();
        var backup = client.Backup(stream, timeout: TimeSpan.FromMinutes(1));
        TellWhoIsThere();

        var asked = Next<BackupRequest>(2);
        Tell(new BackupReply(Id(2), asked.RequestId, BackupOutcome.Working, ""), from: 2);
        Next<BackupRequest>(2).ShouldBe(asked, "it is the same request");
        Tell(Ready(2, asked), from: 2);
        SendPieces(2);

        var told = ResultOf(backup);
        told.Node.ShouldBe(Id(2));
        told.LastEntry.ShouldBe(Snapshot.Last);
        told.FileBytes.ShouldBe(stream.Length);
        NobodyAsks(3);
    }

    [Fact]
    public void A_backup_fails_over_from_a_busy_node_or_a_lost_snapshot_and_keeps_no_partial_data()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var stream = new MemoryStream();
        var backup = client.Backup(stream, timeout: TimeSpan.FromMinutes(1));
        TellWhoIsThere();

        Tell(new BackupReply(Id(2), Next<BackupRequest>(2).RequestId, BackupOutcome.NotNow, "it is raining"), from: 2);
        Tell(Ready(3, Next<BackupRequest>(3)), from: 3);
        var first = Next<BackupChunkRequest>(3);
        Tell(Piece(3, first), from: 3);
        Tell(BackupChunk.Gone(Id(3), Next<BackupChunkRequest>(3)), from: 3);
        Tell(Ready(1, Next<BackupRequest>(1)), from: 1);
        SendPieces(1);

        ResultOf(backup).Node.ShouldBe(Id(1));
        ResultOf(backup).FileBytes.ShouldBe(stream.Length);
    }

    [Fact]
    public void A_backup_to_an_unseekable_stream_ends_with_the_first_node_that_fails()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var backup = client.Backup(new OneWay(), timeout: TimeSpan.FromMinutes(1));
        TellWhoIsThere();

        Tell(Ready(2, Next<BackupRequest>(2)), from: 2);
        Tell(BackupChunk.Gone(Id(2), Next<BackupChunkRequest>(2)), from: 2);
        Tell(Ready(3, Next<BackupRequest>(3)), from: 3);

        FailureOf<RaftBackupException>(backup).Message.ShouldContain("Discard what was written");
    }

    [Fact]
    public void A_group_that_takes_no_snapshots_is_asked_once()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var backup = client.Backup(new MemoryStream(), timeout: TimeSpan.FromMinutes(1));
        TellWhoIsThere();

        Tell(new BackupReply(Id(2), Next<BackupRequest>(2).RequestId, BackupOutcome.NoSnapshots, ""), from: 2);

        FailureOf<RaftBackupException>(backup).Failure.ShouldBe(RaftBackupFailure.NoSnapshots);
        NobodyAsks(3);
    }

    [Fact]
    public void A_backup_with_a_timeout_waits_that_long_for_a_leader()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var backup = client.Backup(new MemoryStream(), timeout: TimeSpan.FromMinutes(3));

        Pass(TimeSpan.FromMinutes(2));
        TellWhoIsThere();
        Tell(Ready(2, Next<BackupRequest>(2)), from: 2);
        SendPieces(2);

        ResultOf(backup).Node.ShouldBe(Id(2));
    }

    [Fact]
    public void A_backup_without_a_timeout_does_not_wait_an_hour_for_a_leader()
    {
        var backup = NewClientOf(leader: 1, term: 7).Backup(new MemoryStream());

        Pass(Timeout);

        FailureOf<NotLeaderException>(backup).Outcome.ShouldBe(RaftOutcome.NotApplied);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_backup_that_makes_progress_may_take_hours_unless_it_has_a_timeout(bool hasTimeout)
    {
        var (writing, written) = (new TaskCompletionSource(), new TaskCompletionSource());
        var slow = new AkkaRaft.Backups.SinkStream((bytes, _) =>
            new ValueTask(bytes.Length == 1 && writing.TrySetResult() ? written.Task : Task.CompletedTask));
        var backup = NewClientOf(leader: 1, term: 7).Backup(slow, timeout: hasTimeout ? TimeSpan.FromHours(1) : null);
        TellWhoIsThere();
        Tell(Ready(2, Next<BackupRequest>(2)) with { PieceBytes = 1 }, from: 2);
        for (var piece = 0; piece < 4; piece++) Tell(Piece(2, Next<BackupChunkRequest>(2)), from: 2);
        await writing.Task;

        Pass(TimeSpan.FromHours(2));
        written.SetResult();
        var next = Next<BackupChunkRequest>(2);
        Pass(Poll);
        Tell(Piece(2, next), from: 2);

        await Eventually.Holds("the backup's end", () =>
        {
            while (Node(2).HasMessages)
            {
                if (Node(2).ReceiveOne() is BackupChunkRequest asked) Tell(Piece(2, asked), from: 2);
            }

            return backup.IsCompleted;
        });
        backup.IsCompletedSuccessfully.ShouldBe(!hasTimeout);
    }

    [Fact]
    public async Task A_backup_with_a_timeout_retries_an_unreachable_node_until_then()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var fromTwo = new RaftBackupOptions { From = Id(2) };
        var backup = client.Backup(new MemoryStream(), fromTwo, timeout: TimeSpan.FromHours(1));
        var asked = new HashSet<long>();
        while (true)
        {
            TellWhoIsThere();
            var request = Node(2).FishForMessage<BackupRequest>(request => asked.Add(request.RequestId));
            if (asked.Count == 10)
            {
                Tell(Ready(2, request), from: 2);
                break;
            }

            Pass(Timeout);
            await Eventually.Holds("the next try", () =>
            {
                if (Node(1).HasMessages) return true;
                Pass(Poll);
                return backup.IsCompleted;
            });
            backup.IsCompleted.ShouldBeFalse($"it gave up after {asked.Count} tries");
        }

        SendPieces(2);
        ResultOf(backup).Node.ShouldBe(Id(2));
    }

    [Fact]
    public void A_leader_that_dies_before_it_gives_its_status_does_not_use_up_the_timeout()
    {
        var client = NewClientOf(leader: 2, term: 6);
        var members = client.GetConfiguration(TimeSpan.FromHours(1));
        Next<WhoLeadsRequest>(2);
        Hint(2, 2, term: 6);
        Next<StatusRequest>(2);

        Hint(1, 1, term: 7);
        NobodyAsks(1);
        Pass(Timeout);
        TellWhoIsThere();

        ResultOf(members).Members.Count.ShouldBe(3);
    }

    [Fact]
    public void A_leader_that_answers_more_slowly_than_the_retry_interval_still_succeeds()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var members = client.GetConfiguration(TimeSpan.FromHours(1));
        Next<WhoLeadsRequest>(1);
        Hint(1, 1, term: 7);
        Next<StatusRequest>(1);
        Pass(client.Settings.RetryInterval);

        TellWhoIsThere(after: 1.5 * client.Settings.RetryInterval);

        ResultOf(members).Members.Count.ShouldBe(3);
    }

    /// <summary>Node 1 leads, 2 and 3 follow, and 3 lags.</summary>
    void TellWhoIsThere(TimeSpan after = default)
    {
        Next<WhoLeadsRequest>(1);
        Hint(1, 1, term: 7);
        Next<StatusRequest>(1);
        if (after > TimeSpan.Zero) Pass(after);
        var members = new Configuration([.. Enumerable.Range(1, 3).Select(n => new Member(Id(n), AddressOf(n)))]);
        Tell(new StatusReply(new RaftStatus(Id(1), RaftRole.Leader, new Term(7), Id(1), Snapshot.Last,
            Snapshot.Last.Index, Snapshot.Last.Index, Snapshot.Last.Index)
        {
            Configuration = RaftConfiguration.Of(LogIndex.Zero, members, LogIndex.Zero),
            Peers = [.. new[] { 2, 3 }.Select(n => new RaftPeerStatus(Id(n), AddressOf(n))
                { HeardAgo = TimeSpan.Zero, State = RaftPeerState.Replicate, Lag = n })],
        }), from: 1);
    }

    T Next<T>(int node) => Node(node).FishForMessage<T>(_ => true);

    void NobodyAsks(int node)
    {
        Settle();
        while (Node(node).HasMessages) Node(node).ExpectMsg<WhoLeadsRequest>();
    }

    static BackupReply Ready(int node, BackupRequest asked) => new(Id(node), asked.RequestId, BackupOutcome.Ready, "")
        { Snapshot = Snapshot, PieceBytes = 4 };

    static BackupChunk Piece(int node, BackupChunkRequest asked) =>
        new(Id(node), asked.RequestId, false, asked.Offset,
            SomeBackup.Content.AsMemory((int)asked.Offset, asked.Bytes));

    void SendPieces(int node)
    {
        var asked = Enumerable.Range(0, 3).Select(_ => Next<BackupChunkRequest>(node)).ToList();
        asked.Select(each => (each.Offset, each.Bytes)).ShouldBe([(0, 4), (4, 4), (8, 2)]);
        foreach (var each in Enumerable.Reverse(asked)) Tell(Piece(node, each), from: node);
    }

    sealed class OneWay : MemoryStream
    {
        public override bool CanSeek => false;
    }
}
