using AkkaRaft.Journals;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>Reads one stopped node's journals and snapshot from its files, and writes nothing.</summary>
internal sealed class StoredNode(LogScan wal, ulong number, GroupId group)
{
    const int StepBytes = 1024 * 1024;

    /// <summary>The directory's newest slot as a start would find it: a file of tables may be ahead.</summary>
    public static SnapshotSlot? Newest(IDiskFolder folder, SnapshotSlot? named)
    {
        if (named?.Tables is null) return named;
        using var file = OpenTables(folder, named);
        return TableVersion.Recover(file, named).Slot;
    }

    /// <summary>Each piece is verified, and valid until the next one is read.</summary>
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
        foreach (var (stored, sequence) in Events("log"))
        {
            if (stored is MissingEvents missing) replay.Miss(missing);
            else contradiction ??= replay.Add((JournalEvent)stored, sequence);
        }

        return (replay.End(out var log) ?? contradiction) is { } reason
            ? throw new JournalRefusedException($"the log of group {group} contradicts itself: {reason}",
                Remedies.OfLostEnd)
            : log;
    }

    /// <summary>With <see cref="MissingEvents"/> for each gap, as in a replay.</summary>
    public IEnumerable<(object Event, long Sequence)> Events(string name)
    {
        if (wal.Contents.Streams.FirstOrDefault(one => one.Group == number && one.Name == name) is not { } stream)
            yield break;
        var missing = new MissingEvents(stream.Damage ?? "", stream.LastEntryAfter(stream.Highest), null);
        var next = stream.DeletedTo + 1;
        foreach (var place in stream.Events.ToArray())
        {
            if (place.Sequence > next) yield return (missing, next);
            next = place.Sequence + 1;
            if (!place.TryRead(new byte[place.Length], out var record))
                throw new IOException($"{place} has changed during the check");
            var stored = EventRecord.Read(record);
            if (stored.Serializer != EventWriter.Rejected)
                yield return (RaftJournalSerializer.Read(stored.Payload.ToArray(), stored.Manifest), place.Sequence);
        }

        if (next <= stream.Highest) yield return (missing, next);
    }
}
