using AkkaRaft.Journals;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// Reads one stopped node's journals and snapshot straight from its files, with the replay logic of the journal actors.
/// Unlike <see cref="OfflineStores" />, it needs no actor system and never writes: opening the WAL through its plug-in
/// would begin a new segment.
/// </summary>
internal sealed class StoredNode(WalScan wal, ulong number, GroupId group)
{
    const int StepBytes = 1024 * 1024;

    /// <summary>Scans the WAL as a start would, without its abandoned groups. The caller closes the scan.</summary>
    public static WalScan Scan(DataFolder data) => WalScan.Read(data.Log,
        contents => contents.Remove((owner, number) => WalStorage.IsAbandoned(data, owner, number)));

    /// <summary>The snapshot that a start would use: a table file may be newer than the listed one.</summary>
    public static SnapshotSlot? Newest(IDiskFolder folder, SnapshotSlot? named)
    {
        if (named?.Tables is null) return named;
        using var file = OpenTables(folder, named);
        return TableVersion.Recover(file, named).Slot;
    }

    /// <summary>Reads a snapshot's bytes in verified pieces, each valid until the next one is read.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Pieces(IDiskFolder folder, SnapshotSlot slot) =>
        slot.Tables is null ? PlainPieces(folder, slot) : TablePieces(folder, slot);

    static TableFile OpenTables(IDiskFolder folder, SnapshotSlot slot) =>
        new(slot.Tables!.Value.File, folder, RowFileMode.ReadOnly, new TableCorruption(TimeProvider.System));

    static IEnumerable<ReadOnlyMemory<byte>> TablePieces(IDiskFolder folder, SnapshotSlot slot)
    {
        using var file = OpenTables(folder, slot);
        foreach (var piece in new TableStream(TableVersion.Recover(file, slot).Version, StepBytes / 16).Pieces())
            yield return piece;
    }

    static IEnumerable<ReadOnlyMemory<byte>> PlainPieces(IDiskFolder folder, SnapshotSlot slot)
    {
        var name = SnapshotNames.OfSlot(slot.Number);
        using var file = new SnapshotFile(folder.Open(name), Path.Combine(folder.Path, name), slot);
        var buffer = new byte[Math.Max(StepBytes, slot.ChunkBytes)];
        for (var (at, length) = (0L, 0); at < slot.Snapshot.Length; at += length)
            yield return buffer.AsMemory(0, length = file.ReadBlocks(buffer, at).Length);
    }

    public LogJournalRecovered ReadLog()
    {
        var replay = new SalvagingReplay();
        string? contradiction = null;
        foreach (var (stored, sequence) in Events(JournalKind.Log))
        {
            if (stored is MissingEvents missing) replay.Miss(missing);
            else contradiction ??= replay.Add((JournalEvent)stored, sequence);
        }

        return (replay.End(out var log) ?? contradiction) is { } reason
            ? throw new JournalRefusedException($"the log of group {group} contradicts itself: {reason}",
                Remedies.OfLostEnd)
            : log;
    }

    public TermJournalRecovered ReadTerm(VoteCopy? copy, string votePath)
    {
        var replay = new TermReplay();
        foreach (var (stored, _) in Events(JournalKind.Term)) replay.Add(stored);
        return replay.End(copy, votePath);
    }

    IEnumerable<(object Event, long Sequence)> Events(JournalKind kind)
    {
        if (wal.Contents.Find(number, kind) is not { } stream) yield break;
        foreach (var (stored, sequence, _) in new EventReader(stream, stream.Name).Read())
        {
            // A gap that the scan did not find means that the files have changed since.
            if (stored is MissingEvents gap && gap.What != stream.Corruption)
                throw gap.Cause ?? new IOException($"the WAL has changed during the check: {gap.What}");
            var one = stored as SerializedEvent;
            yield return (one is null ? stored : RaftJournalSerializer.Read(one.Payload, one.Manifest), sequence);
        }
    }
}
