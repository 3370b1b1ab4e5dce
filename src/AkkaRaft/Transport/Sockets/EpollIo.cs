using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Transport;

/// <summary>
/// Socket I/O on Linux, done by the threads that run Akka.Remote's actors. The thread that reads a message also
/// processes it, which saves a wakeup.
/// </summary>
internal sealed class EpollIo : ISocketIo, IWorkSource
{
    readonly Epoll _epoll = new();
    readonly Epoll _standby = new();
    readonly ConcurrentDictionary<long, Action<bool>> _changed = new();
    readonly WorkerPool _threads;
    readonly bool _ownsThreads;

    // Used only by the polling thread.
    readonly List<SocketChange> _changes = [];
    readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(256 * 1024, pinned: true);

    long _lastId;

    public EpollIo(ActorSystem system)
    {
        _standby.Nest(_epoll);
        var remoting = system.Settings.Config.GetString("akka.remote.use-dispatcher", "");
        if (remoting.Length > 0 && RaftDispatcher.ThreadsOf(system.Dispatchers.Lookup(remoting)) is { } shared
            && shared.Attach(this))
        {
            _threads = shared;
            return;
        }

        // Akka.Remote runs elsewhere, so one dedicated thread does the I/O.
        _threads = new WorkerPool("akka.raft-sockets", threads: 1, TimeSpan.Zero);
        _threads.Attach(this);
        _ownsThreads = true;
    }

    public async Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout, CancellationToken cancellation)
    {
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (IsConnectedAtOnce(socket, to)) return;
        var id = Add(socket, _ => answered.TrySetResult());
        try
        {
            await answered.Task.WaitAsync(timeout, cancellation).ConfigureAwait(false);
            if (socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is int and not 0 and var error)
                throw new SocketException(error);
        }
        finally
        {
            _changed.TryRemove(id, out _);
            _epoll.Unwatch(socket.SafeHandle);
        }
    }

    public void Open(SocketHandle handle) => handle.IoId = Add(handle.Socket, ended =>
    {
        if (handle.IsReading && handle.Receive(_buffer, ended)) Read(handle);
        handle.SendUnsent();
    });

    public void Read(SocketHandle handle)
    {
        try
        {
            _epoll.Rearm(handle.Socket.SafeHandle, handle.IoId);
        }
        catch (ObjectDisposedException)
        {
            // It was closed just now.
        }
    }

    public void Send(SocketHandle handle)
    {
        // epoll reports writability without being asked.
    }

    public void Close(SocketHandle handle) => _changed.TryRemove(handle.IoId, out _);

    public void Poll(bool waits)
    {
        Wait(_epoll, _changes, waits);
        foreach (var (id, ended) in _changes)
        {
            if (_changed.TryGetValue(id, out var changed)) changed(ended);
        }

        _changes.Clear();
    }

    public void Wake() => _epoll.Wake();

    public void WaitAsStandby() => Wait(_standby, [], waits: true);

    public void SetStandbyActive(bool isActive) => _standby.SetNestedActive(_epoll, isActive);

    public void WakeStandby() => _standby.Wake();

    public void Dispose()
    {
        _threads.Detach(this);
        if (_ownsThreads) _threads.Shutdown();
        _standby.Dispose();
        _epoll.Dispose();
    }

    static void Wait(Epoll from, List<SocketChange> changes, bool waits)
    {
        try
        {
            from.Wait(changes, waits);
        }
        catch (ObjectDisposedException)
        {
            // The transport has shut down.
        }
    }

    // An asynchronous connect would register the socket with .NET's own event loop, and each message would then wake
    // one of its threads needlessly.
    static bool IsConnectedAtOnce(Socket socket, IPEndPoint to)
    {
        socket.Blocking = false;
        try
        {
            socket.Connect(to);
            return true;
        }
        catch (SocketException pending)
            when (pending.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            return false;
        }
    }

    long Add(Socket socket, Action<bool> changed)
    {
        var id = Interlocked.Increment(ref _lastId);
        _changed[id] = changed;
        _epoll.Watch(socket.SafeHandle, id);
        return id;
    }
}
