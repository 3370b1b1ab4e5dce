using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Diagnostics;

/// <summary>
/// A real node's trace. Each line is one unbuffered write(2): the kernel has it before the node continues. A failed
/// write ends the trace, not the node.
/// </summary>
internal sealed class TraceFile(SafeFileHandle file, string path, TraceLines lines, Action<string> report)
    : ITraceSink, IDisposable
{
    const int FromEnd = 2;

    long _length = RandomAccess.GetLength(file);
    bool _ended;

    public string Path => path;

    /// <summary>
    /// Opens the file to append. Truncates an incomplete last line, as the killed node never acted on that event.
    /// Renames a file from an earlier boot, as the clock has restarted. <paramref name="report"/> gets a message for
    /// each.
    /// </summary>
    /// <exception cref="IOException">The file is unusable, in use, or not a trace.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static TraceFile Open(string path, TimeProvider time, Action<string> report)
    {
        path = System.IO.Path.GetFullPath(path);
        Storage.PrivateFiles.CreateFolder(System.IO.Path.GetDirectoryName(path) ?? path);
        var file = Hold(path);
        try
        {
            var end = TraceEnd.Of(file, path);
            if (end.Stamp > TraceLines.Now(time))
            {
                var aside = $"{path}.{end.Stamp}";
                file.Dispose();
                Storage.DurableRename.Move(path, aside, overwrite: false);
                report($"The trace {path} is of an earlier boot of this machine, and its clock restarted: the trace "
                    + $"is {aside} now, and a new one begins.");
                file = Hold(path);
                end = TraceEnd.OfNothing;
            }

            if (end.Length < RandomAccess.GetLength(file))
            {
                RandomAccess.SetLength(file, end.Length);
                report($"The last line of the trace {path} was incomplete, and was removed: the process had ended "
                    + "before the node acted on it.");
            }

            if (!OperatingSystem.IsWindows() && Seek(file, 0, FromEnd) < 0)
                throw new IOException($"{path} cannot be appended to: {LastError()}");
            return new TraceFile(file, path, new TraceLines(time, end.Stamp), report);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <inheritdoc />
    public void Write(NodeId node, TraceEvent @event)
    {
        if (_ended) return;
        var line = lines.Next(node, @event);
        var problem = TryWrite(line);
        if (problem is null) _length += line.Length;
        else End(node, line, problem);
    }

    /// <inheritdoc />
    public void Dispose()
    {
        _ended = true;
        file.Dispose();
    }

    // No second call for the rest of a line: the process could be killed in between.
    string? TryWrite(ReadOnlySpan<byte> line)
    {
        if (OperatingSystem.IsWindows()) return TryWriteOnWindows(line);
        var written = WriteTo(file, in MemoryMarshal.GetReference(line), line.Length);
        return written == line.Length ? null : written < 0 ? LastError()
            : $"only {written} of {line.Length} bytes were written";
    }

    string? TryWriteOnWindows(ReadOnlySpan<byte> line)
    {
        try
        {
            RandomAccess.Write(file, line, _length);
            return null;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return failed.Message;
        }
    }

    void End(NodeId node, ReadOnlySpan<byte> line, string problem)
    {
        _ended = true;
        var lost = System.Text.Encoding.UTF8.GetString(line).TrimEnd();
        try
        {
            RandomAccess.SetLength(file, _length);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // The next start truncates the partial line.
        }

        file.Dispose();
        report($"The trace {Path} of node {node} ends too early: a line could not be written ({problem}). Missing are "
            + $"{Start(lost)} and all later events of this process; the node itself continues. Correct the cause, and "
            + "move the file elsewhere before you restart the node: a trace with a gap cannot be checked.");
    }

    static string Start(string line) => line.Length <= 200 ? line : line[..200] + "...";

    static SafeFileHandle Hold(string path)
    {
        Storage.PrivateFiles.Prepare(path);
        return File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    static string LastError() => new Win32Exception(Marshal.GetLastPInvokeError()).Message;

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    static extern nint WriteTo(SafeFileHandle file, in byte bytes, nint count);

    [DllImport("libc", EntryPoint = "lseek", SetLastError = true)]
    static extern long Seek(SafeFileHandle file, long offset, int from);
}
