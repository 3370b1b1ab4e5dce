using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Journals;

/// <summary>The snapshot store on files, with small blocks: 4 bytes each, so that 4096 are a group.</summary>
public sealed class SnapshotFilesTests : IDisposable
{
    static readonly NodeId Peer = NodeId.Parse("1");
    static readonly TransferId First = new(new Term(3), 1);

    readonly TempFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void What_was_taken_is_there_after_a_restart_and_is_read_in_pieces_of_any_length()
    {
        var content = Bytes(10_001);
        using (var life = new Life(_data.Path))
        {
            life.Recovered().ShouldBeNull();
            life.Take(Mark(7), content).Length.ShouldBe(content.Length);
        }

        using var next = new Life(_data.Path);
        var newest = next.Recovered().ShouldNotBeNull();
        newest.Meta.ShouldBe(Mark(7));
        next.ReadAll(newest).ShouldBe(content);
        // From one group of blocks to the next.
        next.Store.Tell((object)new SendSnapshotChunk(Peer, Install(newest, offset: 4001), 210));
        next.Node.ExpectMsg<SnapshotChunkRead>().Message.Bytes.ToArray().ShouldBe(content[4001..4211]);
    }

    [Fact, Trait("RaftBug", "B60")]
    public void Half_a_snapshot_never_counts_and_goes_with_the_next_start()
    {
        using (var life = new Life(_data.Path))
        {
            life.Recovered();
            life.Take(Mark(3), Bytes(300));
            life.Store.Tell((object)new BeginReceiving(First, Stored(9, Bytes(500))));
            life.Store.Tell((object)new StoreSnapshotChunk(First, 0, Bytes(400)));
            life.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(400);
        }

        using var next = new Life(_data.Path);
        next.Recovered()!.Meta.ShouldBe(Mark(3));
        next.AwaitFiles("snapshot-1", "snapshots");
    }

