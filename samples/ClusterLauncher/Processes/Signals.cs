using System.ComponentModel;
using System.Runtime.InteropServices;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary>POSIX signals that <see cref="System.Diagnostics.Process"/> cannot send.</summary>
internal static class Signals
{
    // macOS and Linux have different numbers.
    static readonly int s_stop = OperatingSystem.IsMacOS() ? 17 : 19;
    static readonly int s_continue = OperatingSystem.IsMacOS() ? 19 : 18;

    public static void Terminate(int processId) => Send(processId, 15);

    public static void Interrupt(int processId) => Send(processId, 2);

    /// <summary>On Linux, waits up to ten seconds until the process has stopped.</summary>
    public static void Stop(int processId)
    {
        Send(processId, s_stop);
        // The signal goes to the main thread, which stops the others once it is scheduled. Until then they keep
        // serving: on a busy machine, long enough for a follower to acknowledge a write.
        if (OperatingSystem.IsLinux()) SpinWait.SpinUntil(() => !IsRunning(processId), TimeSpan.FromSeconds(10));
    }

    public static void Continue(int processId) => Send(processId, s_continue);

    static bool IsRunning(int processId)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/stat").Split(") ")[^1] is ['R' or 'S' or 'D', ..];
        }
        catch (IOException)
        {
            // It has exited.
            return false;
        }
    }

    static void Send(int processId, int signal)
    {
        if (OperatingSystem.IsWindows())
            throw new PlatformNotSupportedException("Windows has no signals but the one that kills: run the launcher "
                + "on Linux, macOS or in WSL.");
        const int noSuchProcess = 3;
        if (SendSignal(processId, signal) == 0) return;
        var error = Marshal.GetLastPInvokeError();
        if (error != noSuchProcess)
            throw new Win32Exception(error,
                $"Signal {signal} could not be sent to process {processId}: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    static extern int SendSignal(int processId, int signal);
}
