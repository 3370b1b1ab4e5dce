using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Copying;

/// <summary>
/// Writes imported events directly: the journal plug-in would lose their timestamps and their order across ids.
/// </summary>
internal sealed class ImportWriter(PluginSerializer serializer, GroupLink link)
{
    public async Task Append(IReadOnlyList<CopiedEvent> events)
    {
        var (batch, bytes, body) = (new List<(string Id, ReadOnlyMemory<byte> Operation)>(), 0, new ByteWriter());
        foreach (var (stored, tags, timestamp) in events)
        {
            var (id, writer) = (stored.PersistenceId, stored.WriterGuid ?? "");
            new EventBody(tags, timestamp, writer, stored.Manifest ?? "", serializer.Write(stored.Payload))
                .Write(body.Clear());
            var append = Operation.AddEvent(Operation.Append(id, default, body.Length + 128), stored.SequenceNr,
                body.Written.Span);
            if (append.Length > link.MaxOperationBytes)
                throw link.TooLarge($"Event {stored.SequenceNr} of \"{id}\"", append.Length);
            if (bytes + append.Length > link.BatchBytes)
            {
                await Write(batch).NoContext();
                (batch, bytes) = ([], 0);
            }

            batch.Add((id, append.Written));
            bytes += append.Length + sizeof(int);
        }

        await Write(batch).NoContext();
    }

    /// <summary>Uses up a sequence number without an event, by saving and deleting a snapshot at it.</summary>
    public Task RaiseHighest(string id, long from, long to)
    {
        var (fence, snapshot) = (new Fence(new LastEvent(from, 0), 0), new SnapshotKey(to, 0));
        return Write([(id, Operation.SaveSnapshot(id, fence, snapshot, new Payload(0, "", default))),
            (id, Operation.DeleteSnapshots(id, fence, [snapshot]))]);
    }

    async Task Write(List<(string Id, ReadOnlyMemory<byte> Operation)> batch)
    {
        if (batch.Count > 0
            && await link.Write(batch.ConvertAll(one => one.Operation)).NoContext() is { Count: > 0 } refused)
            throw new JournalMismatchException(batch[refused.Min()].Id, "the target was written during the copy");
    }
}
