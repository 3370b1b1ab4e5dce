using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using Akka.Persistence.Journal;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Persisting;

/// <summary>
/// A sharded persistent actor that makes its own load, so that no message between nodes is part of an event's cost.
/// It takes a <see cref="PersistOrder"/> as text, and answers with a number of events.
/// </summary>
internal sealed class WritingEntity : UntypedPersistentActor
{
    const int EventsPerFill = 100;

    readonly byte[] _event = new byte[LoadRequest.ValueBytes];
    readonly string[] _tags;
    long _recovered;

    public WritingEntity(string journal, string id)
    {
        (PersistenceId, JournalPluginId, SnapshotPluginId) = (id, journal, "akka.persistence.no-snapshot-store");
        _tags = [$"tag-{id[^1]}"];
        Random.Shared.NextBytes(_event);
    }

    public override string PersistenceId { get; }

    public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

    protected override void OnRecover(object message) => _recovered += message is byte[] ? 1 : 0;

    protected override void OnCommand(object message)
    {
        if (message is not string text) return;
        var (order, first) = (PersistOrder.Parse(text), LastSequenceNr);
        Continue(order, first, Sender);
    }

    void Continue(PersistOrder order, long first, IActorRef asker)
    {
        switch (order.Work)
        {
            case PersistWork.Write or PersistWork.WriteTagged when Environment.TickCount64 < order.Limit:
                Persist<object>(order.Work == PersistWork.Write ? _event : new Tagged(_event, _tags),
                    _ => Continue(order, first, asker));
                break;
            case PersistWork.Fill when LastSequenceNr - first < order.Limit:
                PersistAll(Enumerable.Repeat(_event, EventsPerFill), static _ => { });
                DeferAsync(order, _ => Continue(order, first, asker));
                break;
            case PersistWork.Stop:
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
                asker.Tell(0L);
                break;
            default:
                asker.Tell(order.Work == PersistWork.Recover ? _recovered : LastSequenceNr - first);
                break;
        }
    }
}
