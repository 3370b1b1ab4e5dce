using System.Diagnostics;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary>A child process with captured output. It is killed when this process ends.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    readonly Process _process;
    readonly TaskCompletionSource<int> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    ChildProcess(ProcessStartInfo start, OutputLog output, OutputLog errors, Action<string>? onOutput)
    {
        Output = output;
        Errors = errors;
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, e) =>
        {
            if (e.Data is null) return;
            output.Add(e.Data);
            onOutput?.Invoke(e.Data);
        };
        _process.ErrorDataReceived += (_, e) =>
        {
            if (e.Data is not null) errors.Add(e.Data);
        };
    }

    public int Id { get; private set; }

    public OutputLog Output { get; }

    public OutputLog Errors { get; }

    public StreamWriter Input => _process.StandardInput;

    /// <summary>The exit code (128 + a signal's number), when all output is read.</summary>
    public Task<int> Exited => _exited.Task;

    public bool HasExited => _process.HasExited;

    /// <summary>Whether it was killed, or asked to terminate, while it ran.</summary>
    public bool WasStopped { get; private set; }

    /// <summary>Without <paramref name="input"/> its stdin is closed.</summary>
    public static ChildProcess Start(ProcessStartInfo start, OutputLog? errors = null, bool input = false,
        Action<string>? onOutput = null)
    {
        start.UseShellExecute = false;
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        // The child has our encoding; .NET would assume UTF-8.
        if (!OperatingSystem.IsWindows()) start.StandardErrorEncoding = Console.Error.Encoding;
        var child = new ChildProcess(start, new OutputLog(kept: 100_000), errors ?? new OutputLog(), onOutput);
        child._process.Start();
        child.Id = child._process.Id;
        ChildGuard.Watch(child.Id);
        child._process.BeginOutputReadLine();
        child._process.BeginErrorReadLine();
        if (!input) child._process.StandardInput.Close();
        _ = child.AwaitExit();
        return child;
    }

    public void Kill()
    {
        WasStopped |= !_process.HasExited;
        if (!_process.HasExited) _process.Kill();
    }

    public void Terminate()
    {
        WasStopped |= !_process.HasExited;
        Signal(Signals.Terminate);
    }

    public void Interrupt() => Signal(Signals.Interrupt);

    public void Pause() => Signal(Signals.Stop);

    public void Resume() => Signal(Signals.Continue);

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        Kill();
        await Exited;
    }

    async Task AwaitExit()
    {
        await _process.WaitForExitAsync();
        ChildGuard.Forget(Id);
        var because = $"process {Id} has ended with exit code {_process.ExitCode}";
        Output.Close(because);
        Errors.Close(because);
        _exited.TrySetResult(_process.ExitCode);
    }

    // After the exit, the process id may have been reused.
    void Signal(Action<int> send)
    {
        if (!_process.HasExited) send(Id);
    }
}
