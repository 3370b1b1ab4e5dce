using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Contenders.Today;

/// <summary>
/// Uses PersistAsync, so commands do not wait for each other, and Akka.Persistence batches pending events. A value
/// changes when its event is confirmed, so that only journaled values are read.
/// </summary>
internal sealed class SingletonStore : UntypedPersistentActor
{
    // As our own nodes by default.
    const int EventsBetweenSnapshots = 100_000;

    static readonly StoredBytes s_done = new(default);

    readonly int _place;
    readonly KeptValues _values = new();

    public SingletonStore(int place) => _place = place;

    public override string PersistenceId => "values";

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case PutValue put:
                PersistAsync(put, stored =>
                {
                    Apply(stored);
                    Sender.Tell(s_done);
                    if (LastSequenceNr % EventsBetweenSnapshots == 0) SaveSnapshot(new AllValues(_values.ToBytes()));
                });
                break;
            case GetValue get:
                Sender.Tell(new StoredBytes(_values[get.Key]));
                break;
            case TodayClient.Where:
                Sender.Tell(_place);
                break;
        }
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case PutValue put:
                Apply(put);
                break;
            case SnapshotOffer { Snapshot: AllValues all }:
                _values.Restore(all.Values.Span);
                break;
        }
    }

    void Apply(PutValue put) => _values[put.Key] = put.Value.ToArray();
}
