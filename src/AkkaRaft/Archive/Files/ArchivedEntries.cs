using System.Runtime.CompilerServices;
using AkkaRaft.Client;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Archive;

/// <summary>
/// Converts archived entries to their human-readable form. A command's fragments may be in any earlier segment, and
/// the record of its failure in any later one.
/// </summary>
internal static class ArchivedEntries
{
    /// <summary>A page for each segment, from an index to the end of the run.</summary>
    /// <param name="run">The segments to read.</param>
    /// <param name="chain">All segments of its chain.</param>
    /// <param name="from">The first index.</param>
    /// <param name="raw">Whether payloads keep their stored form.</param>
    /// <param name="cancellation">Ends the enumeration.</param>
    public static async IAsyncEnumerable<IEnumerable<RaftStoredEntry>> Pages(SegmentRun run,
        IEnumerable<SegmentName> chain, long from, bool raw, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var withRecords = new Queue<SegmentName>(chain.Where(one => one.Failed > 0).OrderBy(one => one.Failed));
        List<LogEntry> records = [];
        FragmentSection? fragments = null;
        await foreach (var page in run.Read(from, run.Last, cancellation).NoContext())
        {
            var last = page[^1].Index;
            records.RemoveAll(record => record.Index <= last);
            while (withRecords.TryPeek(out var segment) && segment.Failed <= last.Value)
            {
                if (withRecords.Dequeue().Last <= last.Value) continue;
                records.AddRange((await run.Read(segment, cancellation).NoContext())
                    .Where(entry => entry is NoteEntry { Note: FailureRecord }));
            }

            if (fragments is null && page.FirstOrDefault(IsOfLargeCommand) is { } first)
            {
                fragments = first is NoteEntry { Note: Fragment { Offset: 0 } } ? new FragmentSection()
                    : await FragmentsBefore(run, page[0].Index.Value, cancellation).NoContext();
            }

            yield return StoredEntries.Of(page, records, fragments ?? new FragmentSection(), raw);
        }
    }

    static bool IsOfLargeCommand(LogEntry entry) => entry is NoteEntry { Note: Fragment }
        || (entry is CommandEntry { Command: var command } && PayloadReference.In(command) is not null);

    static async Task<FragmentSection> FragmentsBefore(SegmentRun run, long index, CancellationToken cancellation)
    {
        List<Fragment> parts = [];
        while (index > run.First && !parts.Exists(part => part.Offset == 0))
        {
            var segment = run.Segments.First(one => one.Has(index - 1));
            parts.InsertRange(0, (await run.Read(segment, cancellation).NoContext()).Take((int)(index - segment.First))
                .OfType<NoteEntry>().Select(entry => entry.Note).OfType<Fragment>());
            index = segment.First;
        }

        var fragments = new FragmentSection();
        parts.ForEach(fragments.Add);
        return fragments;
    }
}
