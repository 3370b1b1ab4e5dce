using System.Collections.Concurrent;
using System.IO.MemoryMappedFiles;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A memory-mapped file that records which handler is running. A stack overflow ends the process without a chance to
/// log anything, but the operating system keeps the page, so the next start can name the entry. The file is never
/// synced, and is used only for diagnostics.
/// </summary>
/// <remarks>
/// Layout: the running work (8 bytes: its number, and its kind in the lowest byte); the work in which the previous
/// process ended (8 bytes); the last handler's type name in UTF-8, zero-terminated.
/// </remarks>
internal sealed class HandlerMarker : IDisposable
{
    const int Size = 1024;
    const int PreviousAt = 8;
    const int NameAt = 16;

    readonly ConcurrentDictionary<Type, byte[]> _names = [];
    readonly string _path;
    readonly MemoryMappedViewAccessor _view;
    Type? _named;

    /// <exception cref="IOException">The file cannot be written or mapped.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public HandlerMarker(string path)
    {
        _path = path;
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite,
            FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        var page = new byte[Size];
        file.ReadAtLeast(page, Size, throwOnEndOfStream: false);
        var running = BitConverter.ToInt64(page);
        IsRepeated = running != 0 && running == BitConverter.ToInt64(page, PreviousAt);
        LastCrash = Explain((MachineWork)(running & 0xFF), running >> 8,
            Encoding.UTF8.GetString(page.AsSpan(NameAt)).Split('\0')[0]);

        // Writing the page allocates its block. A store into a sparse page on a full disk would kill the process.
        Array.Clear(page);
        BitConverter.TryWriteBytes(page.AsSpan(PreviousAt), running);
        file.Position = 0;
        file.Write(page);
        using var mapped = MemoryMappedFile.CreateFromFile(file, null, 0, MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None, leaveOpen: true);
        _view = mapped.CreateViewAccessor(0, Size);
    }

    /// <summary>Describes what the previous process was running when it ended; null if nothing.</summary>
    public string? LastCrash { get; }

    /// <summary>Whether the last two processes ended in the same work, which suggests a crash loop.</summary>
    public bool IsRepeated { get; }

    public void Write(MachineWork work, long number, Type? type)
    {
        if (type is not null && type != _named)
        {
            var name = _names.GetOrAdd(_named = type,
                static of => [.. Encoding.UTF8.GetBytes(of.ToString()).Take(Size - NameAt - 1), 0]);
            _view.WriteArray(NameAt, name, 0, name.Length);
        }

        _view.Write(0, (number << 8) | (byte)work);
    }

    /// <summary>Deletes the file. Call it after the state machine has stopped.</summary>
    public void Dispose()
    {
        // The folder may belong to another process by the time of a second call.
        if (_view.SafeMemoryMappedViewHandle.IsClosed) return;
        try
        {
            Write(MachineWork.None, 0, null);
            // Unmapped first: the accessor would sync the page.
            _view.SafeMemoryMappedViewHandle.Dispose();
            _view.Dispose();
            File.Delete(_path);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // A leftover file is harmless: it records that nothing was running.
        }
    }

    string? Explain(MachineWork work, long number, string type) =>
        work == MachineWork.None || !Enum.IsDefined(work) ? null
        : $"{(IsRepeated ? "its last two processes" : "its previous process")} ended in "
        + $"{MachineActivity.Describe(work, number, type)}. Unless it was killed from outside, that code overflows the "
        + "stack, exhausts the memory, hangs or exits the process. No data is lost. "
        + (work is MachineWork.Command or MachineWork.Entry
            ? "Every node runs this entry again at each start: deploy a build that completes it, or refuses the "
            + $"command by its result. akkaraft log DIR --from {number} --to {number} prints the entry."
            : "Deploy a build that fixes it.");
}
