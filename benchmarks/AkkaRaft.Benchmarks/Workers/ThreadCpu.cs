using System.Runtime.InteropServices;

namespace AkkaRaft.Benchmarks.Workers;

/// <summary>The CPU clock of the calling thread, for which .NET has no API.</summary>
internal static class ThreadCpu
{
    const int ThreadClock = 3;   // CLOCK_THREAD_CPUTIME_ID

    /// <summary>Always 0 on a system other than Linux.</summary>
    public static long Nanoseconds => OperatingSystem.IsLinux() && GetTime(ThreadClock, out var time) == 0
        ? (time.Seconds * 1_000_000_000L) + time.Nanoseconds : 0;

    [DllImport("libc", EntryPoint = "clock_gettime")]
    static extern int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}
