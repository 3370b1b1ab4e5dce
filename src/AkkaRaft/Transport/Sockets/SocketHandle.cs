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
/// One TCP connection. A write is sent at once on the caller's thread, unless that thread's pool has a backlog: then
/// small frames are batched. Bytes that the socket does not accept are buffered, and a full buffer applies
/// backpressure.
/// </summary>
internal sealed class SocketHandle : AssociationHandle
{
    /// <summary>Reads per turn, so that other connections are not starved.</summary>
    const int MaxReads = 4;

    /// <summary>With this backlog in the writer's pool, more frames are likely to follow.</summary>
    const int BatchingBacklog = 8;

    readonly SocketTransport _transport;
    readonly FrameReader _frames;
    readonly Lock _gate = new();
    readonly SendBuffer _unsent = new();
    readonly FrameWriter _batch;
    readonly ShutdownNotice _shutdownNotice;
    long _lastProgress;
    long _receivedAt;
    long _receivedBytes;
    long _writtenBytes;
    bool _isWatched;
    volatile bool _hasReceived;
    volatile bool _hasWritten;

    // Closing: no new frames are accepted, but buffered bytes are still sent. Closed: the socket is disposed.
    volatile bool _closing;
    bool _closed;
    volatile IHandleEventListener? _listener;
    int _reads;

    public SocketHandle(SocketTransport transport, Socket socket, Address local, Address remote)
        : base(local, remote)
    {
        _transport = transport;
        _frames = new FrameReader(transport.Settings.MaxFrame, transport.Settings.IsBigEndian)
            { OnFirst = OnHandshake };
        _batch = new FrameWriter(transport.Settings.IsBigEndian);
        _shutdownNotice = new ShutdownNotice(transport.System);
        Socket = socket;
        OpenedAt = transport.Now;
        ReadHandlerSource.Task.ContinueWith(Begin, CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    public Socket Socket { get; }

    public long OpenedAt { get; }

    /// <summary>When the last bytes have arrived, even a part of a frame.</summary>
    public long ReceivedAt => Volatile.Read(ref _receivedAt);

    /// <summary>The connection's id in <see cref="ISocketIo"/>.</summary>
    public long IoId { get; set; }

    /// <summary>Whether <see cref="Receive"/> may be called.</summary>
    public bool IsReading => Volatile.Read(ref _reads) != 0;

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
            lock (_gate) return _unsent.Length >= Settings.MaxWaiting;
        }
    }

    /// <summary>The bytes that it has carried in both directions; null while some wait to be sent.</summary>
    public long? Traffic
    {
        get
        {
            lock (_gate) return _unsent.Length > 0 ? null : _writtenBytes + Volatile.Read(ref _receivedBytes);
        }
    }

    /// <summary>Completes when the socket is closed.</summary>
    public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    SocketSettings Settings => _transport.Settings;

    string Stalled => $"it has taken nothing for {SocketSettings.Section}.{SocketSettings.StalledKey} = "
        + $"{SettingText.Of(Settings.StalledAfter)}.";

    /// <summary>Sends a frame. False if the connection is closed or full: Akka.Remote then retries.</summary>
    /// <remarks>
    /// The first frame is Akka.Remote's handshake, and always counts as sent. While Akka.Remote retries its handshake,
    /// it ignores the close of the connection, and holds back the peer's own connections. A peer that stopped just as
    /// it was dialled would then stay unreachable after its restart, until the handshake times out after 15 s.
    /// </remarks>
    public override bool Write(ByteString payload)
    {
        var isHandshake = !_hasWritten;
        _hasWritten = true;
        _shutdownNotice.Observe(payload);
        return Write(payload.Span, evenIfFull: false) || isHandshake;
    }

    /// <param name="payload">Becomes one frame.</param>
    /// <param name="evenIfFull">For part of a message that cannot be retried, such as a TLS record.</param>
    public bool Write(ReadOnlySpan<byte> payload, bool evenIfFull)
    {
        lock (_gate)
        {
            if (_closing || (_unsent.Length >= Settings.MaxWaiting && !evenIfFull)) return false;
            if (!_batch.Fits(payload.Length)) SendBatch();
            var isFirst = _batch.Frames.IsEmpty;
            _batch.Add(payload);
            _writtenBytes += payload.Length;
            if (WorkerPool.Backlog < BatchingBacklog) SendBatch();
            else if (isFirst) WorkerPool.RunLast(new ActionRunnable(SendBatch));
        }

        return !_closing;
    }

    [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
    public override void Disassociate()
    {
        // TLS writes only records, and sends its own notice.
        if (_hasWritten) _shutdownNotice.SendIfDue(this);
        Close();
    }

    /// <summary>Closes gracefully: buffered bytes are still sent, for up to the transport's flush timeout.</summary>
    public void Close()
    {
        lock (_gate)
        {
            SendBatch();
            if (_closing) return;
            _closing = true;
            if (_unsent.Length == 0) ShutDownSending();
        }

        // The peer closes the connection once it has read everything. Closing it here could lose the last bytes.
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
            _unsent.Clear();
            _transport.Io.Close(this);
            Socket.Dispose();
        }

        _transport.Forget(this);
        listener?.Notify(new Disassociated(info));
        Closed.TrySetResult();
    }

