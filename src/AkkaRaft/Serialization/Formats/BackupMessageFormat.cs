using System.IO.Hashing;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Maps the messages that transfer a backup's snapshot to and from Protobuf.</summary>
internal static class BackupMessageFormat
{
    public static Proto.BackupReply Write(BackupReply m)
    {
        var written = new Proto.BackupReply
            { From = WireValues.Write(m.From), RequestId = m.RequestId, Outcome = Write(m.Outcome), Why = m.Why };
        if (m.Outcome != BackupOutcome.Ready) return written;
        written.Snapshot = SnapshotFormat.Write(WireChecks.Present(m.Snapshot, "snapshot"));
        written.Version = SnapshotFormat.VersionOf(m.Snapshot);
        written.PieceBytes = Bytes(m.PieceBytes);
        if (m.LastTime is { } time) written.LastMs = time.ToUnixTimeMilliseconds();
        return written;
    }

    public static Proto.BackupChunkRequest Write(BackupChunkRequest m)
    {
        SnapshotFormat.CheckRange(m.Snapshot.Length, m.Offset, Bytes(m.Bytes));
        return new Proto.BackupChunkRequest
        {
            Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
            Group = WireChecks.Group(m.Group.Value).Value,
            RequestId = m.RequestId,
            Last = EntryFormat.Write(m.Snapshot.Last),
            Length = m.Snapshot.Length,
            Checksum = m.Snapshot.Checksum,
            Offset = m.Offset,
            Bytes = m.Bytes,
        };
    }

    public static Proto.BackupChunk Write(BackupChunk m) => new()
    {
        From = WireChecks.Node(m.From.Value).Value,
        RequestId = m.RequestId,
        IsGone = m.IsGone,
        Offset = SnapshotFormat.Offset(m.Offset),
        // No copy: the store does not change these bytes.
        Data = UnsafeByteOperations.UnsafeWrap(m.Bytes),
        Crc32 = Crc32.HashToUInt32(m.Bytes.Span),
    };

    public static BackupReply Read(Proto.BackupReply m)
    {
        var read = new BackupReply(WireChecks.Node(m.From), m.RequestId, Read(m.Outcome), m.Why);
        return read.Outcome != BackupOutcome.Ready
            ? read
            : read with
            {
                Snapshot = SnapshotFormat.Read(m.Snapshot),
                PieceBytes = Bytes(m.PieceBytes),
                LastTime = m.HasLastMs ? EntryFormat.Time(m.LastMs) : null,
            };
    }

    public static BackupChunkRequest Read(Proto.BackupChunkRequest m)
    {
        SnapshotFormat.CheckRange(m.Length, m.Offset, Bytes(m.Bytes));
        return new BackupChunkRequest(
            WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId,
            new SnapshotName(EntryFormat.Read(m.Last, "last entry"), m.Length, m.Checksum), m.Offset, m.Bytes);
    }

    public static BackupChunk Read(Proto.BackupChunk m)
    {
        if (Crc32.HashToUInt32(m.Data.Span) != m.Crc32)
            throw WireChecks.Bad($"its {m.Data.Length} bytes do not match their checksum");
        return new BackupChunk(
            WireChecks.Node(m.From), m.RequestId, m.IsGone, SnapshotFormat.Offset(m.Offset), m.Data.Memory);
    }

    static int Bytes(int bytes) => bytes > 0 ? bytes : throw WireChecks.Bad($"its piece has {bytes} bytes");

    static Proto.BackupOutcome Write(BackupOutcome outcome) =>
        WireEnum<BackupOutcome, Proto.BackupOutcome>.Write(outcome, "backup outcome");

    static BackupOutcome Read(Proto.BackupOutcome outcome) =>
        WireEnum<BackupOutcome, Proto.BackupOutcome>.Read(outcome, "backup outcome");
}
