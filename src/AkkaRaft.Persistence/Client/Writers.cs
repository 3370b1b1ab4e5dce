using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Client;

/// <summary>One incarnation of a persistent actor.</summary>
internal sealed class Writer(string id)
{
    public string Id => id;

    /// <summary>
    /// The last event that it has recovered or sent. If that was not stored, its next write is refused too. Null for
    /// code that writes without a recovery.
    /// </summary>
    public LastEvent? Seen { get; set; }
}

/// <summary>The writers of one ActorSystem. An entry is collected together with its actor.</summary>
internal sealed class Writers
{
    readonly ConditionalWeakTable<IActorRef, Writer> _byActor = [];

    /// <summary>At a recovery. An actor keeps its reference when it restarts.</summary>
    public Writer Begin(IActorRef actor, string id)
    {
        var writer = new Writer(id);
        _byActor.AddOrUpdate(actor, writer);
        return writer;
    }

    public Writer? Find(IActorRef actor, string id) =>
        _byActor.TryGetValue(actor, out var writer) && writer.Id == id ? writer : null;
}
