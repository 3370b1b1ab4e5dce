namespace AkkaRaft.TestSupport;

/// <summary>A part of a status, for tests that have only the library's public API.</summary>
internal sealed record UsedResources(long HeapBytes, long HeapLimit, bool IsHeapHigh, long DiskBytes)
{
    public static UsedResources Of(RaftStatus status) => new(status.Resources.HeapBytes, status.Resources.HeapLimit,
        status.Resources.IsHeapHigh, status.Resources.DiskBytes);
}
