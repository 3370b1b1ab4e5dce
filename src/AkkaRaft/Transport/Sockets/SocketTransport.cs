using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using AkkaRaft.Settings;
using AkkaRaft.Transport;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Sockets;

/// <summary>
/// A transport for Akka.Remote over plain sockets. It is wire-compatible with Akka.Remote's own transport.
/// </summary>
/// <remarks><c>akka.remote.dot-netty.tcp.transport-class = "AkkaRaft.Sockets.SocketTransport, AkkaRaft"</c></remarks>
internal sealed class SocketTransport : AkkaTransport
{
    /// <summary>
    /// This many connections are always accepted, so that a process short of descriptors keeps its peers.
    /// </summary>
    public const int FewConnections = 16;

    const int TcpLevel = 6;
    const int TcpUserTimeout = 18;

    static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);

    /// <summary>A reachable host answers a connect within this time, even if the first SYN is lost.</summary>
    static readonly TimeSpan SlowConnect = TimeSpan.FromSeconds(2);

    readonly TaskCompletionSource<IAssociationEventListener> _listener =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly HashSet<SocketHandle> _handles = new(ReferenceEqualityComparer.Instance);
    readonly RefusalLog _refusals;
    readonly Lazy<SocketSettings> _settings;
    ISocketIo? _io;
    Socket? _server;
    bool _isShutDown;

    /// <summary>Called by Akka.Remote.</summary>
    public SocketTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = ClientAddress.UnlessNamed(config, system);
        SchemeIdentifier = SocketAddresses.Scheme;
        Log = Logging.GetLogger(system, typeof(SocketTransport));
        Time = RaftSetup.Of((ExtendedActorSystem)system).TimeProvider;
        _refusals = new RefusalLog(Log, Time);
        Aborts = new RefusalLog(Log, Time);
        // Lazy, so that Listen reports invalid settings.
        _settings = new Lazy<SocketSettings>(() => SocketSettings.Create(Config));
        FlushWait = system.Settings.Config.GetTimeSpan("akka.remote.flush-wait-on-shutdown", TimeSpan.FromSeconds(2));
        HeartbeatInterval = system.Settings.Config.GetTimeSpan(
            "akka.remote.transport-failure-detector.heartbeat-interval", TimeSpan.FromSeconds(4));
    }

    /// <summary>Finds the addresses of a name. Null: as the operating system does.</summary>
    public Func<string, Task<IPAddress[]>>? Names { get; init; }

    public DescriptorReserve Reserve { get; init; } = DescriptorReserve.OfProcess();

    public SocketSettings Settings => _settings.Value;

    public ILoggingAdapter Log { get; }

    /// <summary>Logs why connections are closed. It has its own limit, so that a scan hides no other warning.</summary>
    public RefusalLog Aborts { get; }

    public ISocketIo Io => _io ?? throw new InvalidOperationException("The transport does not listen yet.");

    /// <summary>How long a closing connection may keep sending buffered bytes.</summary>
    public TimeSpan FlushWait { get; }

    /// <summary>How often Akka.Remote sends a heartbeat on each connection, busy or idle.</summary>
    public TimeSpan HeartbeatInterval { get; }

    public TimeProvider Time { get; }

    public long Now => Time.GetTimestamp();

    public override long MaximumPayloadBytes => Settings.MaxFrame;

    public TimeSpan Since(long moment) => Time.GetElapsedTime(moment);

    /// <returns>False if the scheduler has shut down; the action then never runs.</returns>
    public bool After(TimeSpan time, Action then)
    {
        try
        {
            System.Scheduler.Advanced.ScheduleOnce(time, then);
            return true;
        }
        catch (SchedulerException)
        {
            return false;
        }
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        Socket? server = null;
        try
        {
            var at = (await Resolve(Settings.Host, Settings.Port).ConfigureAwait(false))[0];
            server = NewSocket(at.AddressFamily);
            server.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, Settings.ReuseAddress);
            server.Bind(at);
            server.Listen(Settings.Backlog);
        }
        catch (SocketException failed)
        {
            server?.Dispose();
            throw new RemoteTransportException(
                $"Failed to listen at [{Settings.Host}:{Settings.Port}]: {failed.Message}", failed);
        }

        _server = server;
        _io = Settings.UsesWorkerPool && OperatingSystem.IsLinux() ? new EpollIo(System) : new RuntimeIo();
        _ = Accept(server);
        var port = Settings.PublicPort > 0 ? Settings.PublicPort : ((IPEndPoint)server.LocalEndPoint!).Port;
        return (SocketAddresses.ToAkka(System.Name, Settings.PublicHost, port), _listener);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (_server is null) throw new InvalidAssociationException("The transport does not listen.");
        try
        {
            var endpoints = await Resolve(remoteAddress.Host, remoteAddress.Port ?? 0).ConfigureAwait(false);
            var timeout = Settings.ConnectTimeout / endpoints.Count;
            foreach (var endpoint in endpoints.SkipLast(1))
            {
                try
                {
                    return await Connect(endpoint, remoteAddress, timeout).ConfigureAwait(false);
                }
                catch (Exception failed) when (failed is SocketException or TimeoutException)
                {
                    // Try the next address.
                }
            }

            return await Connect(endpoints[^1], remoteAddress, timeout).ConfigureAwait(false);
        }
        catch (OtherFamilyException unusable)
        {
            // Akka.Remote's warnings of unreachable peers are mostly filtered out, and this one needs an operator.
            var why = $"Cannot connect to {remoteAddress.Host}:{remoteAddress.Port}: {unusable.Message}.";
            _refusals.Warn(why);
            throw new InvalidAssociationException(why);
        }
        catch (SocketException failed) when (failed.SocketErrorCode == SocketError.ConnectionRefused)
        {
            // Akka.Remote logs the cause, if there is one, with its stack.
            throw new InvalidAssociationException($"{failed.Message} {remoteAddress}");
        }
        catch (TimeoutException)
        {
            throw new InvalidAssociationException($"No answer from {remoteAddress} within "
                + $"{SocketSettings.Section}.connection-timeout = {SettingText.Of(Settings.ConnectTimeout)}.");
        }
        catch (Exception failed) when (failed is SocketException or ObjectDisposedException)
        {
            throw new InvalidAssociationException($"Failed to associate with {remoteAddress}: {failed.Message}",
                failed);
        }
    }

    public override async Task<bool> Shutdown()
    {
        SocketHandle[] open;
        lock (_handles)
        {
            if (_server is null || _isShutDown) return true;
            _isShutDown = true;
            _server.Dispose();
            open = [.. _handles];
        }

        foreach (var handle in open) handle.Close();
        await Task.WhenAll(open.Select(handle => handle.Closed.Task)).ConfigureAwait(false);
        Io.Dispose();
        return true;
    }

    /// <inheritdoc cref="SocketAddresses.Resolve" />
    public Task<IReadOnlyList<IPEndPoint>> Resolve(string host, int port) =>
        SocketAddresses.Resolve(host, port, AddressesOf);

    /// <summary>Called when the handle's socket has been closed.</summary>
    public void Forget(SocketHandle handle)
    {
        lock (_handles) _handles.Remove(handle);
    }

    async Task<AssociationHandle> Connect(IPEndPoint endpoint, Address remote, TimeSpan timeout)
    {
        var socket = NewSocket(endpoint.AddressFamily);
        try
        {
            await ConnectOrYield(socket, SocketAddresses.ConnectTarget(endpoint), timeout).ConfigureAwait(false);
            return Open(socket, remote, isInbound: false);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Akka.Remote holds back a peer's own connections while it dials that peer. So an unanswered connect yields to a
    // connection that has arrived meanwhile or just before. That connection's address does not say whose it is, since
    // a replaced pod has a new one. If it was another peer's, Akka.Remote simply dials again with the next message.
    async Task ConnectOrYield(Socket socket, IPEndPoint endpoint, TimeSpan timeout)
    {
        using var ended = new CancellationTokenSource();
        var start = Now;
        var connect = Io.Connect(socket, endpoint, timeout, ended.Token);
        try
        {
            while (await Task.WhenAny(connect, Task.Delay(SlowConnect, Time, ended.Token))
                .ConfigureAwait(false) != connect)
            {
                // After a pause of this process, the socket may be connected although the task does not know yet.
                if (Handles().Any(one => one.IsInbound && Time.GetElapsedTime(one.OpenedAt, start) < SlowConnect)
                    && !socket.Poll(0, SelectMode.SelectWrite)) break;
            }

            await ended.CancelAsync().ConfigureAwait(false);
            await connect.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    async Task Accept(Socket server)
    {
        var listener = await _listener.Task.ConfigureAwait(false);
        while (true)
        {
            Socket? socket = null;
            bool isExhausted;
            try
            {
                socket = await server.AcceptAsync().ConfigureAwait(false);
                isExhausted = Reserve.Contains(socket) && Handles().Length >= FewConnections;
                if (!isExhausted)
                {
                    listener.Notify(new InboundAssociation(
                        Open(socket, SocketAddresses.ToAkka(System.Name, socket.RemoteEndPoint), isInbound: true)));
                    continue;
                }

                socket.Dispose();
                _refusals.Warn($"A connection was refused: the process may have {Reserve.Limit} open files, and the "
                    + $"last {Reserve.Size} are reserved for other uses. Connections that have sent nothing are "
                    + "closed to make room. Raise the limit (ulimit -n), or find out what connects to this port.");
            }
            catch (Exception failed)
            {
                socket?.Dispose();
                if (_isShutDown) return;
                // Such as too many open files. Keep accepting, because the cause may pass.
                _refusals.Warn($"A connection could not be accepted: {failed.Message}");
                isExhausted = failed is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets };
            }

            // Listed before the pause, which gives a real peer the time to send its handshake.
            var candidates = isExhausted ? Handles() : [];
            var pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (!After(PauseAfterFailure, () => pause.TrySetResult())) return;
            await pause.Task.ConfigureAwait(false);
            foreach (var idle in candidates.Where(handle => handle.IsIdle)) idle.End(DisassociateInfo.Unknown);
        }
    }

    SocketHandle[] Handles()
    {
        lock (_handles) return [.. _handles];
    }

    SocketHandle Open(Socket socket, Address remote, bool isInbound)
    {
        socket.Blocking = false;
        socket.NoDelay = Settings.NoDelay;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, Settings.KeepAlive);
        // Also detects a peer whose machine has vanished without closing the connection.
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(TcpLevel, TcpUserTimeout,
                BitConverter.GetBytes((int)Settings.StalledAfter.TotalMilliseconds));
        // The local port makes the address unique: Akka.Remote compares connections by their addresses.
        var local =
            SocketAddresses.ToAkka(System.Name, Settings.Host, SocketAddresses.Required(socket.LocalEndPoint).Port);
        var handle = new SocketHandle(this, socket, local, remote) { IsInbound = isInbound };
        lock (_handles)
        {
            ObjectDisposedException.ThrowIf(_isShutDown, this);
            // Inside the lock, so that a shutdown never sees a handle that is not open yet.
            Io.Open(handle);
            _handles.Add(handle);
        }

        return handle;
    }

    Task<IPAddress[]> AddressesOf(string name) =>
        Names?.Invoke(name)
        ?? HostNames.Resolve(name, Settings.Family, (host, family) => Dns.GetHostAddressesAsync(host, family));

    Socket NewSocket(AddressFamily family)
    {
        if (Settings.EnforcesFamily && family != Settings.Family)
            throw new SocketException((int)SocketError.AddressFamilyNotSupported);
        var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        if (family == AddressFamily.InterNetworkV6) socket.DualMode = !Settings.EnforcesFamily;
        // Must precede the connection, or the operating system will already have chosen a smaller window.
        if (Settings.SendBuffer > 0) socket.SendBufferSize = Settings.SendBuffer;
        if (Settings.ReceiveBuffer > 0) socket.ReceiveBufferSize = Settings.ReceiveBuffer;
        return socket;
    }
}