    /// <summary>Reads from the socket and delivers complete frames. One thread at a time calls it.</summary>
    /// <param name="buffer">Scratch space for this call.</param>
    /// <param name="untilEmpty">Whether to read until the socket would block, instead of until a short read.</param>
    /// <returns>Whether more data may be pending, for which no further event will be raised.</returns>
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
                Abort(Stalled);
                return false;
            }

            if (error != SocketError.Success || count == 0)
            {
                End(error == SocketError.Success ? DisassociateInfo.Unknown : DisassociateInfo.Shutdown);
                return false;
            }

            _hasReceived = true;
            Volatile.Write(ref _receivedAt, _transport.Now);
            Volatile.Write(ref _receivedBytes, _receivedBytes + count);
            if (!Deliver(buffer.AsSpan(0, count))) return false;
            if (!untilEmpty && count < buffer.Length) return false;
        }

        return true;
    }

    /// <summary>The next bytes to send, or empty. The caller reports its progress to <see cref="Sent"/>.</summary>
    public ReadOnlyMemory<byte> NextUnsent()
    {
        lock (_gate) return _unsent.Next;
    }

    /// <summary>Records that the first bytes of <see cref="NextUnsent"/> were sent.</summary>
    /// <returns>The next bytes to send. If there are none, the next write starts sending again.</returns>
    public ReadOnlyMemory<byte> Sent(int count)
    {
        lock (_gate)
        {
            if (_closed) return default;
            _unsent.Consume(count);
            _lastProgress = _transport.Now;
            if (_closing && _unsent.Length == 0) ShutDownSending();
            return _unsent.Next;
        }
    }

    /// <summary>Sends as many buffered bytes as the socket accepts.</summary>
    public void SendUnsent()
    {
        lock (_gate)
        {
            while (!_closed && _unsent.Length > 0 && TrySend(_unsent.Next.Span) is > 0 and var sent) Sent(sent);
        }
    }

    /// <summary>Reports Akka.Remote's handshake, which says who the peer is.</summary>
    /// <remarks>A first frame of TLS is none, and is ignored. <see cref="TlsHandle"/> reports the real one.</remarks>
    public void OnHandshake(ByteString handshake)
    {
        if (AkkaFrames.TryRead<Pdu.Frame>(handshake)?.Control?.Greeting?.Origin is not { } origin) return;
        PeerConnections.Of(_transport.System).Add(this, $"{origin.Host}:{origin.Port}");
        new SilenceWatch(_transport, this, origin.Host, (int)origin.Port).Check();
    }

    /// <summary>Whether the connection is open, and nothing has come since then, read or unread.</summary>
    public bool IsSilentSince(long receivedAt)
    {
        lock (_gate) return !_closing && !Socket.Poll(0, SelectMode.SelectRead) && ReceivedAt == receivedAt;
    }

    void Begin(Task<IHandleEventListener> listener)
    {
        lock (_gate)
        {
            _listener = IsInbound || listener.Result is FrameStream ? listener.Result
                : new MisnamedSystems.Listener(MisnamedSystems.Of(_transport.System), RemoteAddress, listener.Result);
            if (_closed) _listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }

        BeginReading();
    }

    void BeginReading()
    {
        if (Interlocked.Exchange(ref _reads, 1) == 0) _transport.Io.Read(this);
    }

    bool Deliver(ReadOnlySpan<byte> bytes)
    {
        if (_closing || _listener is not { } listener) return true;
        try
        {
            _frames.Read(bytes, listener);
            return true;
        }
        catch (InvalidDataException broken)
        {
            Abort($"{broken.Message}, and {SocketSettings.Section}.{SocketSettings.FrameKey} is "
                + $"{SettingText.OfBytes(Settings.MaxFrame)} here. It must be the same on all nodes and clients. Or "
                + "this is not an ActorSystem, or one with TLS.", kind: nameof(InvalidDataException));
        }
        catch (Exception failed)
        {
            // The reading thread also serves other connections, so the exception must not escape.
            Abort($"what has come from it could not be handed on: {failed.Message}");
        }

        return false;
    }

    void SendBatch()
    {
        lock (_gate)
        {
            if (!_closing && !_batch.Frames.IsEmpty) Send(_batch.Frames);
            _batch.Clear();
        }
    }

    void Send(ReadOnlySpan<byte> frame)
    {
        var sent = _unsent.Length == 0 ? TrySend(frame) : 0;
        if (sent < 0 || sent == frame.Length) return;
        if (_unsent.Length == 0) _lastProgress = _transport.Now;
        var isFirst = _unsent.Length == 0;
        _unsent.Add(frame[sent..]);
        if (!isFirst) return;
        _transport.Io.Send(this);
        WatchForStall(Settings.StalledAfter);
    }

    // Returns -1 if the connection is broken, which the reader will detect.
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

    void WatchForStall(TimeSpan time)
    {
        if (_isWatched) return;
        _isWatched = true;
        _transport.After(time, () =>
        {
            lock (_gate)
            {
                _isWatched = false;
                if (_closed || _unsent.Length == 0) return;
                var left = Settings.StalledAfter - _transport.Since(_lastProgress);
                if (left > TimeSpan.Zero) WatchForStall(left);
                else Abort(Stalled);
            }
        });
    }

    /// <summary>Closes the socket at once, and logs why. Reasons of one kind are logged once a minute.</summary>
    public void Abort(string why, string? kind = null)
    {
        // Each probe of a monitor comes from another port.
        var peer = IsInbound ? RemoteAddress.Host : $"{RemoteAddress}";
        _transport.Aborts.Warn($"The connection with {RemoteAddress.Host}:{RemoteAddress.Port} is closed: {why}",
            key: $"{peer} {kind ?? why}");
        End(DisassociateInfo.Unknown);
    }

    void ShutDownSending()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The peer has already closed the connection.
        }
    }
}
