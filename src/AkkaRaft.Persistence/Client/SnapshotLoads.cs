using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Client;

/// <summary>What an actor's snapshot load saw, so that its replay can detect a change in between.</summary>
/// <param name="Newer">Lists the snapshots that it would have preferred.</param>
/// <param name="History">A number that changes when the group is restored; null without a snapshot.</param>
internal sealed record SnapshotLoad(PageQuery Newer, long? History);

/// <summary>Hands each actor's load to its replay, since Akka makes them two unrelated requests.</summary>
internal sealed class SnapshotLoads
{
    readonly ConditionalWeakTable<IActorRef, SnapshotLoad> _byActor = [];

    public void Put(IActorRef actor, SnapshotLoad load) => _byActor.AddOrUpdate(actor, load);

    public SnapshotLoad? Take(IActorRef actor, string id) =>
        _byActor.Remove(actor, out var load) && load.Newer.Name == id ? load : null;
}
