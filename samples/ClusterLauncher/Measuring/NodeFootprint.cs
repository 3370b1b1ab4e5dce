using System.Diagnostics;
using System.Globalization;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

/// <summary>A node's memory and disk use, in 10^6 bytes. The memory is 0 if the node is not running.</summary>
internal static class NodeFootprint
{
    public static double Resident(HashmapNode node) => Of(node, process => process.WorkingSet64);

    /// <summary>Since the start or <see cref="ForgetPeak"/>.</summary>
    public static double Peak(HashmapNode node) => Of(node, process => process.PeakWorkingSet64);

    /// <summary>On Linux only.</summary>
    public static void ForgetPeak(HashmapNode node)
    {
        // proc(5): 5 resets the peak resident set size.
        if (OperatingSystem.IsLinux() && node.IsAlive) File.WriteAllText($"/proc/{node.Process!.Id}/clear_refs", "5");
    }

    public static double Disk(HashmapNode node, string files) =>
        Directory.Exists(node.DataFolder) ? FileSizes.Under(node.DataFolder, files) / 1e6 : 0;

    public static string Describe(HashmapNode node) => string.Create(CultureInfo.InvariantCulture,
        $"log {Disk(node, "*.log"):0} MB, all files {Disk(node, "*"):0} MB, memory {Resident(node):0} MB");

    static double Of(HashmapNode node, Func<Process, long> bytes)
    {
        if (node.Process is not { HasExited: false } process) return 0;
        using var running = Process.GetProcessById(process.Id);
        return bytes(running) / 1e6;
    }
}
