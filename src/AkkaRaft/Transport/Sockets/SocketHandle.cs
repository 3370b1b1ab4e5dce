using System.Net.Sockets;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaRaft.Dispatch;
using AkkaRaft.Settings;
using AkkaRaft.Sockets;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>
/// A connection. Who writes sends at once, on his own thread, unless that has much other work: then small frames are
/// sent together. What the socket does not take waits; a full buffer applies backpressure to the writer.
/// </summary>
internal sealed class SocketHandle : AssociationHandle
{
    /// <summary>Then other connections have their turn.</summary>
    const int MaxReads = 4;

    /// <summary>With so much work behind the writer, more frames are likely to follow.</summary>
    const int MuchWork = 8;

    readonly SocketTransport _transport;
    readonly FrameReader _frames;
    readonly Lock _gate = new();
    readonly WaitingBytes _waiting = new();
    readonly FrameWriter _gathered;
    readonly Goodbye _goodbye;
    long _tookAt;
    bool _isWatched;
    volatile bool _hasReceived;

    // Closing: nothing is taken any more, and what waits still goes. Closed: the socket is gone.
    volatile bool _closing;
    bool _closed;
    volatile IHandleEventListener? _listener;
    int _reads;

    public SocketHandle(SocketTransport transport, Socket socket, Address local, Address remote)
        : base(local, remote)
    {
        _transport = transport;
        _frames = new FrameReader(transport.Settings.MaxFrame, transport.Settings.IsBigEndian);
        _gathered = new FrameWriter(transport.Settings.IsBigEndian);
        _goodbye = new Goodbye(transport.System);
        Socket = socket;
        ReadHandlerSource.Task.ContinueWith(Begin, CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    public Socket Socket { get; }

    /// <summary>What <see cref="ISocketIo"/> calls it.</summary>
    public long IoId { get; set; }

    /// <summary>Whether <see cref="Receive"/> may be called.</summary>
    public bool Reads => Volatile.Read(ref _reads) != 0;

    /// <summary>Whether the peer has opened the connection.</summary>
    public bool IsInbound { get; init; }

    /// <summary>Whether the peer has connected and sent nothing. An ActorSystem sends its handshake at once.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_gate) return IsInbound && !_closed && Socket.Available == 0 && !_hasReceived;
        }
    }

    /// <summary>Whether writes are refused until the peer has read some.</summary>
    public bool IsFull
    {
        get
        {
            lock (_gate) return _waiting.Length >= Settings.MaxWaiting;
        }
    }

