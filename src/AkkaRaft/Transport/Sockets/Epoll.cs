using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Transport;

/// <summary>A socket can do something since the last time. <see cref="Ended"/>: nothing more will come.</summary>
internal readonly record struct SocketChange(long Id, bool Ended);

/// <summary>Linux's epoll. It is edge-triggered: each change is told once.</summary>
internal sealed class Epoll : IDisposable
{
    const int Add = 1;
    const int Remove = 2;
    const int Change = 3;

    const uint CanRead = 0x1;
    const uint CanWrite = 0x4;
    const uint Failed = 0x8;
    const uint HungUp = 0x10;
    const uint SendsNoMore = 0x2000;
    const uint EdgeTriggered = 1u << 31;
    const uint AnyChange = CanRead | CanWrite | SendsNoMore | EdgeTriggered;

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

    /// <summary>Tells from now on when this socket can be read or written. The id is positive.</summary>
    public void Watch(SafeHandle socket, long id) => Control(Add, socket, id);

    /// <summary>Tells once more what it can do.</summary>
    public void Again(SafeHandle socket, long id) => Control(Change, socket, id);

    /// <summary>A socket that is closed needs no such call.</summary>
    public void Forget(SafeHandle socket) => Control(Remove, socket, id: WakeId);

    /// <summary>Prepares <see cref="Hear"/>.</summary>
    public void StandBehind(Epoll other) => Control(Add, other._files, WakeId, events: 0);

    /// <summary>Whether a wait here ends while the other has changes, which stay there.</summary>
    public void Hear(Epoll other, bool hears) => Control(Change, other._files, WakeId, hears ? CanRead : 0);

    /// <summary>Ends a wait, or the next one. Not after <see cref="Dispose"/>.</summary>
    public void Wake() => _files.Wake();

    /// <summary>One thread at a time calls it.</summary>
    /// <param name="changes">Gets what has changed.</param>
    /// <param name="waits">Whether to wait until something changes.</param>
    /// <exception cref="ObjectDisposedException">It is closed.</exception>
    public void Take(List<SocketChange> changes, bool waits)
    {
        var count = epoll_wait(_files, ref _events[0], MaxChanges, waits ? -1 : 0);
        if (count < 0 && Marshal.GetLastPInvokeError() != Interrupted) throw new Win32Exception();
        for (var place = 0; place < count; place++)
        {
            var change = _events.AsSpan(place * EventBytes, EventBytes);
            var id = BitConverter.ToInt64(change[DataAt..]);
            if (id != WakeId)
                changes.Add(new SocketChange(id,
                    (BitConverter.ToUInt32(change) & (Failed | HungUp | SendsNoMore)) != 0));
        }
    }

    /// <summary>A thread that waits is to be woken before.</summary>
    public void Dispose() => _files.Dispose();

    static byte[] Wanted(long id, uint events = AnyChange)
    {
        var wanted = new byte[EventBytes];
        BitConverter.TryWriteBytes(wanted, events);
        BitConverter.TryWriteBytes(wanted.AsSpan(DataAt), id);
        return wanted;
    }

    void Control(int what, SafeHandle socket, long id, uint events = AnyChange)
    {
        if (epoll_ctl(_files, what, socket, Wanted(id, events)) < 0) throw new Win32Exception();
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

    // Closes both when the last thread has left: it could not be woken any more.
    sealed class Files : SafeHandleMinusOneIsInvalid
    {
        readonly SafeFileHandle _wake = new(eventfd(0, CloseOnExec | NonBlocking), ownsHandle: true);

        public Files()
            : base(ownsHandle: true)
        {
            SetHandle(epoll_create1(CloseOnExec));
            if (IsInvalid || _wake.IsInvalid || epoll_ctl(this, Add, _wake, Wanted(WakeId)) < 0)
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
