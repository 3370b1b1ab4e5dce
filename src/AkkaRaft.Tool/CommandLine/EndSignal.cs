using System.Runtime.InteropServices;

namespace AkkaRaft.Tool;

/// <summary>Catches SIGINT (Ctrl-C) and SIGTERM. Until this is disposed, they do not end the process.</summary>
public sealed class EndSignal : IDisposable
{
    readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly PosixSignalRegistration _interrupt;
    readonly PosixSignalRegistration _term;

    /// <summary>Registers the handlers.</summary>
    public EndSignal()
    {
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        _term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
    }

    /// <summary>Completes at the first signal.</summary>
    public Task Came => _received.Task;

    /// <inheritdoc />
    public void Dispose()
    {
        _interrupt.Dispose();
        _term.Dispose();
    }

    void OnSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _received.TrySetResult();
    }
}