    /// <summary>Completes when the socket is closed.</summary>
    public TaskCompletionSource Gone { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    SocketSettings Settings => _transport.Settings;

    string Stalled => $"it has taken nothing for {SocketSettings.Section}.{SocketSettings.StalledKey} = "
        + $"{SettingText.Of(Settings.StalledAfter)}.";

    /// <summary>False if the connection is closed or its buffer is full: Akka.Remote then keeps the message and
    /// retries.</summary>
    public override bool Write(ByteString payload)
    {
        _goodbye.Note(payload);
        return Write(payload.Span, evenIfFull: false);
    }

    /// <param name="payload">Becomes one frame.</param>
    /// <param name="evenIfFull">For part of a message that cannot be retried, such as a TLS record.</param>
    public bool Write(ReadOnlySpan<byte> payload, bool evenIfFull)
    {
        lock (_gate)
        {
            if (_closing || (_waiting.Length >= Settings.MaxWaiting && !evenIfFull)) return false;
            if (!_gathered.HasRoomFor(payload.Length)) SendGathered();
            var isFirst = _gathered.Frames.IsEmpty;
            _gathered.Add(payload);
            if (WorkerPool.Backlog < MuchWork) SendGathered();
            else if (isFirst) WorkerPool.RunLast(new ActionRunnable(SendGathered));
        }

        return !_closing;
    }

    /// <inheritdoc />
    [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
    public override void Disassociate()
    {
        // TLS listens otherwise, and says its own goodbye.
        if (_listener is ActorHandleEventListener or MisnamedSystems.Listener) _goodbye.SayIfDue(this);
        Close();
    }

    /// <summary>What waits still goes, for so long as the transport allows.</summary>
    public void Close()
    {
        lock (_gate)
        {
            SendGathered();
            if (_closing) return;
            _closing = true;
            if (_waiting.Length == 0) SayEnd();
        }

        // The other side ends it when it has read all. If this one did, it could lose the rest.
        BeginReading();
        if (!_transport.After(_transport.FlushWait, () => End(DisassociateInfo.Unknown))) End(DisassociateInfo.Unknown);
    }

    /// <summary>Closes the socket at once.</summary>
    public void End(DisassociateInfo info)
    {
        IHandleEventListener? listener;
        lock (_gate)
        {
            if (_closed) return;
            _closed = _closing = true;
            listener = _listener;
            _waiting.Clear();
            _transport.Io.Close(this);
            Socket.Dispose();
        }

        _transport.Forget(this);
        listener?.Notify(new Disassociated(info));
        Gone.TrySetResult();
    }

    /// <summary>Hands on what has come. One thread at a time calls it.</summary>
    /// <param name="buffer">For the time of this call.</param>
    /// <param name="untilEmpty">Reads until nothing is left, instead of until less comes than would fit.</param>
    /// <returns>Whether more may be there, though nobody will say so again.</returns>
    public bool Receive(byte[] buffer, bool untilEmpty)
    {
        for (var read = 0; read < MaxReads; read++)
        {
            int count;
            SocketError error;
            try
            {
                count = Socket.Receive(buffer.AsSpan(), SocketFlags.None, out error);
            }
            catch (ObjectDisposedException)
            {
                return false;
            }

            if (error == SocketError.WouldBlock) return false;
            if (error == SocketError.TimedOut)
            {
                Break(Stalled);
                return false;
            }

            if (error != SocketError.Success || count == 0)
            {
                End(error == SocketError.Success ? DisassociateInfo.Unknown : DisassociateInfo.Shutdown);
                return false;
            }

            _hasReceived = true;
            if (!Take(buffer.AsSpan(0, count))) return false;
            if (!untilEmpty && count < buffer.Length) return false;
        }

        return true;
    }

    /// <summary>What is to be sent next; empty if nothing waits. <see cref="Sent"/> has to follow.</summary>
    public ReadOnlyMemory<byte> NextWaiting()
    {
        lock (_gate) return _waiting.Next;
    }

    /// <summary>The first bytes of <see cref="NextWaiting"/> are sent.</summary>
    /// <returns>What is next; empty if nothing waits. Then whoever writes begins anew.</returns>
    public ReadOnlyMemory<byte> Sent(int count)
    {
        lock (_gate)
        {
            if (_closed) return default;
            _waiting.Gone(count);
            _tookAt = _transport.Now;
            if (_closing && _waiting.Length == 0) SayEnd();
            return _waiting.Next;
        }
    }

    /// <summary>Sends of what waits as much as the socket takes.</summary>
    public void SendWaiting()
    {
        lock (_gate)
        {
            while (!_closed && _waiting.Length > 0 && TrySend(_waiting.Next.Span) is > 0 and var sent) Sent(sent);
        }
    }

    void Begin(Task<IHandleEventListener> listener)
    {
        lock (_gate)
        {
            _listener = IsInbound || listener.Result is not ActorHandleEventListener ? listener.Result
                : new MisnamedSystems.Listener(MisnamedSystems.Of(_transport.System), RemoteAddress, listener.Result);
            if (_closed) _listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }

        BeginReading();
    }

    void BeginReading()
    {
        if (Interlocked.Exchange(ref _reads, 1) == 0) _transport.Io.Read(this);
    }

    bool Take(ReadOnlySpan<byte> bytes)
    {
        if (_closing || _listener is not { } listener) return true;
        try
        {
            _frames.Read(bytes, listener);
            return true;
        }
        catch (InvalidDataException broken)
        {
            Break($"{broken.Message}, and {SocketSettings.Section}.{SocketSettings.FrameKey} is "
                + $"{SettingText.OfBytes(Settings.MaxFrame)} here. It must be the same on all nodes and clients. Or "
                + "this is no ActorSystem, or one with TLS.");
        }
        catch (Exception failed)
        {
            // Whoever reads serves others, too.
            Break($"what has come from it could not be handed on: {failed.Message}");
        }

        return false;
    }

    void SendGathered()
    {
        lock (_gate)
        {
            if (!_closing && !_gathered.Frames.IsEmpty) Send(_gathered.Frames);
            _gathered.Clear();
        }
    }

    void Send(ReadOnlySpan<byte> frame)
    {
        var sent = _waiting.Length == 0 ? TrySend(frame) : 0;
        if (sent < 0 || sent == frame.Length) return;
        if (_waiting.Length == 0) _tookAt = _transport.Now;
        var isFirst = _waiting.Length == 0;
        _waiting.Add(frame[sent..]);
        if (!isFirst) return;
        _transport.Io.Send(this);
        Watch(Settings.StalledAfter);
    }

    // -1 if the connection is broken: whoever reads it will find out.
    int TrySend(ReadOnlySpan<byte> bytes)
    {
        var sent = Socket.Send(bytes, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => sent,
            SocketError.WouldBlock => 0,
            _ => -1,
        };
    }

    void Watch(TimeSpan time)
    {
        if (_isWatched) return;
        _isWatched = true;
        _transport.After(time, () =>
        {
            lock (_gate)
            {
                _isWatched = false;
                if (_closed || _waiting.Length == 0) return;
                var left = Settings.StalledAfter - _transport.Since(_tookAt);
                if (left > TimeSpan.Zero) Watch(left);
                else Break(Stalled);
            }
        });
    }

    void Break(string why)
    {
        _transport.Log.Warning("{0}",
            $"The connection with {RemoteAddress.Host}:{RemoteAddress.Port} is closed: {why}");
        End(DisassociateInfo.Unknown);
    }

    void SayEnd()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The other side was faster.
        }
    }
}