    [Fact, Trait("RaftBug", "B59")]
    public void A_leaders_snapshot_counts_when_it_is_whole_and_has_its_checksum()
    {
        var content = Bytes(450);
        using var life = new Life(_data.Path);
        life.Recovered();

        life.Receive(First, Stored(20, content), [.. content.Reverse()]);
        life.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        life.AwaitFiles("snapshots");

        life.Receive(First with { Number = 2 }, Stored(20, content), content);
        life.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived);
        life.ReadAll(Stored(20, content)).ShouldBe(content);
    }

    [Fact]
    public void The_machine_gets_a_snapshot_while_it_comes_and_its_end_after_the_node_knows_it()
    {
        var content = Bytes(450);
        var snapshot = Stored(20, content);
        using var life = new Life(_data.Path);
        life.Recovered();
        life.Store.Tell((object)new BeginReceiving(First, snapshot));
        life.Store.Tell(new BeginReading(snapshot, life.Machine, First));

        life.Store.Tell(new ReadPiece(life.Machine, snapshot.Last, 0), life.Machine);
        life.Store.Tell((object)new StoreSnapshotChunk(First, 0, content.AsMemory(0, 60)));
        Whole(life.Machine.ExpectMsg<PiecesRead>()).ShouldBe(content[..60]);
        life.Store.Tell(new ReadPiece(life.Machine, snapshot.Last, 60), life.Machine);
        life.Store.Tell((object)new StoreSnapshotChunk(First, 60, content.AsMemory(60)));
        var next = Whole(life.Machine.ExpectMsg<PiecesRead>());
        var rest = life.ReadOn(snapshot.Last, 60 + next.Length);

        content[60..].ShouldBe([.. next, .. rest]);
        life.Node.HasMessages.ShouldBeTrue();
        life.Node.FishForMessage<Written>(written => written.Input is SnapshotReceived);
    }

    /// <summary>The node gives up a machine whose snapshot does not come, and the machine may still ask.</summary>
    [Fact]
    public void Who_reads_a_snapshot_that_is_given_up_gets_nothing_and_stops_nobody()
    {
        using var life = new Life(_data.Path);
        life.Recovered();
        var snapshot = Stored(20, Bytes(450));
        life.Store.Tell((object)new BeginReceiving(First, snapshot));
        life.Store.Tell(new BeginReading(snapshot, life.Machine, First));
        life.Store.Tell((object)new AbandonReceiving(First));

        life.Store.Tell(new ReadPiece(life.Machine, snapshot.Last, 0), life.Machine);
        life.Store.Tell(new EndReading(life.Machine, null));

        life.Take(Mark(5), Bytes(10));
        life.Machine.HasMessages.ShouldBeFalse();
        life.AwaitFiles("snapshot-2", "snapshots");
    }

    [Theory, InlineData("peer"), InlineData("machine"), InlineData("client")]
    public void Damage_is_found_by_whoever_reads_it_and_named_with_file_and_place(string reader)
    {
        StoredSnapshot snapshot;
        using (var life = new Life(_data.Path))
        {
            life.Recovered();
            snapshot = life.Take(Mark(3), Bytes(300));
        }

        using (var file = File.Open(Path.Combine(_data.Path, "snapshot-1"), FileMode.Open))
        {
            file.Position = 4096 + 201;
            file.WriteByte(0);
        }

        using var next = new Life(_data.Path);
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
                Whole(next.Machine.ExpectMsg<PiecesRead>()).Length.ShouldBe(100);
                next.Store.Tell(new ReadPiece(next.Machine, snapshot.Last, 200), next.Machine);
                break;
        }

        var what = next.Node.ExpectMsg<SnapshotUnreadable>().What;
        what.ShouldContain("the 4 bytes from 4296 on");
        what.ShouldContain(Path.Combine(_data.Path, "snapshot-1"));
    }

    [Theory, InlineData("snapshot-1"), InlineData("snapshots")]
    public void A_file_that_is_cut_or_gone_is_damage(string name)
    {
        StoredSnapshot snapshot;
        using (var life = new Life(_data.Path))
        {
            life.Recovered();
            snapshot = life.Take(Mark(3), Bytes(300));
        }

        using (var file = File.OpenWrite(Path.Combine(_data.Path, name))) file.SetLength(40);
        using (var cut = new Life(_data.Path))
        {
            if (name == "snapshot-1") cut.ReadFirst(snapshot);
            cut.Node.ExpectMsg<SnapshotUnreadable>().What.ShouldContain(name);
        }

        if (name == "snapshots") return;   // without it there is no snapshot, and the log says whether one is missing
        File.Delete(Path.Combine(_data.Path, name));
        using var gone = new Life(_data.Path);
        gone.ReadFirst(snapshot);
        gone.Node.ExpectMsg<SnapshotUnreadable>().What.ShouldContain(name);
    }

    [Fact]
    public void A_full_disk_costs_the_snapshot_and_gets_its_room_back()
    {
        var disk = new TestDisk(_data.Path);
        using var life = new Life(disk);
        life.Recovered();
        life.Take(Mark(3), Bytes(300));
        disk.Room = 8000;

        life.Store.Tell(new WriteSnapshot(Mark(9), Pieces(Bytes(9000))));
        life.Node.ExpectMsg<SnapshotTrouble>().Cause!.Message.ShouldBe("The disk is full.");
        life.Node.ExpectWritten<SnapshotNotStored>().At.ShouldBe(Mark(9));
        life.AwaitFiles("snapshot-1", "snapshots");

        life.Receive(First, Stored(20, Bytes(9000)), Bytes(9000));
        life.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        life.AwaitFiles("snapshot-1", "snapshots");
        disk.Room = long.MaxValue;
        life.Take(Mark(12), Bytes(9000));
    }

    /// <summary>Nobody knows then what the disk has.</summary>
    [Fact]
    public void After_a_failed_sync_the_snapshot_does_not_count()
    {
        var disk = new TestDisk(_data.Path);
        using var life = new Life(disk);
        life.Recovered();
        disk.FailingSyncs = 1;

        life.Receive(First, Stored(20, Bytes(450)), Bytes(450));

        life.Node.FishForMessage<Written>(written => written.Input is SnapshotNotReceived);
        life.AwaitFiles("snapshots");
    }

    [Fact, Trait("RaftBug", "B56")]
    public void A_snapshot_that_is_read_stays_until_its_reader_has_done()
    {
        using var life = new Life(_data.Path);
        life.Recovered();
        var first = life.Take(Mark(3), Bytes(300));
        life.Store.Tell(new BeginReading(first, life.Machine));
        life.Take(Mark(9), Bytes(300));
        life.Store.Tell((object)new RetainSnapshots([Id(9, 1)]));

        life.ReadOn(first.Last, 0).ShouldBe(Bytes(300));

        life.Store.Tell(new EndReading(life.Machine, null));
        life.Take(Mark(12), Bytes(10));   // the next directory does not name it any more
        life.AwaitFiles("snapshot-2", "snapshot-3", "snapshots");
    }

    /// <summary>It may read the disk for long, and the leader must not send more than the disk takes.</summary>
    [Fact]
    public void No_more_is_acknowledged_than_some_bytes_ahead_of_the_disk()
    {
        var disk = new TestDisk(_data.Path);
        using var life = new Life(disk);
        life.Recovered();
        var content = new byte[SnapshotStore.AheadOfDisk + 500];
        disk.HoldSyncs();

        life.Store.Tell((object)new BeginReceiving(First, Stored(20, content)));
        life.Store.Tell((object)new StoreSnapshotChunk(First, 0, content.AsMemory(0, SnapshotStore.AheadOfDisk)));
        life.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(SnapshotStore.AheadOfDisk);
        life.Store.Tell((object)new StoreSnapshotChunk(First, SnapshotStore.AheadOfDisk, content.AsMemory(0, 400)));
        life.Node.ExpectNoMsg(Quiet);

        disk.LetSyncs();
        life.Node.ExpectWritten<SnapshotChunkStored>().UpTo.ShouldBe(SnapshotStore.AheadOfDisk + 400);
    }

    static byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(i => (byte)((i * 7) + (i / 256)))];

    static byte[] Whole(PiecesRead read) => [.. read.Pieces.SelectMany(piece => piece.ToArray())];

    static SnapshotMeta Mark(long index) => new(Id(index, 1), Identity.FirstConfiguration);

    static StoredSnapshot Stored(long index, byte[] content) =>
        new(Mark(index), content.Length, System.IO.Hashing.XxHash64.HashToUInt64(content));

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

    sealed class Life : IDisposable
    {
        readonly IDiskFolder _folder;
        readonly ActorSystem _system;
        readonly Akka.TestKit.Xunit2.TestKit _kit;

        public Life(string path) : this(new DiskFolder(path))
        {
        }

        public Life(IDiskFolder folder)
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
                Place = folder.Path,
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
                var pieces = Whole(Machine.ExpectMsg<PiecesRead>());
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
