using System.Buffers.Binary;
using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// Reads each batch of a simulated disk's write-ahead log when it is durable, and reports its new journal events.
/// Events that were moved to another segment are not reported again.
/// </summary>
internal sealed class LogWatcher(SimulatedDisk disk)
{
    readonly Dictionary<string, (long Highest, long Deleted)> _reported = new(StringComparer.Ordinal);
    readonly Dictionary<(string Id, long Sequence), ulong> _hashes = [];
    readonly RaftJournalSerializer _serializer = new(null!);

    ulong _logId;
    ulong _group;

    /// <summary>Cluster, group and node; the events of other groups are not reported.</summary>
    public string Owner { get; set; } = "";

    /// <summary>Reports the batch at an offset; false if no intact batch begins there.</summary>
    public bool Read(SimulatedFile file, long offset)
    {
        var bytes = file.Bytes[(int)Math.Min(offset, file.Length)..];
        if (WalBatch.ReadHead(bytes) is not var (length, _, logId) || length > bytes.Length
            || !IsIntact(bytes[..length])) return false;
        // A log that was lost entirely begins again with the first event.
        if (logId != _logId) Forget();
        _logId = logId;
        for (var at = WalBatch.HeadBytes; at < length;)
        {
            WalRecord.TryRead(bytes[at..], out var record);
            Report(record);
            at += record.Bytes.Length;
        }

        return true;
    }

    public void Forget()
    {
        _reported.Clear();
        _hashes.Clear();
    }

    static bool IsIntact(ReadOnlySpan<byte> batch)
    {
        for (var at = WalBatch.HeadBytes; at < batch.Length;)
        {
            if (!WalRecord.TryRead(batch[at..], out var record)) return false;
            at += record.Bytes.Length;
        }

        return true;
    }

    void Report(WalRecord record)
    {
        if (record.Kind == WalRecordKind.Group && Encoding.UTF8.GetString(record.Rest) == Owner) _group = record.Group;
        if (record.Kind == WalRecordKind.Group || record.Group != _group || _group == 0) return;
        var id = PersistenceIds.PrefixOf(Owner) + record.Name;
        var (highest, deleted) = _reported.GetValueOrDefault(id);
        if (record.Kind == WalRecordKind.Event)
        {
            var stored = EventRecord.Read(record);
            var hash = XxHash3.HashToUInt64(record.Bytes);
            if (stored.Sequence <= highest)
            {
                if (_hashes.GetValueOrDefault((id, stored.Sequence), hash) == hash) return;
                // Not a moved event: a journal that the log has lost entirely starts again with the first sequence
                // number.
                deleted = 0;
            }

            _hashes[(id, stored.Sequence)] = hash;
            _reported[id] = (stored.Sequence, deleted);
            disk.Counters.Events++;
            disk.Counters.Bytes += stored.Payload.Length;
            disk.EventStored?.Invoke(id, stored.Sequence,
                _serializer.FromBinary(stored.Payload.ToArray(), stored.Manifest));
            return;
        }

        var to = BinaryPrimitives.ReadInt64LittleEndian(record.Rest[sizeof(long)..]);
        if (to <= deleted) return;
        _reported[id] = (highest, to);
        disk.EventsDeleted?.Invoke(id, to);
    }
}
