using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Node;

/// <summary>Measures the heap of this process, and the disk of one node.</summary>
internal sealed class ResourceGauge
{
    static readonly TimeSpan DiskInterval = TimeSpan.FromSeconds(5);

    readonly Throttle _diskReads = new(DiskInterval);
    readonly string? _folder;

    // Taken at once, because its creation also prepares the explanation of a crash for lack of memory. A starting
    // node restores its snapshot before the first reading.
    readonly HeapGauge _heap = ProcessHeap.Gauge;

    Task<(long Free, long Size)>? _reading;
    (long Free, long Size) _disk;

    /// <param name="folder">The node's data folder; null if it has none.</param>
    public ResourceGauge(string? folder)
    {
        _folder = folder;
        if (folder is not null) _disk = SpaceOf(folder);
    }

    /// <summary>Called on the node's thread, which must not wait for a disk that hangs.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "It asks a real disk. The simulation replaces it.")]
    public RaftResources Read()
    {
        if (_reading is { IsCompleted: true } ended)
            (_disk, _reading) = (ended.IsCompletedSuccessfully ? ended.Result : default, null);
        if (_folder is not null && _reading is null && _diskReads.TryPass(TimeProvider.System.GetElapsedTime(0)))
            _reading = Task.Run(() => SpaceOf(_folder));
        return _heap.Read() with { DiskFreeBytes = _disk.Free, DiskBytes = _disk.Size };
    }

    // Windows refuses a network path with an ArgumentException. The space is then unknown.
    static (long Free, long Size) SpaceOf(string folder)
    {
        try
        {
            var drive = new DriveInfo(folder);
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;
        }
    }
}
