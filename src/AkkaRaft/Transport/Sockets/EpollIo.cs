using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Transport;

/// <summary>
/// The sockets of a Linux process, read by the threads on which Akka.Remote's actors run: who has read does the work,
/// too, and wakes nobody.
/// </summary>
internal sealed class EpollIo : ISocketIo, IWorkSource
{
    readonly Epoll _epoll = new();
    readonly Epoll _deputy = new();
    readonly ConcurrentDictionary<long, Action<bool>> _changed = new();
    readonly WorkerPool _threads;
    readonly bool _ownsThreads;

    // Of the thread that is here.
    readonly List<SocketChange> _changes = [];
    readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(256 * 1024, pinned: true);

    long _lastId;

    public EpollIo(ActorSystem system)
    {
        _deputy.StandBehind(_epoll);
        var remoting = system.Settings.Config.GetString("akka.remote.use-dispatcher", "");
        if (remoting.Length > 0 && RaftDispatcher.ThreadsOf(system.Dispatchers.Lookup(remoting)) is { } shared
            && shared.Attach(this))
        {
            _threads = shared;
            return;
        }

        // It only reads.
        _threads = new WorkerPool("akka.raft-sockets", threads: 1, TimeSpan.Zero);
        _threads.Attach(this);
        _ownsThreads = true;
    }

    /// <inheritdoc />
    public async Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout)
    {
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (IsConnectedAtOnce(socket, to)) return;
        var id = Add(socket, _ => answered.TrySetResult());
        try
        {
            await answered.Task.WaitAsync(timeout).ConfigureAwait(false);
            if (socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is int and not 0 and var error)
                throw new SocketException(error);
        }
        finally
        {
            _changed.TryRemove(id, out _);
            _epoll.Forget(socket.SafeHandle);
        }
    }

    /// <inheritdoc />
    public void Open(SocketHandle handle) => handle.IoId = Add(handle.Socket, ended =>
    {
        if (handle.Reads && handle.Receive(_buffer, ended)) Read(handle);
        handle.SendWaiting();
    });

    /// <inheritdoc />
    public void Read(SocketHandle handle)
    {
        try
        {
            _epoll.Again(handle.Socket.SafeHandle, handle.IoId);
        }
        catch (ObjectDisposedException)
        {
            // It was closed just now.
        }
    }

    /// <inheritdoc />
    public void Send(SocketHandle handle)
    {
        // That it takes more is told without a question.
    }

    /// <inheritdoc />
    public void Close(SocketHandle handle) => _changed.TryRemove(handle.IoId, out _);

    /// <inheritdoc />
    public void Bring(bool waits)
    {
        Take(_epoll, _changes, waits);
        foreach (var (id, ended) in _changes)
        {
            if (_changed.TryGetValue(id, out var changed)) changed(ended);
        }

        _changes.Clear();
    }

    /// <inheritdoc />
    public void Wake() => _epoll.Wake();

    /// <inheritdoc />
    public void Deputize() => Take(_deputy, [], waits: true);

    /// <inheritdoc />
    public void GiveToDeputy(bool has) => _deputy.Hear(_epoll, has);

    /// <inheritdoc />
    public void WakeDeputy() => _deputy.Wake();

    /// <inheritdoc />
    public void Dispose()
    {
        _threads.Detach(this);
        if (_ownsThreads) _threads.Shutdown();
        _deputy.Dispose();
        _epoll.Dispose();
    }

    static void Take(Epoll from, List<SocketChange> changes, bool waits)
    {
        try
        {
            from.Take(changes, waits);
        }
        catch (ObjectDisposedException)
        {
            // This thread came too late.
        }
    }

    // An asynchronous connect would leave the socket to .NET's own threads: each message would wake one for nothing.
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
