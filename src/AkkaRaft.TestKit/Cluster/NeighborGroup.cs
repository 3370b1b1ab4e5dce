using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// The journal of another group in a node's process: it shares batches and segments with the node, and must replay
/// every acknowledged event, or get a report of the missing ones.
/// </summary>
internal sealed class NeighborGroup(SimulatedNode node, SimulationRandom random, Action<string> fail)
{
    /// <summary>Writes per process start. Limited, so that a run with hours of idle time stays cheap.</summary>
    const int WritesOfAStart = 40;

    static readonly GroupId Id = new("neighbor");

    long _stored;

    public void Forget() => _stored = 0;

    public void StartIn(ActorSystem system)
    {
        var files = node.Disk.Data.Group(Id);
        var owner = WalMarker.OwnerOf(new ClusterId("simulation"), Id, node.Id);
        WalStorage.Open(system, node.Disk.Data, WalMarker.Read(files) ?? WalMarker.Begin(files, owner, random.Bits),
            null);
        system.ActorOf(Props.Create(() => new Writer(this, PersistenceIds.PrefixOf(owner) + "log")), "neighbor");
    }

    /// <summary>The event for a sequence number: mostly zeros, which a torn write leaves too.</summary>
    static byte[] EventOf(long sequence)
    {
        var bytes = new byte[1 + (sequence * 677 % 3000)];
        (bytes[0], bytes[^1]) = (byte.MaxValue, (byte)(sequence | 3));
        return bytes;
    }

    void Require(bool holds, string what)
    {
        if (!holds) fail($"another group in the write-ahead log of node {node.Number} {what}");
    }

    TimeSpan Pause() => random.Between(5, 300).Milliseconds();

    bool MayMiss => node.Corruption.HasCorruptLog;

    sealed class Writer(NeighborGroup group, string id) : UntypedPersistentActor, IWithTimers
    {
        long _replayed;
        bool _hasMissed;
        int _left = WritesOfAStart;

        public override string PersistenceId => id;

        public ITimerScheduler Timers { get; set; } = null!;

        public override Akka.Persistence.Recovery Recovery => new(SnapshotSelectionCriteria.None);

        public override void AroundPreStart()
        {
            (JournalPluginId, SnapshotPluginId) = (SimulatedStorage.LogPluginId, "akka.persistence.no-snapshot-store");
            base.AroundPreStart();
        }

        protected override void OnRecover(object message)
        {
            switch (message)
            {
                case MissingEvents missing:
                    group.Require(group.MayMiss, $"misses events on an intact disk: {missing.What}");
                    _hasMissed = true;
                    break;
                case byte[] stored:
                    group.Require(stored.SequenceEqual(EventOf(LastSequenceNr))
                        && (_replayed == 0 || _replayed == LastSequenceNr - 1),
                        $"reads another event {LastSequenceNr}");
                    break;
                case RecoveryCompleted:
                    group.Require(_hasMissed || LastSequenceNr >= group._stored,
                        $"had stored event {group._stored}, and its journal ends with event {LastSequenceNr}");
                    Timers.StartSingleTimer(nameof(Tick), Tick.Instance, group.Pause());
                    break;
            }

            _replayed = LastSequenceNr;
        }

        protected override void OnCommand(object message)
        {
            if (message is not Tick) return;
            Persist(EventOf(LastSequenceNr + 1), _ =>
            {
                group._stored = LastSequenceNr;
                if (_hasMissed || _left % 8 == 0) DeleteMessages(LastSequenceNr - 1);
                _hasMissed = false;
                if (--_left > 0) Timers.StartSingleTimer(nameof(Tick), Tick.Instance, group.Pause());
            });
        }
    }
}
