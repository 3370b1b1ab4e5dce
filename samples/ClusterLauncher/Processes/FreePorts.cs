using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

internal static class FreePorts
{
    // Below the ephemeral ports (from 32768 on Linux).
    const int Lowest = 20_000;
    const int Highest = 32_000;

    static readonly Lock s_gate = new();

    // Different for each process.
    static int s_next = Lowest + (int)(unchecked((uint)Environment.ProcessId * 2_654_435_761) % (Highest - Lowest));

    /// <summary>Returns no port twice, so a stopped node keeps its own.</summary>
    public static int InARow(int count)
    {
        for (var attempt = 0; attempt < 1000; attempt++)
        {
            var first = Take(count);
            if (Enumerable.Range(first, count).All(IsFree)) return first;
        }

        throw new InvalidOperationException(
            $"No {count} free ports in a row were found on 127.0.0.1 between {Lowest} and {Highest}. Name some with "
            + "--base-port.");
    }

    static int Take(int count)
    {
        lock (s_gate)
        {
            var first = s_next + count > Highest ? Lowest : s_next;
            s_next = first + count;
            return first;
        }
    }

    public static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
