using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace AkkaRaft.Transport;

/// <summary>
/// The file descriptors that incoming connections leave to the rest of the process: a quarter of its limit, at most
/// 1,024. Without any, the log cannot open its next file and the runtime cannot load an assembly.
/// </summary>
/// <remarks>
/// Unix hands out the lowest free descriptor. So a socket's number tells how many are in use, by whichever part of the
/// process, and nothing has to be counted.
/// </remarks>
/// <param name="Limit">Descriptors are below this number.</param>
internal readonly record struct DescriptorReserve(long Limit)
{
    const int Largest = 1024;

    public long Size => Math.Min(Limit / 4, Largest);

    /// <summary>Uses the limit of <c>ulimit -n</c>. Windows has none.</summary>
    public static DescriptorReserve OfProcess()
    {
        var openFiles = OperatingSystem.IsLinux() ? 7 : 8;   // RLIMIT_NOFILE
        var softAndHard = new nuint[2];
        return new DescriptorReserve(OperatingSystem.IsWindows() || getrlimit(openFiles, softAndHard) != 0
            ? long.MaxValue
            : long.CreateSaturating(softAndHard[0]));
    }

    public bool Contains(Socket socket) => socket.Handle >= Limit - Size;

    [DllImport("libc")]
    static extern int getrlimit(int resource, [Out] nuint[] limits);
}
