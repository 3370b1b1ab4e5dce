using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>An association without TLS. Its frames pass unchanged.</summary>
internal sealed class PlainHandle(AssociationHandle below, PlainConnections all, ILoggingAdapter log)
    : AssociationHandle(below.LocalAddress, below.RemoteAddress), IHandleEventListener
{
    IHandleEventListener? _listener;
    bool _hasReceived;

    /// <summary>
    /// For a connection that this system has opened: is told whether the peer demands TLS. Null for an inbound one.
    /// </summary>
    public Action<bool>? OnAnswer { get; init; }

    public bool IsDialed => OnAnswer is not null;

    /// <summary>Begins to read once Akka.Remote listens.</summary>
    /// <param name="readWith">Directs the connection's events to a listener.</param>
    public async Task Open(Action<IHandleEventListener> readWith)
    {
        _listener = await ReadHandlerSource.Task.ConfigureAwait(false);
        all.Add(this);
        readWith(this);
    }

    public override bool Write(ByteString payload) => below.Write(payload);

    public void Notify(IHandleEvent ev)
    {
        if (ev is Disassociated)
        {
            all.Remove(this);
        }
        else if (!_hasReceived && ev is InboundPayload first)
        {
            _hasReceived = true;
            OnAnswer?.Invoke(first.Payload == FirstFrame.Mismatch);
        }

        _listener!.Notify(ev);
    }

    [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
    public override void Disassociate() => Close("the association over it was ended");

    public void Close(string why) => below.Disassociate(why, log);
}
