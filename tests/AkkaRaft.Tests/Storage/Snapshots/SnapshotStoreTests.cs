using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Journals;
using Microsoft.Data.Sqlite;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Storage.Snapshots;

public sealed class SnapshotStoreTests : IDisposable
{
    static readonly NodeId Peer = NodeId.Parse("1");

    readonly TempFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_snapshot_survives_a_restart_and_is_read_in_pieces_of_any_length()
    {
        var content = Bytes(1000);
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered().ShouldBeNull();
            run.Take(Meta(7, 2), content).Length.ShouldBe(1000);
        }

        using var next = new StoreRun(_data.Path);
        var newest = next.Recovered().ShouldNotBeNull();
        newest.Meta.ShouldBe(Meta(7, 2));
        next.ReadAll(newest).ShouldBe(content);
        // From the middle of one row to the middle of the row after the next.
        next.Store.Tell((object)new SendSnapshotChunk(Peer, Install(newest, offset: 50), 210));
        next.Node.ExpectMsg<SnapshotChunkRead>().Message.Bytes.ToArray().ShouldBe(content[50..260]);
    }

    [Fact, Trait("RaftBug", "B60")]
    public void A_partial_snapshot_is_never_visible_and_the_next_start_deletes_its_rows()
    {
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered().ShouldBeNull();
            run.Take(Meta(3, 1), Bytes(300));
            run.Store.Tell(new WriteSnapshot(Meta(9, 1), HalfOf(500)));
            run.AwaitRows(slot: 2, count: 5);
        }

        using var next = new StoreRun(_data.Path);
        next.Recovered()!.Meta.ShouldBe(Meta(3, 1));
        next.AwaitRows(slot: 2, count: 0);
        next.Take(Meta(9, 1), Bytes(500));
        next.AwaitRows(slot: 2 + SlotDirectory.SlotsPerRun + 1, count: 5);   // no slot is used twice
    }

    /// <summary>A killed process may leave such a file.</summary>
    [Fact, Trait("RaftBug", "B60")]
    public void A_write_ahead_log_torn_anywhere_shows_only_complete_snapshots()
    {
        var contents = new Dictionary<long, byte[]> { [3] = Bytes(700), [9] = Bytes(900), [12] = Bytes(100) };
        using var crashed = new TempFolder();
        var kept = Directory.CreateDirectory(Path.Combine(crashed.Path, "kept")).FullName;
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            foreach (var (index, bytes) in contents)
            {
                run.Take(Meta(index, 1), bytes);
                run.Store.Tell((object)new RetainSnapshots([Id(index, 1)]));
            }

            foreach (var file in new[] { "snapshots.db", "snapshots.db-wal" })
                File.Copy(Path.Combine(run.Folder, file), Path.Combine(kept, file));
        }

        var wal = new FileInfo(Path.Combine(kept, "snapshots.db-wal")).Length;
        var seen = new HashSet<long>();
        const int cuts = 12;
        for (var cut = 0; cut <= cuts; cut++)
        {
            var folder = Path.Combine(crashed.Path, $"cut{cut}");
            var group = Directory.CreateDirectory(Path.Combine(folder, Group.Value)).FullName;
            foreach (var file in Directory.GetFiles(kept)) File.Copy(file, Path.Combine(group, Path.GetFileName(file)));
            using (var torn = File.OpenWrite(Path.Combine(group, "snapshots.db-wal"))) torn.SetLength(wal * cut / cuts);

            using var run = new StoreRun(folder);
            var newest = run.Recovered();
            seen.Add(newest?.Last.Index.Value ?? 0);
            if (newest is not null) run.ReadAll(newest).ShouldBe(contents[newest.Last.Index.Value]);
        }

        seen.ShouldContain(12);
        seen.Count.ShouldBeGreaterThan(2, "the cuts reached more than one snapshot");
    }

    [Fact, Trait("RaftBug", "B59")]
    public void A_leaders_snapshot_is_committed_when_it_is_complete_and_its_checksum_matches()
    {
        var content = Bytes(450);
        using var leader = new StoreRun(Path.Combine(_data.Path, "leader"));
        leader.Recovered();
        var sent = leader.Take(Meta(20, 3), content);
        using var run = new StoreRun(Path.Combine(_data.Path, "follower"));
        run.Recovered();

        var corrupt = (byte[])content.Clone();
        corrupt[200]++;
        run.Receive(new TransferId(new Term(3), 1), sent, corrupt);
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived)
            .Input.ShouldBe(new SnapshotNotReceived(new TransferId(new Term(3), 1)));

        run.Receive(new TransferId(new Term(3), 2), sent, content);
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived)
            .Input.ShouldBe(new SnapshotReceived(new TransferId(new Term(3), 2), sent));
        run.ReadAll(sent).ShouldBe(content);
    }

    /// <summary>A leader's last chunks may still be waiting for the disk.</summary>
    [Fact, Trait("RaftBug", "B59")]
    public void Of_two_snapshots_of_the_same_entries_a_peer_gets_the_one_that_was_announced()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        byte[] leaders = [.. Bytes(450).Reverse()];
        var received = new StoredSnapshot(Meta(20, 3), leaders.Length,
            System.IO.Hashing.XxHash64.HashToUInt64(leaders));
        run.Receive(new TransferId(new Term(3), 1), received, leaders);
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived);
        var own = run.Take(Meta(20, 3), Bytes(400));

        foreach (var (snapshot, content) in new[] { (own, Bytes(400)), (received, leaders) })
        {
            run.Store.Tell((object)new SendSnapshotChunk(Peer, Install(snapshot, offset: 0), 400));
            run.Node.ExpectMsg<SnapshotChunkRead>().Message.Bytes.ToArray().ShouldBe(content[..400]);
        }
    }

    [Fact]
    public void An_abandoned_transfer_and_content_that_throws_leave_nothing_and_harm_nothing()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        var transfer = new TransferId(new Term(3), 1);
        run.Store.Tell((object)new BeginReceiving(transfer, new StoredSnapshot(Meta(20, 3), 500, 1)));
        run.Store.Tell((object)new StoreSnapshotChunk(transfer, 0, Bytes(250)));
        run.Node.ExpectWritten<SnapshotChunkStored>();
        run.Store.Tell((object)new AbandonReceiving(transfer));

        run.Store.Tell(new WriteSnapshot(Meta(5, 1), Failing(300)));
        run.Node.ExpectMsg<SnapshotWarning>().Cause!.Message.ShouldBe("no more");
        run.Node.ExpectWritten<SnapshotNotStored>().At.ShouldBe(Meta(5, 1));

        run.Take(Meta(5, 1), Bytes(100));
        run.AwaitRows(slot: 1, count: 0);
        run.AwaitRows(slot: 2, count: 0);
    }

    [Fact, Trait("RaftBug", "B54")]
    public void Snapshots_that_are_not_kept_are_deleted_but_not_one_that_the_node_was_not_told_of()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        foreach (var index in new[] { 3, 6, 9 }) run.Take(Meta(index, 1), Bytes(300));

        run.Store.Tell((object)new RetainSnapshots([Id(6, 1)]));

        run.AwaitRows(slot: 1, count: 0);
        run.AwaitRows(slot: 2, count: 3);
        run.AwaitRows(slot: 3, count: 3);
        run.Store.Tell((object)new SendSnapshotChunk(Peer, Install(new StoredSnapshot(Meta(3, 1), 300, 1), 0), 10));
        run.Node.ExpectWritten<SnapshotGone>().To.ShouldBe(Peer);
    }

    /// <summary>The log is on the same disk.</summary>
    [Fact]
    public void An_old_snapshot_is_deleted_no_faster_than_one_is_written()
    {
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            run.Take(Meta(3, 1), Bytes(4000));
            run.Take(Meta(6, 1), Bytes(300));
        }

        using var slow = new StoreRun(_data.Path, writeRate: 1);
        slow.Recovered();
        slow.Store.Tell((object)new RetainSnapshots([Id(6, 1)]));

        slow.AwaitRows(slot: 1, count: 24);
        slow.Node.ExpectNoMsg(Quiet);
        slow.AwaitRows(slot: 1, count: 24);
    }

    /// <summary>The simple form of a state machine gives its state this way.</summary>
    [Fact]
    public void A_state_that_comes_all_at_once_is_written_no_faster()
    {
        using var slow = new StoreRun(_data.Path, writeRate: 1);
        slow.Recovered();

        slow.Store.Tell(new WriteSnapshot(Meta(3, 1), Pieces(Bytes(4000), length: 4000)));

        slow.AwaitRows(slot: 1, count: 1);
        slow.Node.ExpectNoMsg(Quiet);
        slow.AwaitRows(slot: 1, count: 1);
    }

    [Fact, Trait("RaftBug", "B56")]
    public void A_snapshot_that_is_being_restored_stays_until_it_is_read()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        var first = run.Take(Meta(3, 1), Bytes(300));
        run.Store.Tell(new BeginReading(first, run.Machine));
        run.Take(Meta(9, 1), Bytes(300));
        run.Store.Tell((object)new RetainSnapshots([Id(9, 1)]));

        run.ReadOn(first.Last).ShouldBe(Bytes(300));

        run.Store.Tell(new EndReading(run.Machine, null));
        // The next directory does not list it any more.
        run.Store.Tell(new WriteSnapshot(Meta(12, 1), Pieces(Bytes(10))));
        run.Node.ExpectWritten<SnapshotStored>();
        run.AwaitRows(slot: 1, count: 0);
    }

    [Fact]
    public void A_snapshot_that_a_client_reads_stays_until_two_others_are_read()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        var lent = new List<StoredSnapshot>();
        foreach (var index in new[] { 3, 6, 9, 12 })
        {
            lent.Add(run.Take(Meta(index, 1), Bytes(300)));
            if (index < 12) run.Store.Tell(new LendSnapshot(SnapshotName.Of(lent[^1])));
            run.Store.Tell((object)new RetainSnapshots([Id(index, 1)]));
            if (index == 6) ReadPiece(lent[0], 150, 100).ShouldBe(Bytes(300)[150..250]);
        }

        // The first one was read last, so the third evicted the second.
        run.AwaitRows(slot: 2, count: 0);
        ReadPiece(lent[1], 0, 10).ShouldBeNull();
        ReadPiece(lent[0], 290, 10).ShouldBe(Bytes(300)[290..]);
        ReadPiece(lent[2], 0, 300).ShouldBe(Bytes(300));
        ReadPiece(lent[3] with { Checksum = 1 }, 0, 10).ShouldBeNull("it is of the same entries, and another one");

        byte[]? ReadPiece(StoredSnapshot snapshot, long offset, int length)
        {
            run.Store.Tell(new ReadBackupChunk(run.Machine, new BackupChunkRequest(Cluster, Group, 1,
                SnapshotName.Of(snapshot), offset, length), length));
            return run.Node.ExpectMsg<BackupChunkRead>().Bytes?.ToArray();
        }
    }

    [Theory, InlineData("delete from snapshot"), InlineData("update snapshot set snapshot = x'08011002220105'")]
    public void A_missing_or_corrupt_row_is_reported_with_its_file_and_slot(string corruption)
    {
        StoredSnapshot snapshot;
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            snapshot = run.Take(Meta(3, 1), Bytes(300));
        }

        Run($"{corruption} where persistence_id like '%/snapshots/1' and sequence_number = 2");
        using var next = new StoreRun(_data.Path);
        next.Recovered().ShouldBe(snapshot);
        next.Store.Tell(new BeginReading(snapshot, next.Machine));
        next.Store.Tell(new ReadPiece(next.Machine, snapshot.Last, 0), next.Machine);
        next.Machine.ExpectMsg<PiecesRead>();
        next.Store.Tell(new ReadPiece(next.Machine, snapshot.Last, 100), next.Machine);

        var what = next.Node.ExpectMsg<SnapshotUnreadable>().What;
        what.ShouldContain("snapshots.db");
        what.ShouldContain("/snapshots/1");
    }

    void Run(string sql)
    {
        using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(_data.Path, Group.Value, "snapshots.db")};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery().ShouldBe(1);
    }

    static byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(i => (byte)(i * 7))];

    static SnapshotMeta Meta(long index, long term) => new(Id(index, term), Identity.FirstConfiguration);

    static InstallSnapshot Install(StoredSnapshot snapshot, long offset) =>
        new(ThisNode, new Term(3), new TransferId(new Term(3), 1), snapshot, offset, default);

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Pieces(byte[] bytes, int length = 30)
    {
        for (var from = 0; from < bytes.Length; from += length)
        {
            await Task.Yield();
            yield return bytes.AsMemory(from, Math.Min(length, bytes.Length - from));
        }
    }

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> HalfOf(int count,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        yield return Bytes(count);
        await Task.Delay(Timeout.Infinite, cancellation);
    }

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Failing(int count)
    {
        yield return Bytes(count);
        await Task.Yield();
        throw new IOException("no more");
    }

    sealed class StoreRun : IDisposable
    {
        readonly SqliteDatabase _storage;
        readonly ActorSystem _system;
        readonly Akka.TestKit.Xunit2.TestKit _kit;

        public StoreRun(string folder, long writeRate = 1_000_000_000)
        {
            _storage = new SqliteDatabase(Path.Combine(folder, Group.Value));
            _system = ActorSystem.Create("snapshots",
                "akka.loglevel = WARNING\nakka.log-dead-letters = off\nakka.test.single-expect-default = 20s");
            SerializerRegistration.Register((ExtendedActorSystem)_system);
            _system.Settings.InjectTopLevelFallback(_storage.Config);
            _kit = new Akka.TestKit.Xunit2.TestKit(_system);
            Node = _kit.CreateTestProbe();
            Machine = _kit.CreateTestProbe();
            Store = Node.ChildActorOf(SnapshotStore.Props(Cluster, Group, ThisNode, new SnapshotOptions
            {
                PluginId = SqliteDatabase.SnapshotPluginId,
                Location = _storage.SnapshotPath,
                RowBytes = 100,
                WriteRate = writeRate,
            }));
        }

        public TestProbe Node { get; }

        public TestProbe Machine { get; }

        public IActorRef Store { get; }

        public string Folder => _storage.Folder;

        public StoredSnapshot? Recovered() => Node.ExpectMsg<SnapshotsRecovered>(TimeSpan.FromSeconds(30)).Newest;

        public StoredSnapshot Take(SnapshotMeta at, byte[] content)
        {
            Store.Tell(new WriteSnapshot(at, Pieces(content)));
            return Node.ExpectWritten<SnapshotStored>().Snapshot;
        }

        public void Receive(TransferId transfer, StoredSnapshot snapshot, byte[] content)
        {
            Store.Tell((object)new BeginReceiving(transfer, snapshot));
            for (var from = 0; from < content.Length; from += 60)
                Store.Tell((object)new StoreSnapshotChunk(transfer, from,
                    content.AsMemory(from, Math.Min(60, content.Length - from))));
        }

        public byte[] ReadAll(StoredSnapshot snapshot)
        {
            Store.Tell(new BeginReading(snapshot, Machine));
            var all = ReadOn(snapshot.Last);
            Store.Tell(new EndReading(Machine, null));
            return all;
        }

        public byte[] ReadOn(EntryId last)
        {
            var all = new List<byte>();
            while (true)
            {
                Store.Tell(new ReadPiece(Machine, last, all.Count), Machine);
                var pieces = Machine.ExpectMsg<PiecesRead>().Pieces;
                if (pieces.Count == 0) return [.. all];
                foreach (var piece in pieces) all.AddRange(piece.Span);
            }
        }

        public void AwaitRows(int slot, long count) => _kit.AwaitAssert(() => RowsOf(slot).ShouldBe(count),
            TimeSpan.FromSeconds(20));

        long RowsOf(int slot)
        {
            using var connection = new SqliteConnection(
                $"Data Source={_storage.SnapshotPath};Pooling=False;Mode=ReadOnly");
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = $"select count(*) from snapshot where persistence_id like '%/snapshots/{slot}'";
            return (long)command.ExecuteScalar()!;
        }

        public void Dispose()
        {
            if (!_system.Terminate().Wait(TimeSpan.FromSeconds(20)))
                throw new TimeoutException("The actor system did not end within 20 s.");
            _kit.Dispose();
            _storage.Dispose();
        }
    }
}
