using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.TestSupport;

/// <summary>Returns each port once, so that a stopped node's port is still free at its next start.</summary>
internal static class FreePort
{
    // Below the kernel's ports for outgoing connections, and below the process tests' (ClusterLauncher's FreePorts).
    const int Lowest = 10_000;
    const int Count = 10_000;

    // Parallel test processes begin far from each other.
    static uint s_next = unchecked((uint)Environment.ProcessId * 2_654_435_761) % Count;

    public static int Next()
    {
        while (true)
        {
            var port = Lowest + (int)(Interlocked.Increment(ref s_next) % Count);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
            }
        }
    }
}
