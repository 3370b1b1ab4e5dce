using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A memory-mapped file that records which handler is running. A stack overflow ends the process without a chance to
/// log anything, but the operating system keeps the pages, so the next start can name the handler, and count the
/// <see cref="Deaths"/>. The file is never synced: no data depends on it.
/// </summary>
/// <remarks>
/// Layout: the running work (8 bytes: its number, and its kind in the lowest byte); the work in which the previous
/// process ended (8); the last handler's type name (1008); its timer's name (256); the build (8); the running work, if
/// it is among the deaths already (8); the deaths, each a run (8) and its description (376); the details of each death
/// and then of the running work: its command type (8), the applied index (8), and whether it has stalled (8). An old
/// file may end before the details. Texts are UTF-8, and zero-terminated. Last comes the number of processes in a
/// row that will have ended in a <see cref="RowAudit"/> if this one ends now (8).
/// </remarks>
internal sealed class HandlerMarker : IDisposable
{
    const int PreviousAt = 8;
    const int NameAt = 16;
    const int TimerAt = 1024;
    const int BuildAt = 1280;
    const int CountedAt = 1288;
    const int DeathsAt = 1296;
    const int DeathSize = 384;
    const int DetailsAt = DeathsAt + (HandlerDeath.MaxPerNode * DeathSize);
    const int DetailSize = 24;
    const int RunningDetailsAt = DetailsAt + (HandlerDeath.MaxPerNode * DetailSize);
    const int AuditAt = RunningDetailsAt + DetailSize;
    const int Size = AuditAt + sizeof(long);
    const int MaxAuditCrashes = 2;

    readonly ConcurrentDictionary<object, byte[]> _names = [];
    readonly string _path;
    readonly MemoryMappedViewAccessor _view;
    readonly long _auditCrashes;
    object? _named;
    string? _timer;
    bool _wasDebugged;

    /// <param name="path">The file.</param>
    /// <param name="build">Identifies the application's code. The deaths of another build are forgotten.</param>
    /// <exception cref="IOException">The file cannot be written or mapped.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public HandlerMarker(string path, long build)
    {
        (_path, Build) = (path, build);
        using var file = Storage.PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite,
            FileShare.ReadWrite | FileShare.Delete, bufferBytes: 0);
        var page = new byte[Size];
        file.ReadAtLeast(page, Size, throwOnEndOfStream: false);
        var running = BitConverter.ToInt64(page);
        var (work, number) = ((MachineWork)(running & 0xFF), running >> 8);
        var handler = MachineActivity.Describe(work, number, TextIn(page.AsSpan(NameAt..TimerAt)),
            TextIn(page.AsSpan(TimerAt..BuildAt)));
        IsRepeated = running != 0 && running == BitConverter.ToInt64(page, PreviousAt);
        ExpectsCrash = IsRepeated && work != MachineWork.Transaction;
        LastCrash = Explain(work, number, handler);

        List<HandlerDeath> deaths = [.. DeathsIn(page)];
        if (work == MachineWork.Transaction && HandlerRunId.OutlivesCrash(number)
            && running != BitConverter.ToInt64(page, CountedAt))
            deaths.Add(DeathOf(number, handler, page.AsSpan(RunningDetailsAt)));
        Deaths = build == BitConverter.ToInt64(page, BuildAt) ? [.. deaths.TakeLast(HandlerDeath.MaxPerNode)] : [];
        _auditCrashes = build == BitConverter.ToInt64(page, BuildAt) ? BitConverter.ToInt64(page, AuditAt) : 0;

