using Akka.Actor;
using Akka.Event;
using Akka.Remote;

namespace AkkaRaft.Transport;

/// <summary>
/// Tells actors when a remote process has probably ended: its connection has closed, and its port refuses a new one.
/// A closed connection alone is no such sign, since either side may close it at any time. One probe serves all groups.
/// It has no mailbox, so the probe starts as soon as Akka.Remote reports the connection.
/// </summary>
internal sealed class ProcessWatch(IActorRefProvider provider, Func<Address, Task<bool>> isRefused) : MinimalActorRef
{
    readonly Lock _changing = new();
    readonly Dictionary<IActorRef, string> _watches = [];
    readonly HashSet<string> _probed = new(StringComparer.OrdinalIgnoreCase);

    public override ActorPath Path { get; } = provider.TempContainer.Path / "akkaraft-process-watch";

    public override IActorRefProvider Provider => provider;

    public static ProcessWatch Start(ExtendedActorSystem system, Func<Address, Task<bool>> isRefused)
    {
        var watch = new ProcessWatch(system.Provider, isRefused);
        system.EventStream.Subscribe(watch, typeof(DisassociatedEvent));
        system.EventStream.Subscribe(watch, typeof(AssociationErrorEvent));
        return watch;
    }

    /// <summary>Sets the <c>host:port</c> for which an actor gets <see cref="ProcessGone"/>; null for none.</summary>
    public void Watch(IActorRef watcher, string? address)
    {
        lock (_changing)
        {
            if (address is null) _watches.Remove(watcher);
            else _watches[watcher] = address;
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not AssociationEvent { RemoteAddress: { } remote }) return;
        var address = $"{remote.Host}:{remote.Port}";
        lock (_changing)
        {
            // Only watched addresses are probed, so never a client's.
            if (!WatchesOf(address).Any() || !_probed.Add(address)) return;
        }

        _ = Probe(remote, address);
    }

    async Task Probe(Address remote, string address)
    {
        var isGone = await isRefused(remote).NoContext();
        lock (_changing)
        {
            _probed.Remove(address);
            if (!isGone) return;
            foreach (var (watcher, watched) in WatchesOf(address))
                watcher.Tell(new ProcessGone(watched), ActorRefs.NoSender);
        }
    }

    IEnumerable<KeyValuePair<IActorRef, string>> WatchesOf(string address) =>
        _watches.Where(watch => string.Equals(watch.Value, address, StringComparison.OrdinalIgnoreCase));
}

/// <summary>The process at this <c>host:port</c> has probably ended.</summary>
internal sealed record ProcessGone(string Address) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
