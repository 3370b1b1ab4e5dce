using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using AkkaSettings = Akka.Actor.Settings;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>The mailbox type of all simulated actors.</summary>
internal sealed class SimulationMailbox(AkkaSettings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<SimulationQueue>
{
    readonly SimulatedHost _host = SimulationSetup.HostOf(settings);

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
        new SimulationQueue(_host, ActorNames.Stable(owner));
}

/// <summary>A mailbox queue that yields one message per run, after which the kernel picks the next actor.</summary>
internal sealed class SimulationQueue(SimulatedHost host, string actor)
    : IMessageQueue, IUnboundedDequeBasedMessageQueueSemantics
{
    readonly LinkedList<Envelope> _waiting = [];

    /// <summary>The key by which the kernel picks among ready actors. The same in every process.</summary>
    public ulong Key { get; } = StableHash.Of(host.Key, actor);

    public string Actor => actor;

    public bool HasMessages => _waiting.Count > 0;

    public int Count => _waiting.Count;

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        if (!host.Kernel.RequireDriver($"a message for {host.Name}{actor}")) return;
        if (host.Kernel.Running is { } running && running != host)
            host.Kernel.ReportLeak($"{running.Name} told {host.Name}{actor} {envelope.Message.GetType()} without "
                + "the network between them");
        if (host.HandlerTime.Ahead > TimeSpan.Zero) Defer(receiver, envelope);
        else _waiting.AddLast(envelope);
    }

    void Defer(IActorRef receiver, Envelope envelope) =>
        host.HandlerTime.Defer(() => receiver.Tell(envelope.Message, envelope.Sender));

    public void EnqueueFirst(Envelope envelope) => _waiting.AddFirst(envelope);

    public bool TryDequeue([MaybeNullWhen(false)] out Envelope envelope)
    {
        var kernel = host.Kernel;
        if (kernel.Budget == 0 || _waiting.First is not { } first)
        {
            envelope = default;
            return false;
        }

        kernel.Budget--;
        _waiting.RemoveFirst();
        envelope = first.Value;
        var line = new TraceLine(kernel.Now, host.Name, actor, envelope.Message, envelope.Sender);
        kernel.OnDelivered(line);
        kernel.Mix((ulong)kernel.Now.Ticks ^ Key);
        kernel.Mix(TypeHash.Of(envelope.Message.GetType()));
        host.Trace?.Invoke(line);
        return true;
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        foreach (var envelope in _waiting) deadletters.Enqueue(owner, envelope);
        _waiting.Clear();
    }
}

/// <summary>Actor names that are the same in every process, so that a seed repeats its run.</summary>
internal static class ActorNames
{
    /// <summary>
    /// The path without address, uid and the numbers of system actors, which count in the whole process.
    /// </summary>
    public static string Stable(IActorRef actor)
    {
        var path = "/" + string.Join('/', actor.Path.Elements);
        return path.StartsWith("/system/", StringComparison.Ordinal)
            && !path.StartsWith("/system/raft-", StringComparison.Ordinal)
            ? path.TrimEnd('0', '1', '2', '3', '4', '5', '6', '7', '8', '9')
            : path;
    }
}

internal static class TypeHash
{
    [ThreadStatic]
    static Dictionary<Type, ulong>? _known;

    public static ulong Of(Type type)
    {
        _known ??= [];
        if (!_known.TryGetValue(type, out var hash)) _known[type] = hash = StableHash.Of(type.ToString());
        return hash;
    }
}

/// <summary>A message that an actor is about to handle.</summary>
internal readonly record struct TraceLine(TimeSpan At, string Host, string Actor, object Message, IActorRef? Sender);
