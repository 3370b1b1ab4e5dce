using AkkaRaft.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Storage;

/// <summary>The names of a folder's snapshot files, and the file that says which of them count.</summary>
internal static class SnapshotNames
{
    /// <summary>The CRC32 of what follows (little-endian), and a SnapshotDirectory of raft.proto.</summary>
    public const string Directory = "snapshots";

    const string Slot = "snapshot-";
    const string Tables = "tables-";

    public static string OfSlot(int number) => string.Create(CultureInfo.InvariantCulture, $"{Slot}{number}");

    public static string OfTables(int number) => string.Create(CultureInfo.InvariantCulture, $"{Tables}{number}");

    /// <exception cref="IOException">The folder cannot be read.</exception>
    public static IEnumerable<int> SlotsIn(IDiskFolder folder) => NumbersIn(folder, Slot, OfSlot);

    /// <exception cref="IOException">The folder cannot be read.</exception>
    public static IEnumerable<int> TablesIn(IDiskFolder folder) => NumbersIn(folder, Tables, OfTables);

    /// <summary>Null if there is none.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is damaged, or of a newer release.</exception>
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
