using AkkaRaft.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Storage;

/// <summary>Names a snapshot folder's files, and reads and writes the directory file that lists them.</summary>
internal static class SnapshotNames
{
    /// <summary>The file holds a CRC32 (little-endian), followed by a SnapshotDirectory of raft.proto.</summary>
    public const string Directory = "snapshots";

    const string Slot = "snapshot-";
    const string Tables = "tables-";

    public static string OfSlot(int number) => string.Create(CultureInfo.InvariantCulture, $"{Slot}{number}");

    public static string OfTables(int number) => string.Create(CultureInfo.InvariantCulture, $"{Tables}{number}");

    /// <exception cref="IOException">The folder cannot be read.</exception>
    public static IEnumerable<int> SlotsIn(IDiskFolder folder) => NumbersIn(folder, Slot, OfSlot);

    /// <exception cref="IOException">The folder cannot be read.</exception>
    public static IEnumerable<int> TablesIn(IDiskFolder folder) => NumbersIn(folder, Tables, OfTables);

    /// <summary>Reads the stored list of snapshots; null if the file does not exist.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is corrupt, or a newer release wrote it.</exception>
    public static SnapshotDirectory? ReadDirectory(IDiskFolder folder) =>
        CheckedFile.ReadAll(folder, Directory) is { } bytes
            ? SnapshotFormat.Read(
                Parser<Serialization.Proto.SnapshotDirectory>.Read(CheckedFile.Unseal(bytes,
                    Path.Combine(folder.Path, Directory))))
            : null;

    public static void WriteDirectory(IDiskFolder folder, SnapshotDirectory directory, Action<Exception?> done) =>
        folder.Replace(Directory, CheckedFile.Seal(SnapshotFormat.Write(directory).ToByteArray()), done);

    static IEnumerable<int> NumbersIn(IDiskFolder folder, string prefix, Func<int, string> nameOf)
    {
        foreach (var name in folder.List())
        {
            if (name.StartsWith(prefix, StringComparison.Ordinal)
                && int.TryParse(name.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture,
                    out var number) && nameOf(number) == name) yield return number;
        }
    }
}
