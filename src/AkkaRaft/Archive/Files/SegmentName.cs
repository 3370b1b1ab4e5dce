namespace AkkaRaft.Archive;

/// <summary>
/// The name of a segment of the log archive. It says what the segment holds, so a listing is enough to plan a restore.
/// It begins with the last index, so a listing can skip older segments.
/// </summary>
/// <param name="Folder">The folder of its history, with a slash.</param>
/// <param name="Last">The index of its last entry.</param>
/// <param name="First">The index of its first entry.</param>
/// <param name="Chain">Segments of one chain are parts of the same log. They may overlap.</param>
/// <param name="LastTime">The time of its last entry, in Unix milliseconds.</param>
/// <param name="Uploaded">The uploader's clock, likewise.</param>
/// <param name="Failed">The first command whose failure it records; 0 for none.</param>
/// <param name="Checked">The index of the last state check whose digest it has; 0 for none.</param>
internal sealed record SegmentName(string Folder, long Last, long First, string Chain, long LastTime, long Uploaded,
    long Failed, long Checked)
{
    const string Ending = ".segment";
    const string FolderEnding = ".archive/";

    public static string FolderOf(ClusterId cluster, GroupId group, ulong history) =>
        $"{BackupName.PrefixOf(cluster, group)}{history:x16}{FolderEnding}";

    /// <summary>The histories of a group that have a folder.</summary>
    public static async Task<List<ulong>> Histories(IBackupStore store, ClusterId cluster, GroupId group,
        CancellationToken cancellation)
    {
        var (prefix, found) = (BackupName.PrefixOf(cluster, group), new List<ulong>());
        await foreach (var name in store.List(prefix, "", cancellation).NoContext())
        {
            if (name.EndsWith(FolderEnding, StringComparison.Ordinal) && ulong.TryParse(
                name[prefix.Length..^FolderEnding.Length], NumberStyles.AllowHexSpecifier, null, out var history))
                found.Add(history);
        }

        return found;
    }

    public static SegmentName Of(string folder, string chain, IReadOnlyList<LogEntry> entries, DateTimeOffset now)
    {
        List<MachineNote> notes = [.. entries.OfType<NoteEntry>().Select(entry => entry.Note)];
        return new SegmentName(folder, entries[^1].Index.Value, entries[0].Index.Value, chain,
            entries[^1].Time.ToUnixTimeMilliseconds(), now.ToUnixTimeMilliseconds(),
            notes.OfType<FailureRecord>().SelectMany(record => record.Commands).Min(one => (long?)one.Index.Value) ?? 0,
            notes.OfType<CheckEnded>().LastOrDefault(check => check.Digest is not null)?.Status.CheckedAt.Value ?? 0);
    }

    /// <summary>The segments in a folder that end at or after an index, by their last index.</summary>
    public static async Task<List<SegmentName>> List(IBackupStore store, string folder, long from,
        CancellationToken cancellation)
    {
        List<SegmentName> found = [];
        await foreach (var name in store.List(folder, folder + Padded(from), cancellation).NoContext())
        {
            if (Parse(folder, name) is { } segment) found.Add(segment);
        }

        return found;
    }

    /// <summary>Also accepts the temporary file of an unfinished upload. Null for any other file.</summary>
    public static SegmentName? ParseUnfinished(string folder, string name) => Parse(folder,
        name.EndsWith(".partial", StringComparison.Ordinal)
        && name.IndexOf(Ending, folder.Length, StringComparison.Ordinal) is >= 0 and var end
            ? name[..(end + Ending.Length)]
            : name);

    public bool Has(long index) => First <= index && index <= Last;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Folder}{Padded(Last)}+{First}+{Chain}+{LastTime}+{Uploaded}+{Failed}+{Checked}{Ending}");

    static string Padded(long index) => index.ToString("D16", CultureInfo.InvariantCulture);

    /// <summary>Null for any other file.</summary>
    public static SegmentName? Parse(string folder, string name)
    {
        if (!name.EndsWith(Ending, StringComparison.Ordinal)
            || name[folder.Length..^Ending.Length].Split('+') is not { Length: 7 } parts) return null;
        var segment = new SegmentName(folder, Number(0), Number(1), parts[2], Number(3), Number(4), Number(5),
            Number(6));
        return segment.First > 0 && segment.First <= segment.Last && $"{segment}" == name
            && segment.LastTime >= 0 && segment.LastTime <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? segment
            : null;

        long Number(int part) => long.TryParse(parts[part], CultureInfo.InvariantCulture, out var number) ? number : 0;
    }
}
