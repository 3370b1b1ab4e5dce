using System.IO.Hashing;
using AkkaRaft.TestKit.Storage;
using StoredSnapshot = AkkaRaft.Consensus.StoredSnapshot;

namespace AkkaRaft.Simulation.Tests.Storage;

/// <summary>
/// The snapshot store on a disk that keeps, after a power cut at any moment, any part of what was not synced.
/// </summary>
public sealed class SnapshotPowerCutTests : IDisposable
{
    const int Lives = 12;

    readonly PumpedSystem _system = new(null, RaftSettings.ReferenceConfig);

    public void Dispose() => _system.Dispose();

    /// <summary>AKKARAFT_POWER_CUTS names more seeds.</summary>
    [Fact, Trait("RaftBug", "B60"), Slow]
    public void An_acknowledged_snapshot_is_there_and_intact_after_any_power_cut()
    {
        var seeds = int.Parse(Environment.GetEnvironmentVariable("AKKARAFT_POWER_CUTS") ?? "60",
            CultureInfo.InvariantCulture);
        var (found, cuts) = (0, 0);
        for (var seed = 1; seed <= seeds; seed++)
        {
            var run = new Run(_system, (ulong)seed);
            for (var life = 0; life < Lives; life++) run.Live();
            (found, cuts) = (found + run.Found, cuts + run.Cuts);
        }

        found.ShouldBeGreaterThan(seeds, "most lives begin with a snapshot");
        cuts.ShouldBeGreaterThan(seeds);
    }

    /// <summary>One disk, and a node's incarnations on it.</summary>
    sealed class Run
    {
        readonly PumpedSystem _system;
        readonly ulong _seed;
        readonly SimulationRandom _random;
        readonly SimulatedFolder _folder;
        readonly List<Action> _disk = [];
        readonly Dictionary<long, byte[]> _contents = [];

        // The newest snapshot that was acknowledged to the node, and the newest that a store was given.
        long _known;
        long _given;

        public Run(PumpedSystem system, ulong seed)
        {
            (_system, _seed) = (system, seed);
            _random = new SimulationRandom(seed, "power cuts");
            _folder = new SimulatedFolder(new SimulationRandom(seed, "disk"), _disk.Add);
        }

        public int Found { get; private set; }

        public int Cuts { get; private set; }

        public void Live()
        {
            var heard = new List<object>();
            var node = new Recorded(_system.System.ActorOf(Props.Create(typeof(Recorder),
                SnapshotStore.Props(SimulatedNode.Cluster, SimulatedNode.Group, SimulatedNode.Id, new SnapshotOptions
                {
                    PluginId = "none", Location = "simulated", Folder = _folder, RowBytes = 300, BlockBytes = 3,
                    WriteRate = 1_000_000_000,
                }), heard)), heard);
            while (!heard.Exists(told => told is SnapshotsRecovered)) Step(int.MaxValue);
            Judge(node, heard.OfType<SnapshotsRecovered>().Single().Newest);
            var snapshots = _random.Between(1, 3);
            while (snapshots-- > 0 && Store(node))
            {
            }

            _system.System.Stop(node.Parent);
            if (_random.Chance(0.7)) _folder.CutPower();
            else _folder.Crash();
            Cuts++;
            _disk.Clear();
            _system.Run();
        }

        void Judge(Recorded node, StoredSnapshot? newest)
        {
            var last = newest?.Last.Index.Value ?? 0;
            last.ShouldBeInRange(_known, _given, $"seed {_seed}");
            _known = last;
            if (newest is null) return;
            Found++;
            node.Tell((object)new ReadBackupChunk(ActorRefs.Nobody, new Model.BackupChunkRequest(
                SimulatedNode.Cluster, SimulatedNode.Group, 1, Model.SnapshotName.Of(newest), 0,
                (int)newest.Length), (int)newest.Length));
            while (!node.Heard.Exists(told => told is BackupChunkRead or SnapshotUnreadable)) Step(int.MaxValue);
            node.Heard.OfType<BackupChunkRead>().ShouldHaveSingleItem($"seed {_seed}").Bytes!.Value.ToArray()
                .ShouldBe(_contents[last]);
            node.Tell(ReleaseOldData.Instance);
            while (Step(int.MaxValue))
            {
            }

            _folder.List().Count.ShouldBe(2, $"seed {_seed}: what is unfinished goes with the start");
        }

        // The node's own, or a leader's. It may be cut off in the middle.
        bool Store(Recorded node)
        {
            var bytes = new byte[_random.Between(1, 7000)];
            for (var at = 0; at < bytes.Length; at += 97) bytes[at] = (byte)_random.Between(1, 255);
            _contents[++_given] = bytes;
            var mark = new SnapshotMeta(new EntryId(new LogIndex(_given), new Term(1)),
                SimulatedNode.Identity.FirstConfiguration);
            if (_random.Chance(0.5)) node.Tell((object)new WriteSnapshot(mark, Pieces(bytes)));
            else Receive(node, new StoredSnapshot(mark, bytes.Length, XxHash64.HashToUInt64(bytes)), bytes);

            var steps = _random.Chance(0.4) ? _random.Between(1, 60) : int.MaxValue;
            while (steps-- > 0 && !IsStored(node, mark) && Step(1))
            {
            }

            if (!IsStored(node, mark)) return false;
            _known = _given;
            node.Tell((object)new RetainSnapshots([mark.Last]));
            return true;
        }

        static void Receive(Recorded node, StoredSnapshot snapshot, byte[] bytes)
        {
            var transfer = new TransferId(new Term(1), snapshot.Last.Index.Value);
            node.Tell((object)new BeginReceiving(transfer, snapshot));
            for (var from = 0; from < bytes.Length; from += 500)
            {
                var length = Math.Min(500, bytes.Length - from);
                node.Tell((object)new StoreSnapshotChunk(transfer, from, bytes.AsMemory(from, length)));
            }
        }

        static bool IsStored(Recorded node, SnapshotMeta mark) => node.Heard.Exists(told =>
            told is Written { Input: SnapshotStored { Snapshot: var taken } } && taken.Meta == mark
            || told is Written { Input: SnapshotReceived { Snapshot: var received } } && received.Meta == mark);

        // What the actors do, then something that the disk does.
        bool Step(int disk)
        {
            var any = _system.Run();
            for (; disk > 0 && _disk.Count > 0; disk--)
            {
                var next = _disk[0];
                _disk.RemoveAt(0);
                next();
                any = true;
            }

            return any;
        }

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Pieces(byte[] bytes)
        {
            await Task.CompletedTask;
            for (var from = 0; from < bytes.Length; from += 700)
                yield return bytes.AsMemory(from, Math.Min(700, bytes.Length - from));
        }
    }
}