        // Writing the pages allocates their blocks. A store into a sparse page on a full disk would kill the process.
        Array.Clear(page);
        BitConverter.TryWriteBytes(page.AsSpan(PreviousAt), running);
        BitConverter.TryWriteBytes(page.AsSpan(BuildAt), build);
        BytesOf(Deaths).CopyTo(page, DeathsAt);
        if (IsAuditFatal) BitConverter.TryWriteBytes(page.AsSpan(AuditAt), _auditCrashes);
        file.Position = 0;
        file.Write(page);
        using var mapped = MemoryMappedFile.CreateFromFile(file, null, 0, MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None, leaveOpen: true);
        _view = mapped.CreateViewAccessor(0, Size);
    }

    public long Build { get; }

    /// <summary>Describes what the previous process was running when it ended; null if nothing.</summary>
    public string? LastCrash { get; }

    /// <summary>Whether the last two processes ended in the same work, which suggests a crash loop.</summary>
    public bool IsRepeated { get; }

    /// <summary>Whether this process will probably run that work too. It does not repeat a transaction.</summary>
    public bool ExpectsCrash { get; }

    /// <summary>The latest runs in which earlier processes of this build died, since the last clean stop.</summary>
    public IReadOnlyList<HandlerDeath> Deaths { get; }

    /// <summary>Whether the node stops because of the running work, which the next start must then find.</summary>
    public bool IsKept { get; set; }

    /// <summary>
    /// Whether a debugger is attached. Then nothing is on record as running: a breakpoint is no hang, and "Stop
    /// debugging" is no crash.
    /// </summary>
    public Func<bool> IsDebugged { get; init; } = () => Debugger.IsAttached;

    /// <summary>Whether decoding rows ends this build's processes. Once may have been a kill from outside.</summary>
    public bool IsAuditFatal => _auditCrashes >= MaxAuditCrashes;

    /// <summary>Records whether the audit's thread is decoding rows.</summary>
    public void WriteAudit(bool isDecoding)
    {
        try
        {
            _view.Write(AuditAt, isDecoding && !IsDebugged() ? _auditCrashes + 1 : 0);
        }
        catch (ObjectDisposedException)
        {
            // A node that stops does not wait for its audit.
        }
    }

    public void Write(MachineWork work, long number, object? type, string? timer = null)
    {
        if (type is not null && !type.Equals(_named))
        {
            var name = _names.GetOrAdd(_named = type, static of => BytesOf($"{of}", TimerAt - NameAt));
            _view.WriteArray(NameAt, name, 0, name.Length);
        }

        if (type is not null && timer != _timer)
        {
            var name = BytesOf((_timer = timer) ?? "", BuildAt - TimerAt);
            _view.WriteArray(TimerAt, name, 0, name.Length);
        }

        // Asking the runtime costs more than the rest, and the library's own work comes between all commands.
        if (work is not (MachineWork.Entry or MachineWork.Batch)) _wasDebugged = IsDebugged();
        _view.Write(0, _wasDebugged ? 0 : (number << 8) | (byte)work);
    }

    /// <inheritdoc cref="MachineActivity.Prepare" />
    public void Prepare(long commandType, long applied)
    {
        _view.Write(RunningDetailsAt, commandType);
        _view.Write(RunningDetailsAt + sizeof(long), applied);
    }

    /// <summary>Replaces the deaths. If the last one is running, it does not count again when it is killed.</summary>
    public void Store(IReadOnlyList<HandlerDeath> deaths, bool isLastRunning)
    {
        _view.Write(CountedAt, isLastRunning ? (deaths[^1].Run << 8) | (byte)MachineWork.Transaction : 0);
        _view.WriteArray(DeathsAt, BytesOf(deaths), 0, RunningDetailsAt - DeathsAt);
    }

    /// <summary>Deletes the file, unless it is kept. Call it after the state machine has stopped.</summary>
    public void Dispose()
    {
        // The folder may belong to another process by the time of a second call.
        if (_view.SafeMemoryMappedViewHandle.IsClosed) return;
        try
        {
            if (!IsKept) Write(MachineWork.None, 0, null);
            // Unmapped first: the accessor would sync the page.
            _view.SafeMemoryMappedViewHandle.Dispose();
            _view.Dispose();
            if (!IsKept) File.Delete(_path);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // A leftover file is harmless: it records that nothing was running.
        }
    }

    static string TextIn(ReadOnlySpan<byte> field) => Encoding.UTF8.GetString(field).Split('\0')[0];

    static byte[] BytesOf(string text, int size) => [.. Encoding.UTF8.GetBytes(text).Take(size - 1), 0];

    static IEnumerable<HandlerDeath> DeathsIn(byte[] page) => page[DeathsAt..DetailsAt].Chunk(DeathSize)
        .Select((slot, i) => DeathOf(BitConverter.ToInt64(slot), TextIn(slot.AsSpan(sizeof(long))),
            page.AsSpan(DetailsAt + (i * DetailSize))))
        .Where(death => death.Run != 0);

    static HandlerDeath DeathOf(long run, string handler, ReadOnlySpan<byte> details)
    {
        var numbers = MemoryMarshal.Cast<byte, long>(details);
        return new(run, handler) { CommandType = numbers[0], Applied = numbers[1], HasStalled = numbers[2] != 0 };
    }

    static byte[] BytesOf(IReadOnlyList<HandlerDeath> deaths)
    {
        var bytes = new byte[RunningDetailsAt - DeathsAt];
        for (var i = 0; i < deaths.Count; i++)
        {
            BitConverter.TryWriteBytes(bytes.AsSpan(i * DeathSize), deaths[i].Run);
            BytesOf(deaths[i].Handler, DeathSize - sizeof(long)).CopyTo(bytes, (i * DeathSize) + sizeof(long));
            MemoryMarshal.AsBytes<long>([deaths[i].CommandType, deaths[i].Applied, deaths[i].HasStalled ? 1 : 0])
                .CopyTo(bytes.AsSpan(DetailsAt - DeathsAt + (i * DetailSize)));
        }

        return bytes;
    }

    string? Explain(MachineWork work, long number, string handler) =>
        work is MachineWork.None or MachineWork.Batch || !Enum.IsDefined(work) ? null
        : $"{(IsRepeated ? "its last two processes" : "its previous process")} ended in "
        + $"{handler}. Unless it was killed from outside, that code overflows the "
        + "stack, exhausts the memory, hangs or exits the process. No data is lost. " + work switch
        {
            MachineWork.Command or MachineWork.Entry => "Every node runs this entry again at each start: deploy a "
                + "build that completes it"
                + (work == MachineWork.Command ? ", or refuses the command by its result" : "")
                + $". akkaraft log DIR --from {number} --to {number} prints the entry.",
            MachineWork.Transaction when number == HandlerRunId.Migration =>
                "That run changed nothing. Once two leaders have ended in the steps, the group stays in its version.",
            MachineWork.Transaction => "That run changed nothing. Once two leaders have ended in it, its command "
                + "fails or its timer is held, and the group continues.",
            _ => "Deploy a build that fixes it.",
        };
}
