using System.IO.Hashing;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Maps snapshot messages, the stored list of snapshots, and their chunks to and from Protobuf.</summary>
internal static class SnapshotFormat
{
    public static Proto.InstallSnapshot Write(InstallSnapshot m)
    {
        if (m.Transfer.Term != m.Term) throw WireChecks.Bad($"its transfer {m.Transfer} is not of its term {m.Term}");
        CheckRange(m.Snapshot.Length, m.Offset, m.Bytes.Length);
        return new Proto.InstallSnapshot
        {
            Version = VersionOf(m.Snapshot),
            Transfer = Transfer(m.Transfer.Number),
            Snapshot = Write(m.Snapshot),
            Offset = m.Offset,
            // No copy: the store does not change these bytes.
            Data = UnsafeByteOperations.UnsafeWrap(m.Bytes),
            Crc32 = Crc32.HashToUInt32(m.Bytes.Span),
            ReportEvery = m.ReportEvery,
        };
    }

    public static InstallSnapshot Read(Proto.InstallSnapshot m, ReadOnlyMemory<byte> data, NodeId from)
    {
        var snapshot = Read(m.Snapshot);
        CheckRange(snapshot.Length, m.Offset, data.Length);
        if (Crc32.HashToUInt32(data.Span) != m.Crc32)
            throw WireChecks.Bad($"its {data.Length} bytes do not match their checksum");
        var term = WireChecks.Term(m.Term);
        return new InstallSnapshot(from, term, new TransferId(term, Transfer(m.Transfer)), snapshot, m.Offset, data)
            { ReportEvery = Math.Max(0, m.ReportEvery) };
    }

    public static Proto.InstallSnapshotReply Write(InstallSnapshotReply m) => new()
    {
        TransferTerm = WireChecks.Term(m.Transfer.Term.Value, "transfer's term").Value,
        Transfer = Transfer(m.Transfer.Number),
        Outcome = WireEnum<InstallOutcome, Proto.InstallOutcome>.Write(m.Outcome, "install outcome"),
        Next = Offset(m.Next),
        Match = WireChecks.Index(m.Match.Value, "match index").Value,
    };

    public static InstallSnapshotReply Read(Proto.InstallSnapshotReply m, NodeId from) => new(
        from, WireChecks.Term(m.Term),
        new TransferId(WireChecks.Term(m.TransferTerm, "transfer's term"), Transfer(m.Transfer)),
        WireEnum<InstallOutcome, Proto.InstallOutcome>.Read(m.Outcome, "install outcome"), Offset(m.Next),
        WireChecks.Index(m.Match, "match index"));

    /// <summary>The format version needed to read the snapshot.</summary>
    public static uint VersionOf(StoredSnapshot snapshot) => (uint)snapshot.Meta.Moment.Format;

    public static Proto.StoredSnapshot Write(StoredSnapshot snapshot)
    {
        var written = new Proto.StoredSnapshot
        {
            Last = EntryFormat.Write(snapshot.Last),
            Configuration = EntryFormat.Write(snapshot.Meta.Configuration),
            Length = Length(snapshot.Length),
            Checksum = snapshot.Checksum,
        };
        var moment = snapshot.Meta.Moment;
        if (moment.Rules.HasGroupClock) (written.Format, written.Clock) = ((uint)moment.Format, moment.Clock.Ticks);
        return written;
    }

    public static StoredSnapshot Read(Proto.StoredSnapshot? snapshot)
    {
        WireChecks.Present(snapshot, "snapshot");
        var meta = new SnapshotMeta(EntryFormat.Read(snapshot.Last, "snapshot's last entry"),
            EntryFormat.Read(snapshot.Configuration, "snapshot's configuration"))
        {
            Moment = WireChecks.Moment(snapshot.Format, snapshot.Clock),
        };
        return new StoredSnapshot(meta, Length(snapshot.Length), snapshot.Checksum);
    }

