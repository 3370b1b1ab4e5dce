using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Transport;

/// <summary>A socket has become readable or writable. <see cref="Ended"/>: it failed, or the peer closed it.</summary>
internal readonly record struct SocketChange(long Id, bool Ended);

/// <summary>Wraps Linux's epoll. It is edge-triggered: each change is reported once.</summary>
internal sealed class Epoll : IDisposable
{
    const int Add = 1;
    const int Remove = 2;
    const int Modify = 3;

    const uint CanRead = 0x1;
    const uint CanWrite = 0x4;
    const uint Failed = 0x8;
    const uint HungUp = 0x10;
    const uint PeerClosed = 0x2000;
    const uint EdgeTriggered = 1u << 31;
    const uint AnyChange = CanRead | CanWrite | PeerClosed | EdgeTriggered;

    const int CloseOnExec = 0x80000;
    const int NonBlocking = 0x800;
    const int Interrupted = 4;
    const int MaxChanges = 64;
    const long WakeId = 0;

    // struct epoll_event { uint32_t events; uint64_t data; } is packed on x86 only.
    static readonly int DataAt = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 4 : 8;
    static readonly int EventBytes = DataAt + sizeof(long);

    readonly Files _files = new();
    readonly byte[] _events = GC.AllocateArray<byte>(MaxChanges * EventBytes, pinned: true);

    /// <summary>Reports when the socket becomes readable or writable. The id must be positive.</summary>
    public void Watch(SafeHandle socket, long id) => Control(Add, socket, id);

    /// <summary>Reports the socket's current readiness again.</summary>
    public void Rearm(SafeHandle socket, long id) => Control(Modify, socket, id);

    /// <summary>Stops watching a socket. Not needed for one that is being closed.</summary>
    public void Unwatch(SafeHandle socket) => Control(Remove, socket, id: WakeId);

    /// <summary>Registers another epoll instance here, at first inactive.</summary>
    public void Nest(Epoll other) => Control(Add, other._files, WakeId, events: 0);

    /// <summary>Sets whether the other instance's pending changes end a wait here. They are not consumed.</summary>
    public void SetNestedActive(Epoll other, bool isActive) =>
        Control(Modify, other._files, WakeId, isActive ? CanRead : 0);

    /// <summary>Interrupts the current wait, or the next one. Must not follow <see cref="Dispose"/>.</summary>
    public void Wake() => _files.Wake();

    /// <summary>Collects pending changes. One thread at a time calls it.</summary>
    /// <param name="changes">Receives the changes.</param>
    /// <param name="waits">Whether to wait until something changes.</param>
    /// <exception cref="ObjectDisposedException">It is closed.</exception>
    public void Wait(List<SocketChange> changes, bool waits)
    {
        var count = epoll_wait(_files, ref _events[0], MaxChanges, waits ? -1 : 0);
        if (count < 0 && Marshal.GetLastPInvokeError() != Interrupted) throw new Win32Exception();
        for (var i = 0; i < count; i++)
        {
            var change = _events.AsSpan(i * EventBytes, EventBytes);
            var id = BitConverter.ToInt64(change[DataAt..]);
            if (id != WakeId)
                changes.Add(new SocketChange(id,
                    (BitConverter.ToUInt32(change) & (Failed | HungUp | PeerClosed)) != 0));
        }
    }

    /// <summary>Closes the instance. A waiting thread must be woken first.</summary>
    public void Dispose() => _files.Dispose();

    static byte[] EventOf(long id, uint events = AnyChange)
    {
        var bytes = new byte[EventBytes];
        BitConverter.TryWriteBytes(bytes, events);
        BitConverter.TryWriteBytes(bytes.AsSpan(DataAt), id);
        return bytes;
    }

    void Control(int what, SafeHandle socket, long id, uint events = AnyChange)
    {
        if (epoll_ctl(_files, what, socket, EventOf(id, events)) < 0) throw new Win32Exception();
    }

    [DllImport("libc", SetLastError = true)]
    static extern int epoll_create1(int flags);

    [DllImport("libc", SetLastError = true)]
    static extern int eventfd(uint value, int flags);

    [DllImport("libc", SetLastError = true)]
    static extern int epoll_ctl(Files epoll, int what, SafeHandle file, byte[] change);

    [DllImport("libc", SetLastError = true)]
    static extern int epoll_wait(Files epoll, ref byte changes, int most, int milliseconds);

    [DllImport("libc", SetLastError = true)]
    static extern nint write(SafeHandle file, ref long value, nint bytes);

    // Owns the epoll descriptor and its eventfd. Both close only after the last waiting thread has returned, which
    // could otherwise no longer be woken.
    sealed class Files : SafeHandleMinusOneIsInvalid
    {
        readonly SafeFileHandle _wake = new(eventfd(0, CloseOnExec | NonBlocking), ownsHandle: true);

        public Files()
            : base(ownsHandle: true)
        {
            SetHandle(epoll_create1(CloseOnExec));
            if (IsInvalid || _wake.IsInvalid || epoll_ctl(this, Add, _wake, EventOf(WakeId)) < 0)
                throw new Win32Exception();
        }

        public void Wake()
        {
            var one = 1L;
            _ = write(_wake, ref one, sizeof(long));
        }

        protected override bool ReleaseHandle()
        {
            using (new SafeFileHandle(handle, ownsHandle: true)) _wake.Dispose();
            return true;
        }
    }
}
