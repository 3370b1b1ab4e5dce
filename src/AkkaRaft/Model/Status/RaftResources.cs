namespace AkkaRaft;

/// <summary>How much of its memory and its disk a node has left. What is unknown is 0.</summary>
/// <param name="HeapBytes">The managed heap of the node's process, without garbage.</param>
/// <param name="HeapLimit">The size at which that heap ends the process.</param>
/// <param name="DiskFreeBytes">The free space on the disk of the node's data folder.</param>
/// <param name="DiskBytes">The size of that disk.</param>
internal sealed record RaftResources(long HeapBytes, long HeapLimit, long DiskFreeBytes, long DiskBytes)
{
    /// <summary>Nothing is known.</summary>
    public static RaftResources Unknown { get; } = new(0, 0, 0, 0);

    /// <summary>Whether the heap is large enough for a warning.</summary>
    public bool IsHeapHigh => HeapLimit > 0 && HeapBytes >= 0.6 * HeapLimit;

    /// <summary>Whether the heap is so large that a transactional leader refuses to grow the state.</summary>
    public bool IsHeapFull => HeapLimit > 0 && HeapBytes >= 0.75 * HeapLimit;

    /// <summary>Whether less than a tenth of the disk is free, and less than 10 GiB.</summary>
    public bool IsDiskLow => DiskFreeBytes < Math.Min(DiskBytes / 10, 10L << 30);
}
