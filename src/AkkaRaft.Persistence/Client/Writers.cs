using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Akka.Actor;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Client;

/// <summary>The events that one incarnation of a persistent actor has seen. Its writes carry the last one as a
/// precondition (a fence), so that they are refused once another incarnation has written.</summary>
internal sealed class Writer(string id)
{
    LastEvent? _recovered;
    long _confirmed;

    public string Id => id;

    /// <summary>
    /// A random fencing token. Akka's writer id is known only from the first write, which a snapshot may precede.
    /// </summary>
    public ulong Token { get; } = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>
    /// The last event that it has recovered or sent. If that was not stored, its next write is refused too. Null for
    /// code that writes without a recovery.
    /// </summary>
    public LastEvent? Seen { get; set; }

    /// <summary>The fence for snapshots and deletions. Omits events in flight, which they may overtake.</summary>
    public Fence Confirmed =>
        new(Volatile.Read(ref _confirmed) is var number and > 0 ? new LastEvent(number, Token) : _recovered, Token);

    public void Recover(LastEvent last) => Seen = _recovered = last;

    public void Confirm(long number) => Volatile.Write(ref _confirmed, number);
}

/// <summary>The writers of one ActorSystem. An entry is collected together with its actor.</summary>
internal sealed class Writers
{
    readonly ConditionalWeakTable<IActorRef, Writer> _byActor = [];

    /// <summary>Starts a new writer at a recovery, since an actor keeps its reference when it restarts.</summary>
    public Writer Begin(IActorRef actor, string id)
    {
        var writer = new Writer(id);
        _byActor.AddOrUpdate(actor, writer);
        return writer;
    }

    public Writer? Find(IActorRef actor, string id) =>
        _byActor.TryGetValue(actor, out var writer) && writer.Id == id ? writer : null;

    /// <summary>The actor's fence. It admits anything if the actor is not persistent or has another journal.</summary>
    public Fence FenceOf(IActorRef actor, string id) => Find(actor, id)?.Confirmed ?? default;
}
