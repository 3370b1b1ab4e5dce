using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Remote;
using AkkaRaft.Dispatch;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;

namespace AkkaRaft.Transport;

/// <summary>
/// Combines the messages from a busy process to another process into one, because Akka.Remote's overhead per message
/// exceeds the cost of a small append. While the dispatcher has little work, each message is sent at once.
/// </summary>
/// <remarks>Messages to one process keep their order, bundled or not.</remarks>
internal sealed class Bundler : IExtension, IRunnable
{
    /// <summary>
    /// A bundle's size limit. It is below Akka.Remote's smallest frame: the receiver's limit may be lower than ours.
    /// </summary>
    const int MaxBytes = 30_000;

    readonly IActorRefProvider _provider;
    readonly RemotingWatch _remoting;
    readonly Lock _gate = new();
    readonly List<Outgoing> _queued = [];
    readonly Dictionary<string, OpenBundle> _open = [];

    // Cached, because formatting a path costs more than all the rest of bundling a message.
    readonly ConditionalWeakTable<ActorPath, PathTexts> _texts = [];

    Bundler(ExtendedActorSystem system)
    {
        _provider = system.Provider;
        _remoting = RemotingWatch.Of(system);
        BundleReceiver.Register(_provider);
    }

    /// <summary>The system's bundler. From the first call on, the system also receives bundles.</summary>
    public static Bundler Of(ActorSystem system) => system.WithExtension<Bundler, Provider>();

    /// <summary>Sends a message, in a bundle if this process is busy, or if the message is one of many.</summary>
    public void Tell(ICanTell to, object message, IActorRef? sender, bool isOneOfMany = false)
    {
        if (to is not RemoteActorRef remote)
        {
            to.Tell(message, sender);
            return;
        }

        if (_remoting.HasEnded) return;
        lock (_gate)
        {
            if (_queued.Count == 0 && !WorkerPool.IsBusy && !isOneOfMany)
            {
                to.Tell(message, sender);
                return;
            }

            _queued.Add(new Outgoing(remote, message, sender));
            if (_queued.Count > 1) return;
        }

        WorkerPool.RunLast(this);
    }

    /// <summary>Sends a message at once, even before queued ones. Drops it if Akka.Remote has shut down.</summary>
    public void TellNow(ICanTell to, object message, IActorRef? sender)
    {
        if (!_remoting.HasEnded || to is not RemoteActorRef) to.Tell(message, sender);
    }

    /// <summary>Sends all that is queued.</summary>
    public void Run()
    {
        lock (_gate)
        {
            foreach (var next in _queued) Add(next);
            foreach (var bundle in _open.Values) Send(bundle);
            _queued.Clear();
            _open.Clear();
        }
    }

    void IThreadPoolWorkItem.Execute() => Run();

    void Add(Outgoing next)
    {
        var to = TextsOf(next.To.Path);
        if (!_open.TryGetValue(to.Process, out var bundle)) _open.Add(to.Process, bundle = new OpenBundle());
        // A message that cannot be bundled counts as a full bundle, so it is sent alone and in order.
        var from = next.Sender is null ? null : TextsOf(next.Sender.Path);
        var bytes = to.Local.Length + from?.Full.Length + BundleFormat.MostBytesOf(next.Message) ?? MaxBytes;
        if (bundle.Bytes + bytes > MaxBytes) Send(bundle);
        bundle.Messages.Add((next, to, from));
        bundle.Bytes += bytes;
    }

    void Send(OpenBundle bundle)
    {
        if (bundle.Messages is [var (only, _, _)]) TellNow(only.To, only.Message, only.Sender);
        else if (bundle.Messages is [var first, ..])
        {
            var messages = bundle.Messages.ConvertAll(one =>
                new BundledMessage(one.To.Local, one.From!.Full, (IRaftWireMessage)one.Outgoing.Message));
            TellNow(_provider.ResolveActorRef(first.To.Receiver), new MessageBundle(messages), ActorRefs.NoSender);
        }

        bundle.Messages.Clear();
        bundle.Bytes = 0;
    }

    PathTexts TextsOf(ActorPath path) => _texts.GetOrAdd(path, static (path, own) =>
    {
        var process = (path.Address.HasGlobalScope ? path.Address : own).ToString();
        var full = path.ToSerializationFormatWithAddress(own);
        return new PathTexts(process, full, full[process.Length..], process + BundleReceiver.LocalPath);
    }, _provider.DefaultAddress);

    readonly record struct Outgoing(IActorRef To, object Message, IActorRef? Sender);

    sealed record PathTexts(string Process, string Full, string Local, string Receiver);

    sealed class OpenBundle
    {
        public List<(Outgoing Outgoing, PathTexts To, PathTexts? From)> Messages { get; } = [];

        public int Bytes { get; set; }
    }

    sealed class Provider : ExtensionIdProvider<Bundler>
    {
        public override Bundler CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