    public static Proto.SnapshotDirectory Write(SnapshotDirectory directory)
    {
        var version = directory.Slots.Select(slot => VersionOf(slot.Snapshot)).DefaultIfEmpty(WireChecks.FormatVersion)
            .Max();
        var written = new Proto.SnapshotDirectory
        {
            Version = version,
            Number = WireChecks.Index(directory.Version, "number").Value,
            LastSlot = directory.LastSlot,
        };
        written.Open.AddRange(directory.Open);
        foreach (var slot in directory.Slots)
        {
            CheckRows(slot);
            written.Slots.Add(new Proto.SnapshotSlot
            {
                Number = slot.Number,
                Snapshot = Write(slot.Snapshot),
                Rows = slot.Chunks,
                RowBytes = slot.ChunkBytes,
                TableFile = slot.Tables?.File ?? 0,
                TableFileIdentity = slot.Tables?.Identity ?? 0,
            });
        }

        return written;
    }

    public static SnapshotDirectory Read(Proto.SnapshotDirectory directory)
    {
        WireChecks.Version(directory.Version);
        var slots = new List<SnapshotSlot>();
        foreach (var stored in directory.Slots)
        {
            var slot = new SnapshotSlot(stored.Number, Read(stored.Snapshot), stored.Rows, stored.RowBytes)
                { Tables = stored.TableFile > 0 ? (stored.TableFile, stored.TableFileIdentity) : null };
            CheckRows(slot);
            slots.Add(slot);
        }

        return new SnapshotDirectory(WireChecks.Index(directory.Number, "number").Value, slots)
            { Open = [.. directory.Open], LastSlot = directory.LastSlot };
    }

    public static Proto.StoredRow Write(StoredRow chunk) => new()
    {
        Version = WireChecks.FormatVersion,
        Number = Row(chunk.Number),
        Data = UnsafeByteOperations.UnsafeWrap(chunk.Bytes),
        Crc32 = chunk.Crc32,
    };

    /// <summary>Parses a stored chunk without copying its bytes, which may be a megabyte.</summary>
    public static StoredRow ReadChunk(byte[] bytes)
    {
        var parts = MessageParts.Of(bytes, Proto.StoredRow.DataFieldNumber);
        var chunk = Parser<Proto.StoredRow>.Read(parts.Head.Span);
        WireChecks.Version(chunk.Version);
        var read = new StoredRow(Row(chunk.Number), parts.Last, chunk.Crc32);
        return read.IsIntact
            ? read
            : throw WireChecks.Bad($"the {read.Bytes.Length} bytes of row {read.Number} do not have the checksum that "
            + "was written with them");
    }

    static void CheckRows(SnapshotSlot slot)
    {
        if (slot.Number < 0) throw WireChecks.Bad($"it has a slot {slot.Number}");
        if (slot.Tables is not null) return;
        if (slot.ChunkBytes < 1 || slot.Chunks != ((slot.Snapshot.Length - 1) / slot.ChunkBytes) + 1)
            throw WireChecks.Bad($"its snapshot of {slot.Snapshot.Length} bytes cannot lie in {slot.Chunks} rows of "
                + $"{slot.ChunkBytes}");
    }

    static int Row(int number) => number > 0 ? number : throw WireChecks.Bad($"there is no row {number}");

    public static void CheckRange(long length, long offset, int bytes)
    {
        if (offset < 0 || offset > length - bytes)
            throw WireChecks.Bad($"its {bytes} bytes from {offset} exceed a snapshot of {length}");
    }

    static long Transfer(long number) =>
        number >= 0 ? number : throw WireChecks.Bad($"its transfer {number} is negative");

    public static long Offset(long value) =>
        value >= 0 ? value : throw WireChecks.Bad($"its offset {value} in a snapshot is negative");

    static long Length(long value) => value > 0 ? value : throw WireChecks.Bad($"its snapshot has {value} bytes");
}
