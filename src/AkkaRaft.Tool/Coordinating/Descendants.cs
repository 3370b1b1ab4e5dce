using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace AkkaRaft.Tool;

/// <summary>Tracks the processes that a child starts, also after its exit. Create it before the child.</summary>
/// <remarks>
/// <para>On Linux this process becomes a subreaper, so it adopts each orphan. Every live descendant then has an
/// ancestor that is a child of this process, and a child stays in /proc until it is reaped here. So a scan that finds
/// no child proves that none is left, however they fork and exit during the scan.</para>
/// <para>Other systems have no subreaper, and /proc may hide the processes of other users. So all descendants also
/// inherit a pipe, which is open until the last one has exited or closed it.</para>
/// </remarks>
internal sealed partial class Descendants : IDisposable
{
    const int SetChildSubreaper = 36;
    const int NoHang = 1;

    readonly AnonymousPipeServerStream _pipe = new(PipeDirection.In, HandleInheritability.Inheritable);
    readonly Channel<bool> _exits = Channel.CreateBounded<bool>(1);
    readonly PosixSignalRegistration? _onExit;

    // Children from before exec, such as the tee in "> >(tee log)", which waits for this process.
    readonly int[] _inherited = [.. ByParent()[Environment.ProcessId]];

    public Descendants()
    {
        if (!OperatingSystem.IsLinux()) return;
        // If an emulator refuses this, the pipe remains.
        _ = Control(SetChildSubreaper, 1, 0, 0, 0);
        _onExit = PosixSignalRegistration.Create(PosixSignal.SIGCHLD, _ => _exits.Writer.TryWrite(true));
    }

    /// <summary>The ids of the child and its descendants, parents first. Empty outside Linux.</summary>
    public List<int> Find()
    {
        var byParent = ByParent();
        var found = byParent[Environment.ProcessId].Except(_inherited).ToList();
        for (var next = 0; next < found.Count; next++) found.AddRange(byParent[found[next]]);
        return found;
    }

    /// <summary>Reaps orphans as they exit, and completes when no descendant is left.</summary>
    /// <param name="child">The child's id. .NET reaps this process, and aborts if other code does.</param>
    /// <param name="exited">Completes when .NET has done so.</param>
    public async Task WhenGone(int child, Task exited)
    {
        _pipe.DisposeLocalCopyOfClientHandle();
        _ = exited.ContinueWith(_ => _exits.Writer.TryWrite(true), TaskScheduler.Default);
        while (true)
        {
            var isReaped = exited.IsCompleted;
            var left = Find();
            if (isReaped && left.Count == 0) break;
            var reaped = left.Count(id => (isReaped || id != child) && Reap(id, 0, NoHang) > 0);
            if (reaped == 0) await _exits.Reader.ReadAsync();
        }

        await _pipe.CopyToAsync(Stream.Null);
    }

    public void Dispose()
    {
        _onExit?.Dispose();
        _pipe.Dispose();
    }

    static ILookup<int, int> ByParent() => (OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc") : [])
        .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id) ? id : 0)
        .Where(id => id > 0).ToLookup(ParentOf);

    /// <returns>0 if the process is gone or hidden.</returns>
    static int ParentOf(int id)
    {
        try
        {
            // "ID (NAME) STATE PARENT ...", and the name may contain anything.
            return File.ReadAllText($"/proc/{id}/stat").Split(')')[^1].Split(' ') is [_, _, var parent, ..]
                ? int.Parse(parent, CultureInfo.InvariantCulture)
                : 0;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static partial int Reap(int processId, nint status, int options);
}
