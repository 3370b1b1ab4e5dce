using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Journals;

/// <summary>Queues the log journal's appends, and merges them into larger events (group commit).</summary>
internal sealed class AppendQueue(int maxEventBytes)
{
    readonly Queue<AppendToLog> _waiting = new();

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Queues a request; splits one that is too large for an event.</summary>
    public void Add(AppendToLog request)
    {
        if (request.Entries.Size() <= maxEventBytes)
        {
            _waiting.Enqueue(request);
            return;
        }

        var all = new RaftLog(request.Previous, request.Entries);
        for (var previous = request.Previous; previous != all.Last;)
        {
            var some = all.Slice(previous.Index.Next, all.Last.Index, int.MaxValue, maxEventBytes);
            _waiting.Enqueue(request with { Previous = previous, Entries = some });
            previous = some[^1].Id;
        }
    }

    /// <summary>
    /// Batches as many requests as fit into one event. Each must continue the previous one, as the requests of one
    /// leader do (Raft 5.3), so an event truncates the log only at its start. Acknowledging the newest write id and the
    /// last entry also acknowledges the earlier ones.
    /// </summary>
    public AppendToLog Take()
    {
        var first = _waiting.Dequeue();
        if (!MayJoin(first, first.Entries[^1], first.Entries.Size(), out var next)) return first;

        // A copy: the list belongs to the caller.
        var entries = EntryList.Of(first.Entries, ..);
        var bytes = first.Entries.Size();
        long writeId;
        do
        {
            entries.AddRange(next.Entries);
            bytes += next.Entries.Size();
            writeId = next.WriteId;
            _waiting.Dequeue();
        }
        while (MayJoin(first, entries[^1], bytes, out next));

        return first with { WriteId = writeId, Entries = entries };
    }

    bool MayJoin(AppendToLog first, LogEntry last, long bytes, [NotNullWhen(true)] out AppendToLog? next) =>
        _waiting.TryPeek(out next) && next.LeaderTerm == first.LeaderTerm && next.Previous == last.Id
        && bytes + next.Entries.Size() <= maxEventBytes;
}
