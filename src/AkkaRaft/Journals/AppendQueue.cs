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
        var first = 0;
        var bytes = 0L;
        for (var i = 0; i < request.Entries.Count; i++)
        {
            var size = request.Entries[i].Size;
            if (i > first && bytes + size > maxEventBytes)
            {
                _waiting.Enqueue(Part(request, first, i));
                first = i;
                bytes = 0;
            }

            bytes += size;
        }

        _waiting.Enqueue(first == 0 ? request : Part(request, first, request.Entries.Count));
    }

    /// <summary>
    /// Batches as many requests as fit into one event. Each must continue the previous one, as the requests of one
    /// leader do (Raft 5.3), so an event truncates the log only at its start. Acknowledging the newest write id and the
    /// last entry also acknowledges the earlier ones.
    /// </summary>
    public AppendToLog Take()
    {
        var first = _waiting.Dequeue();
        if (!MayJoin(first, first.Entries[^1], SizeOf(first), out var next)) return first;

        // A copy: the list belongs to the caller.
        List<LogEntry> entries = [.. first.Entries];
        var bytes = SizeOf(first);
        long writeId;
        do
        {
            entries.AddRange(next.Entries);
            bytes += SizeOf(next);
            writeId = next.WriteId;
            _waiting.Dequeue();
        }
        while (MayJoin(first, entries[^1], bytes, out next));

        return first with { WriteId = writeId, Entries = entries };
    }

    bool MayJoin(AppendToLog first, LogEntry last, long bytes, [NotNullWhen(true)] out AppendToLog? next) =>
        _waiting.TryPeek(out next) && next.LeaderTerm == first.LeaderTerm && next.Previous == last.Id
        && bytes + SizeOf(next) <= maxEventBytes;

    static AppendToLog Part(AppendToLog request, int first, int end) => request with
    {
        Previous = first == 0 ? request.Previous : request.Entries[first - 1].Id,
        Entries = [.. request.Entries.Skip(first).Take(end - first)],
    };

    static long SizeOf(AppendToLog request) => request.Entries.Sum(entry => (long)entry.Size);
}
