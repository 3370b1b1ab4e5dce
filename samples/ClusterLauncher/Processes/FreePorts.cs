namespace AkkaRaft.Samples.ClusterLauncher.Processes;

internal static class FreePorts
{
    // Below the ephemeral ports (from 32768 on Linux).
    const int Lowest = 20_000;
    const int Highest = 32_000;

    static readonly PortRange s_range = new(Lowest, Highest - Lowest);

    public static int InARow(int count) => s_range.InARow(count) ?? throw new InvalidOperationException(
        $"No {count} free ports in a row were found on 127.0.0.1 between {Lowest} and {Highest}. Name some with "
        + "--base-port.");

    public static bool IsFree(int port) => PortRange.IsFree(port);
}
