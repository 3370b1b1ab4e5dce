using AkkaRaft.Tests.Journals;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Storage.Snapshots;

/// <summary>The snapshot store on files, with small blocks: 4 bytes each, so that 4096 are a group.</summary>
public sealed class SnapshotFilesTests : IDisposable
{
    static readonly NodeId Peer = NodeId.Parse("1");
    static readonly TransferId First = new(new Term(3), 1);

    readonly TempFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_snapshot_survives_a_restart_and_is_read_in_pieces_of_any_length()
    {
        var content = Bytes(10_001);
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered().ShouldBeNull();
            run.Take(Meta(7), content).Length.ShouldBe(content.Length);
        }

        using var next = new StoreRun(_data.Path);
        var newest = next.Recovered().ShouldNotBeNull();
        newest.Meta.ShouldBe(Meta(7));
        next.ReadAll(newest).ShouldBe(content);
        // From one group of blocks to the next.
        next.Store.Tell((object)new SendSnapshotChunk(Peer, Install(newest, offset: 4001), 210));
        next.Node.ExpectMsg<SnapshotChunkRead>().Message.Bytes.ToArray().ShouldBe(content[4001..4211]);
    }

    [Fact, Trait("RaftBug", "B60")]
    public void A_partial_snapshot_is_never_visible_and_the_next_start_deletes_it()
    {
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            run.Take(Meta(3), Bytes(300));
            run.Store.Tell((object)new BeginReceiving(First, Stored(9, Bytes(500))));
            run.Store.Tell((object)new StoreSnapshotChunk(First, 0, Bytes(400)));
            run.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(400);
        }

        using var next = new StoreRun(_data.Path);
        next.Recovered()!.Meta.ShouldBe(Meta(3));
        next.AwaitFiles("snapshot-1", "snapshots");
    }

    [Fact, Trait("RaftBug", "B59")]
    public void A_leaders_snapshot_is_committed_when_it_is_complete_and_its_checksum_matches()
    {
        var content = Bytes(450);
        using var run = new StoreRun(_data.Path);
        run.Recovered();

        run.Receive(First, Stored(20, content), [.. content.Reverse()]);
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        run.AwaitFiles("snapshots");

        run.Receive(First with { Number = 2 }, Stored(20, content), content);
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived);
        run.ReadAll(Stored(20, content)).ShouldBe(content);
    }

    [Fact]
    public void The_machine_reads_a_snapshot_as_it_arrives_and_its_end_after_the_node_is_notified()
    {
        var content = Bytes(450);
        var snapshot = Stored(20, content);
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        run.Store.Tell((object)new BeginReceiving(First, snapshot));
        run.Store.Tell(new BeginReading(snapshot, run.Machine, First));

        run.Store.Tell(new ReadPiece(run.Machine, snapshot.Last, 0), run.Machine);
        run.Store.Tell((object)new StoreSnapshotChunk(First, 0, content.AsMemory(0, 60)));
        Joined(run.Machine.ExpectMsg<PiecesRead>()).ShouldBe(content[..60]);
        run.Store.Tell(new ReadPiece(run.Machine, snapshot.Last, 60), run.Machine);
        run.Store.Tell((object)new StoreSnapshotChunk(First, 60, content.AsMemory(60)));
        var next = Joined(run.Machine.ExpectMsg<PiecesRead>());
        var rest = run.ReadOn(snapshot.Last, 60 + next.Length);

        content[60..].ShouldBe([.. next, .. rest]);
        run.Node.HasMessages.ShouldBeTrue();
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived);
    }

    /// <summary>The node replaces a machine whose transfer fails, and that machine may still send reads.</summary>
    [Fact]
    public void A_read_of_an_abandoned_snapshot_is_ignored()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        var snapshot = Stored(20, Bytes(450));
        run.Store.Tell((object)new BeginReceiving(First, snapshot));
        run.Store.Tell(new BeginReading(snapshot, run.Machine, First));
        run.Store.Tell((object)new AbandonReceiving(First));

        run.Store.Tell(new ReadPiece(run.Machine, snapshot.Last, 0), run.Machine);
        run.Store.Tell(new EndReading(run.Machine, null));

        run.Take(Meta(5), Bytes(10));
        run.Machine.HasMessages.ShouldBeFalse();
        run.AwaitFiles("snapshot-2", "snapshots");
    }

    [Theory, InlineData("peer"), InlineData("machine"), InlineData("client")]
    public void Every_reader_detects_corruption_and_reports_its_file_and_offset(string reader)
    {
        StoredSnapshot snapshot;
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            snapshot = run.Take(Meta(3), Bytes(300));
        }

        using (var file = File.Open(Path.Combine(_data.Path, "snapshot-1"), FileMode.Open))
        {
            file.Position = 4096 + 201;
            file.WriteByte(0);
        }

        using var next = new StoreRun(_data.Path);
        next.Recovered().ShouldBe(snapshot);
        switch (reader)
        {
            case "peer":
                next.Store.Tell((object)new SendSnapshotChunk(Peer, Install(snapshot, offset: 0), 100));
                next.Node.ExpectMsg<SnapshotChunkRead>();
                next.Store.Tell((object)new SendSnapshotChunk(Peer, Install(snapshot, offset: 150), 100));
                break;
            case "client":
                next.Store.Tell(new ReadBackupChunk(next.Machine, new BackupChunkRequest(Cluster, Group, 1,
                    SnapshotName.Of(snapshot), 150, 100), 100));
                break;
            default:
                next.Store.Tell(new BeginReading(snapshot, next.Machine));
                next.Store.Tell(new ReadPiece(next.Machine, snapshot.Last, 0), next.Machine);
                Joined(next.Machine.ExpectMsg<PiecesRead>()).Length.ShouldBe(100);
                next.Store.Tell(new ReadPiece(next.Machine, snapshot.Last, 200), next.Machine);
                break;
        }

        var what = next.Node.ExpectMsg<SnapshotUnreadable>().What;
        what.ShouldContain("the 4 bytes from 4296 on");
        what.ShouldContain(Path.Combine(_data.Path, "snapshot-1"));
    }

    [Theory, InlineData("snapshot-1"), InlineData("snapshots")]
    public void A_truncated_or_missing_file_is_corruption(string name)
    {
        StoredSnapshot snapshot;
        using (var run = new StoreRun(_data.Path))
        {
            run.Recovered();
            snapshot = run.Take(Meta(3), Bytes(300));
        }

        using (var file = File.OpenWrite(Path.Combine(_data.Path, name))) file.SetLength(40);
        using (var truncated = new StoreRun(_data.Path))
        {
            if (name == "snapshot-1") truncated.ReadFirst(snapshot);
            truncated.Node.ExpectMsg<SnapshotUnreadable>().What.ShouldContain(name);
        }

        if (name == "snapshots") return;   // without it there is no snapshot, and the log says whether one is missing
        File.Delete(Path.Combine(_data.Path, name));
        using var gone = new StoreRun(_data.Path);
        gone.ReadFirst(snapshot);
        gone.Node.ExpectMsg<SnapshotUnreadable>().What.ShouldContain(name);
    }

    [Fact]
    public void A_full_disk_fails_the_snapshot_and_its_space_is_freed()
    {
        var disk = new TestDisk(_data.Path);
        using var run = new StoreRun(disk);
        run.Recovered();
        run.Take(Meta(3), Bytes(300));
        disk.FreeBytes = 8000;

        run.Store.Tell(new WriteSnapshot(Meta(9), Pieces(Bytes(9000))));
        run.Node.ExpectMsg<SnapshotWarning>().Cause!.Message.ShouldBe("The disk is full.");
        run.Node.ExpectWritten<SnapshotNotStored>().At.ShouldBe(Meta(9));
        run.AwaitFiles("snapshot-1", "snapshots");

        run.Receive(First, Stored(20, Bytes(9000)), Bytes(9000));
        run.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        run.AwaitFiles("snapshot-1", "snapshots");
        disk.FreeBytes = long.MaxValue;
        run.Take(Meta(12), Bytes(9000));
    }

    /// <summary>The disk's contents are then unknown.</summary>
    [Fact]
    public void After_a_failed_sync_the_snapshot_is_not_committed()
    {
        var disk = new TestDisk(_data.Path);
        using var run = new StoreRun(disk);
        run.Recovered();
        disk.FailingSyncs = 1;

        run.Receive(First, Stored(20, Bytes(450)), Bytes(450));

        run.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        run.AwaitFiles("snapshots");
    }

    [Fact, Trait("RaftBug", "B56")]
    public void A_snapshot_is_kept_until_its_reader_has_finished()
    {
        using var run = new StoreRun(_data.Path);
        run.Recovered();
        var first = run.Take(Meta(3), Bytes(300));
        run.Store.Tell(new BeginReading(first, run.Machine));
        run.Take(Meta(9), Bytes(300));
        run.Store.Tell((object)new RetainSnapshots([Id(9, 1)]));

        run.ReadOn(first.Last, 0).ShouldBe(Bytes(300));

        run.Store.Tell(new EndReading(run.Machine, null));
        run.Take(Meta(12), Bytes(10));   // the next directory does not list it any more
        run.AwaitFiles("snapshot-2", "snapshot-3", "snapshots");
    }

    /// <summary>The leader must not send faster than the disk writes.</summary>
    [Fact]
    public void Acknowledgements_run_only_a_bounded_amount_ahead_of_the_disk()
    {
        var disk = new TestDisk(_data.Path);
        using var run = new StoreRun(disk);
        run.Recovered();
        var content = new byte[SnapshotReceiver.MaxUnsynced + 500];
        disk.HoldSyncs();

        run.Store.Tell((object)new BeginReceiving(First, Stored(20, content)));
        run.Store.Tell((object)new StoreSnapshotChunk(First, 0, content.AsMemory(0, SnapshotReceiver.MaxUnsynced)));
        run.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(SnapshotReceiver.MaxUnsynced);
        run.Store.Tell((object)new StoreSnapshotChunk(First, SnapshotReceiver.MaxUnsynced, content.AsMemory(0, 400)));
        run.Node.ExpectNoMsg(Quiet);

        disk.LetSyncs();
        run.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(SnapshotReceiver.MaxUnsynced + 400);
    }

    static byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(i => (byte)((i * 7) + (i / 256)))];

    static byte[] Joined(PiecesRead read) => [.. read.Pieces.SelectMany(piece => piece.ToArray())];

    static SnapshotMeta Meta(long index) => new(Id(index, 1), Identity.FirstConfiguration);

    static StoredSnapshot Stored(long index, byte[] content) =>
        new(Meta(index), content.Length, System.IO.Hashing.XxHash64.HashToUInt64(content));

    static InstallSnapshot Install(StoredSnapshot snapshot, long offset) =>
        new(ThisNode, new Term(3), First, snapshot, offset, default);

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Pieces(byte[] bytes)
    {
        for (var from = 0; from < bytes.Length; from += 30)
        {
            await Task.Yield();
            yield return bytes.AsMemory(from, Math.Min(30, bytes.Length - from));
        }
    }

    sealed class StoreRun : IDisposable
    {
        readonly IDiskFolder _folder;
        readonly ActorSystem _system;
        readonly Akka.TestKit.Xunit2.TestKit _kit;

        public StoreRun(string path) : this(new DiskFolder(path))
        {
        }

        public StoreRun(IDiskFolder folder)
        {
            _folder = folder;
            _system = ActorSystem.Create("snapshots",
                "akka.loglevel = WARNING\nakka.log-dead-letters = off\nakka.test.single-expect-default = 20s");
            _kit = new Akka.TestKit.Xunit2.TestKit(_system);
            Node = _kit.CreateTestProbe();
            Machine = _kit.CreateTestProbe();
            Store = Node.ChildActorOf(SnapshotStore.Props(Cluster, Group, ThisNode, new SnapshotOptions
            {
                PluginId = "none",
                Location = folder.Path,
                Folder = folder,
                RowBytes = 100,
                BlockBytes = 4,
                WriteRate = 1_000_000_000,
            }));
        }

        public TestProbe Node { get; }

        public TestProbe Machine { get; }

        public IActorRef Store { get; }

        public StoredSnapshot? Recovered() => Node.ExpectMsg<SnapshotsRecovered>().Newest;

        public StoredSnapshot Take(SnapshotMeta at, byte[] content)
        {
            Store.Tell(new WriteSnapshot(at, Pieces(content)));
            return Node.ExpectWritten<SnapshotStored>().Snapshot;
        }

        public void Receive(TransferId transfer, StoredSnapshot snapshot, byte[] content)
        {
            Store.Tell((object)new BeginReceiving(transfer, snapshot) { ReportEvery = 100 });
            for (var from = 0; from < content.Length; from += 60)
            {
                var length = Math.Min(60, content.Length - from);
                Store.Tell((object)new StoreSnapshotChunk(transfer, from, content.AsMemory(from, length)));
            }
        }

        public byte[] ReadAll(StoredSnapshot snapshot)
        {
            Store.Tell(new BeginReading(snapshot, Machine));
            var all = ReadOn(snapshot.Last, 0);
            Store.Tell(new EndReading(Machine, null));
            return all;
        }

        public byte[] ReadOn(EntryId last, int offset)
        {
            var all = new List<byte>();
            while (true)
            {
                Store.Tell(new ReadPiece(Machine, last, offset + all.Count), Machine);
                var pieces = Joined(Machine.ExpectMsg<PiecesRead>());
                if (pieces.Length == 0) return [.. all];
                all.AddRange(pieces);
            }
        }

        public void ReadFirst(StoredSnapshot snapshot)
        {
            Recovered().ShouldBe(snapshot);
            Store.Tell(new BeginReading(snapshot, Machine));
            Store.Tell(new ReadPiece(Machine, snapshot.Last, 0), Machine);
        }

        public void AwaitFiles(params string[] names) => _kit.AwaitAssert(
            () => _folder.List().Order(StringComparer.Ordinal).ShouldBe(names), TimeSpan.FromSeconds(20));

        public void Dispose()
        {
            if (!_system.Terminate().Wait(TimeSpan.FromSeconds(20)))
                throw new TimeoutException("The actor system did not end within 20 s.");
            _kit.Dispose();
        }
    }
}
