using AkkaRaft.Offline;
using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>A node's data folder: the real log, marker files, vote and snapshots are stored in it.</summary>
/// <param name="make">Makes a folder, by its path.</param>
internal sealed class SimulatedDataFolder(Func<string, SimulatedFolder> make) : IDataFolder
{
    public const string LogPath = "data/+log";

    readonly SortedDictionary<string, SimulatedFolder> _folders = new(StringComparer.Ordinal);

    public IEnumerable<SimulatedFolder> Folders => _folders.Values;

    public SimulatedFolder Log => At(LogPath);

    /// <summary>Small files, so that a run has many.</summary>
    public SegmentLogOptions LogOptions { get; } =
        new() { FirstSegment = 64 * 1024, LargestSegment = 256 * 1024, MovedAtOnce = 16 * 1024 };

    IDiskFolder IDataFolder.Log => Log;

    public SimulatedFolder Group(GroupId group) => At($"data/{group}");

    public SimulatedFolder Snapshots(GroupId group) => At($"data/{group}/snapshots");

    public IDisposable? LockLog() => null;

    public bool IsEmptied(GroupId group) => true;

    IDiskFolder IDataFolder.Group(GroupId group) => Group(group);

    IDiskFolder IDataFolder.Snapshots(GroupId group) => Snapshots(group);

    /// <summary>Why a power cut would damage a snapshot; null if it would not, or is corrupt on purpose.</summary>
    public string? WhyNotIntact(GroupId group, SnapshotSlot slot)
    {
        if (slot.Tables is { File: var number }) return WhyNotInTables(group, slot, SnapshotNames.OfTables(number));
        var name = SnapshotNames.OfSlot(slot.Number);
        if (Snapshots(group).Find(name) is not { } file) return Lost.Contains(name) ? null : "its file is not there";
        if (file.IsCorrupt) return null;
        if (!file.IsDurable) return "its file is not synced";
        try
        {
            using var reader = new SnapshotFile(new SimulatedFile.Handle(file), name, slot);
            var checksum = SnapshotChecksum.Of(reader.Read(0, (int)slot.Snapshot.Length).Span);
            return checksum == slot.Snapshot.Checksum ? null : $"its file has the checksum {checksum:x16}";
        }
        catch (InvalidDataException wrong)
        {
            return wrong.Message;
        }
    }

    /// <summary>The names of the files that were deleted on purpose.</summary>
    public HashSet<string> Lost { get; } = [];

    /// <summary>Corrupts a block of a file of one of its folders.</summary>
    public void Corrupt(SimulatedFolder folder, string name, int block, Corruption how, SimulationRandom random)
    {
        folder.Find(name)!.Corrupt(block, how, random);
        if (how != Corruption.Deletion) return;
        folder.Lose(name);
        Lost.Add(name);
    }

    // The file may be newer than the listed snapshot, and only its latest version says what it should have.
    string? WhyNotInTables(GroupId group, SnapshotSlot slot, string name)
    {
        var folder = Snapshots(group);
        if (folder.FindRows(name) is not { } file) return Lost.Contains(name) ? null : "its file is not there";
        if (!file.Keeps(slot.Snapshot.Last.Index.Value)) return "its version is not kept";
        if (file.IsCorrupt) return null;
        try
        {
            var (latest, checksum) = (StoredNode.Newest(folder, slot)!, new SnapshotChecksum());
            foreach (var piece in StoredNode.Pieces(folder, latest)) checksum.Append(piece.Span);
            return checksum.Value == latest.Snapshot.Checksum ? null : $"it has the checksum {checksum.Value:x16}";
        }
        catch (InvalidDataException wrong)
        {
            return wrong.Message;
        }
    }

    SimulatedFolder At(string path) =>
        _folders.TryGetValue(path, out var folder) ? folder : _folders[path] = make(path);
}
