using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary>Prints the lines of <c>kv watch</c>.</summary>
internal sealed class WatchPrinter(bool asJson, bool withPositions)
{
    bool _hasWarned;

    public void Present(long revision, KeyPage page) => KeyText.Write(page.Entries.Select((entry, index) => Line(
        new WatchPosition(revision, IsListing: page.Next is not null || index + 1 < page.Entries.Count), "present",
        new KeyChange(entry.Key, entry))));

    /// <summary>Prints a revision's changes, except those up to <paramref name="start"/>.</summary>
    public void Changes(KeyChanges changed, WatchPosition start) => KeyText.Write(changed.Changes
        .Select((change, index) => Line(
            new WatchPosition(changed.Revision, index + 1 < changed.Changes.Count ? index + 1 : 0),
            change.Entry is null ? "delete" : "put", change))
        .Skip(changed.Revision == start.Revision ? start.Lines : 0));

    string Line(WatchPosition position, string kind, KeyChange change)
    {
        if (!withPositions && !_hasWarned && position is { IsListing: true } or { Lines: > 0 })
        {
            _hasWarned = true;
            StderrLogger.Say($"Revision {position.Revision} has several lines, and --after skips all of them. To "
                + "resume after any line, use --resume.");
        }

        return KeyText.Event(position.Revision, withPositions ? $"{position}" : null, kind, change, asJson);
    }
}
