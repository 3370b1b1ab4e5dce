using System.Runtime.CompilerServices;

namespace AkkaRaft.Archive;

/// <summary>Segments of one chain that have all entries from <see cref="First"/> to <see cref="Last"/>.</summary>
internal sealed class SegmentRun
{
    /// <summary>How far to read ahead: a store may take longer to answer than a segment takes to apply.</summary>
    const int MaxSegmentsAhead = 8, MaxEntriesAhead = 40_000;

    readonly IBackupStore _store;
    readonly List<SegmentName> _segments = [];
    SegmentName _end;
    Action<SegmentName, string>? _onSkipped;

    SegmentRun(IBackupStore store, SegmentName first) => (_store, _end) = (store, first);

    /// <summary>By their first index.</summary>
    public IReadOnlyList<SegmentName> Segments => _segments;

    /// <summary>The backups from which its entries can be applied, by their index.</summary>
    public List<BaseBackup> Bases { get; } = [];

    public string Chain => _end.Chain;

    public long First => _segments[0].First;

    public long Last => _end.Last;

    public DateTimeOffset LastTime => DateTimeOffset.FromUnixTimeMilliseconds(_end.LastTime);

    public static List<SegmentRun> Of(IBackupStore store, IEnumerable<SegmentName> segments)
    {
        List<SegmentRun> runs = [];
        foreach (var segment in segments.OrderBy(one => one.Chain, StringComparer.Ordinal).ThenBy(one => one.First))
        {
            if (runs is not [.., var run] || run.Chain != segment.Chain || segment.First > run.Last + 1)
                runs.Add(run = new SegmentRun(store, segment));
            run._segments.Add(segment);
            if (segment.Last > run.Last) run._end = segment;
        }

        return runs;
    }

    /// <summary>A view in which an unusable segment has no entries. It is for listings, and never for a fold.</summary>
    /// <param name="onSkipped">Gets the segment and the reason, perhaps repeatedly and on several threads.</param>
    public SegmentRun Skipping(Action<SegmentName, string> onSkipped)
    {
        var view = new SegmentRun(_store, _end) { _onSkipped = onSkipped };
        view._segments.AddRange(_segments);
        return view;
    }

    /// <inheritdoc cref="SegmentFile.Read" path="/exception" />
    public async Task<LogEntry[]> Read(SegmentName segment, CancellationToken cancellation)
    {
        try
        {
            return await SegmentFile.Read(_store, segment, cancellation).NoContext();
        }
        catch (UnusableFileException unusable) when (_onSkipped is not null)
        {
            _onSkipped(segment, unusable.Message);
            return [];
        }
    }

    /// <inheritdoc cref="SegmentFile.Read" path="/exception" />
    public async Task<LogEntry> EntryAt(long index, CancellationToken cancellation)
    {
        var segment = _segments.First(one => one.Has(index));
        return (await Read(segment, cancellation).NoContext())[index - segment.First];
    }

    /// <summary>The entries between two indexes, each once. Where segments overlap, they must agree.</summary>
    /// <exception cref="UnusableFileException">A segment is missing or corrupt.</exception>
    /// <exception cref="RaftBackupException">Two segments disagree.</exception>
    public async IAsyncEnumerable<ArraySegment<LogEntry>> Read(long from, long to,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var unread = new Queue<SegmentName>(_segments.Where(one => from <= to && one.Last >= from && one.First <= to));
        var ahead = new Queue<(SegmentName Name, Task<LogEntry[]> Entries)>();
        // Of the segments so far, the one that reaches furthest. It has all that the next one can repeat.
        (SegmentName Name, LogEntry[] Entries)? furthest = null;
        while (unread.Count + ahead.Count > 0)
        {
            while (ahead.Count < MaxSegmentsAhead && ahead.Sum(one => one.Name.Last - one.Name.First) < MaxEntriesAhead
                && unread.TryDequeue(out var next)) ahead.Enqueue((next, ReadInBackground(next, cancellation)));
            var (name, reading) = ahead.Dequeue();
            var entries = await reading.NoContext();
            if (entries.Length == 0) continue;
            if (_onSkipped is not null) from = Math.Max(from, name.First);
            if (furthest is var (earlier, known)) RequireSame(earlier, known, name, entries, to);
            if (name.Last < from) continue;
            var count = (int)(Math.Min(name.Last, to) - from + 1);
            if (count > 0) yield return new ArraySegment<LogEntry>(entries, (int)(from - name.First), count);
            (furthest, from) = ((name, entries), name.Last + 1);
        }
    }

    static void RequireSame(SegmentName earlier, LogEntry[] known, SegmentName name, LogEntry[] entries, long to)
    {
        for (var index = name.First; index <= Math.Min(to, Math.Min(earlier.Last, name.Last)); index++)
        {
            if (SegmentFile.AreEqual(known[index - earlier.First], entries[index - name.First])) continue;
            throw new RaftBackupException($"The segments {earlier} and {name} have different entries at index {index}: "
                + "two copies of the cluster have written to this store. Nothing was written. Restore a point before "
                + "that index, or move the segments of the wrong copy away.", RaftBackupFailure.Damaged);
        }
    }

    async Task<LogEntry[]> ReadInBackground(SegmentName segment, CancellationToken cancellation)
    {
        await Task.CompletedTask.NoContext(ConfigureAwaitOptions.ForceYielding);
        return await Read(segment, cancellation).NoContext();
    }
}
