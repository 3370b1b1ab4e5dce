using AkkaRaft.Journals;
using AkkaRaft.Serialization;

namespace AkkaRaft;

/// <summary>Reads one stopped node's journals and snapshot from its files, and writes nothing.</summary>
internal sealed class StoredNode(LogScan wal, ulong number, GroupId group)
{
    const int StepBytes = 1024 * 1024;

    /// <summary>Each piece is verified, and valid until the next one is read.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Pieces(IDiskFolder folder, SnapshotSlot slot)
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
                WaysOut.OfLostEnd)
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
