namespace AkkaRaft.Archive;

/// <summary>What later entries record about those that a fold applies. A node reads its log ahead.</summary>
/// <param name="Failures">The commands whose callers were told that they failed. A fixed build must skip them.</param>
/// <param name="Check">The last state check with a digest. It shows each earlier difference that has lasted.</param>
internal sealed record ReplayGuide(IReadOnlyDictionary<LogIndex, CommandFailure> Failures, CheckEnded? Check)
{
    /// <summary>Reads the segments whose names show such a record, also beyond the last entry to apply.</summary>
    public static async Task<ReplayGuide> Read(IBackupStore store, IReadOnlyList<SegmentName> chain, long after,
        long last, CancellationToken cancellation)
    {
        Dictionary<LogIndex, CommandFailure> failures = [];
        foreach (var segment in chain.Where(one => one.Last > after && one.Failed > 0 && one.Failed <= last))
        {
            foreach (var record in await NotesIn<FailureRecord>(segment).NoContext())
            {
                foreach (var failed in record.Commands) failures[failed.Index] = failed.Failure;
            }
        }

        var withCheck = chain.Where(one => one.Checked > after && one.Checked <= last).MaxBy(one => one.Checked);
        return new ReplayGuide(failures, withCheck is null ? null
            : (await NotesIn<CheckEnded>(withCheck).NoContext()).Last(check => check.Digest is not null));

        async Task<IEnumerable<T>> NotesIn<T>(SegmentName segment) =>
            (await SegmentFile.Read(store, segment, cancellation).NoContext()).OfType<NoteEntry>()
                .Select(one => one.Note).OfType<T>();
    }
}
