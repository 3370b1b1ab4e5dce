using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.TestSupport;

/// <summary>Returns each port once, and none that a parallel test process gets.</summary>
internal static class FreePort
{
    // Below the kernel's ports for outgoing connections, and below the process tests' (ClusterLauncher's FreePorts).
    static readonly PortRange s_range = new(lowest: 10_000, length: 10_000);

    public static int Next() => s_range.InARow(1) ?? throw new InvalidOperationException("No port is free.");
}
