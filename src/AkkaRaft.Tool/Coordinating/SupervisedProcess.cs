using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaRaft.Tool;

/// <summary>
/// The child process of <c>lock</c>, with this process's stdio. Until this is disposed, a signal does not end this
/// process: it cancels <see cref="Interrupted"/> before the child starts, and goes to the child afterwards. The child
/// may stop its descendants in its own way; those that it leaves behind get the signal too.
/// </summary>
internal sealed partial class SupervisedProcess : IDisposable
{
    /// <summary>The signals to forward. Their numbers are the same on all Unix systems.</summary>
    static readonly (PosixSignal Signal, int Number)[] Signals =
        [(PosixSignal.SIGHUP, 1), (PosixSignal.SIGINT, 2), (PosixSignal.SIGQUIT, 3), (PosixSignal.SIGTERM, 15)];

    /// <summary>No message is printed for descendants that outlive the child by less than this.</summary>
    static readonly TimeSpan Quiet = TimeSpan.FromSeconds(1);

    readonly Lock _gate = new();
    readonly CancellationTokenSource _interrupted = new();
    readonly PosixSignalRegistration[] _registrations;
    readonly Descendants _descendants = new();
    Process? _child;
    (PosixSignal Signal, int Number)? _lastSignal;
    bool _hasExited;
    bool _isDisposed;

    public SupervisedProcess() => _registrations =
        [.. Signals.Select(one => PosixSignalRegistration.Create(one.Signal, came => OnSignal(came, one.Number)))];

    public CancellationToken Interrupted => _interrupted.Token;

    /// <summary>The shell's exit code for the signal that has interrupted the wait: 128 plus its number.</summary>
    public int InterruptedCode { get; private set; }

    /// <summary>Runs the child, and returns its exit code when no descendant is left.</summary>
    /// <param name="start">The program.</param>
    /// <param name="kill">Kills the child and its descendants at once: they get no time to clean up.</param>
    /// <exception cref="OperationCanceledException">A signal has come, and the child was not started.</exception>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public async Task<int> Run(ProcessStartInfo start, CancellationToken kill)
    {
        start.FileName = OnPath(start.FileName);
        if (!OperatingSystem.IsWindows()) StopIgnoringBrokenPipes();
        Process child;
        lock (_gate)
        {
            Interrupted.ThrowIfCancellationRequested();
            child = _child = Process.Start(start)!;
        }

        var exited = child.WaitForExitAsync(CancellationToken.None);
        var killed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var killing = kill.Register(() =>
        {
            KillTree(child);
            KillOrphans();
            killed.SetResult();
        });
        var ended = Task.WhenAny(_descendants.WhenGone(child.Id, exited), killed.Task).Unwrap();
        await exited;
        lock (_gate)
        {
            _hasExited = true;
            ForwardSignal(child);
        }

        if (await Task.WhenAny(ended, Task.Delay(Quiet, CancellationToken.None)) != ended)
        {
            StderrLogger.Say("The command has ended, but the lock is held until the processes that it started end too"
                + (_descendants.Find() is [_, ..] left ? $": {string.Join(' ', left)}." : "."));
        }

        await ended;
        return child.ExitCode;
    }

    public void Dispose()
    {
        Array.ForEach(_registrations, registration => registration.Dispose());
        lock (_gate) _isDisposed = true;
        _child?.Dispose();
        _descendants.Dispose();
        _interrupted.Dispose();
    }

    /// <summary>Searches PATH as a shell does. .NET would prefer a file in the working folder.</summary>
    static string OnPath(string program)
    {
        const int NoSuchFile = 2;
        const UnixFileMode Executable =
            UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (OperatingSystem.IsWindows()) return program;
        if (program.Contains('/', StringComparison.Ordinal)) return Path.GetFullPath(program);
        foreach (var folder in (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin").Split(':'))
        {
            var path = Path.GetFullPath(Path.Combine(folder, program));
            if (File.Exists(path) && (File.GetUnixFileMode(path) & Executable) != 0) return path;
        }

        throw new Win32Exception(NoSuchFile);
    }

    /// <summary>
    /// .NET ignores SIGPIPE. A child would inherit that, and its pipelines would not end with their readers. A handler
    /// is not inherited, and one that does nothing has the same effect on this process.
    /// </summary>
    static void StopIgnoringBrokenPipes()
    {
        const int BrokenPipe = 13;
        SetHandler(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));
    }

    static void KillTree(Process child)
    {
        try
        {
            child.Kill(entireProcessTree: true);
        }
        catch (Exception denied) when (denied is AggregateException or Win32Exception)
        {
            StderrLogger.Say($"Process {child.Id} or a descendant cannot be killed, and runs without the lock: "
                + $"{denied.GetBaseException().Message}. Stop it yourself.");
        }
    }

    /// <summary>A process may fork between a scan and its kill, so this repeats until it finds no new one.</summary>
    void KillOrphans()
    {
        const int Kill = 9, NotPermitted = 1;
        HashSet<int> seen = [];
        for (var hasKilled = true; hasKilled;)
        {
            hasKilled = false;
            foreach (var id in _descendants.Find().Where(seen.Add))
            {
                if (SendSignal(id, Kill) == 0 || Marshal.GetLastPInvokeError() != NotPermitted) hasKilled = true;
                else StderrLogger.Say($"Process {id} cannot be killed, and runs without the lock. Stop it yourself.");
            }
        }
    }

    void OnSignal(PosixSignalContext context, int number)
    {
        context.Cancel = true;
        lock (_gate)
        {
            if (_isDisposed) return;
            if (_child is null)
            {
                InterruptedCode = 128 + number;
                _ = _interrupted.CancelAsync();
            }
            else
            {
                _lastSignal = (context.Signal, number);
                ForwardSignal(_child);
            }
        }
    }

    void ForwardSignal(Process child)
    {
        if (_lastSignal is not var (signal, number)) return;
        var receivers = _hasExited ? _descendants.Find() : child.HasExited ? [] : [child.Id];
        foreach (var id in receivers.Where(id => !ReachesAnyway(id, signal))) _ = SendSignal(id, number);
    }

    /// <summary>Whether the terminal signals the process itself. A second Ctrl-C often means abort.</summary>
    static bool ReachesAnyway(int id, PosixSignal signal) => OperatingSystem.IsWindows()
        || (signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && GroupOf(id) == OwnGroup()
            && Enumerable.Range(0, 3).Any(descriptor => ForegroundGroupOf(descriptor) == OwnGroup()));

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    private static partial int ForegroundGroupOf(int descriptor);

    [LibraryImport("libc", EntryPoint = "getpgid")]
    private static partial int GroupOf(int processId);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    private static partial int OwnGroup();
}
