namespace AkkaRaft.Archive;

/// <summary>Says which files of a history are a leader's own, so that its retention may delete them.</summary>
/// <remarks>
/// Normally all are: the other chains have ended with a gap. But a copy of the disks has the same history as its
/// original, so the folder may be shared with another cluster. A leader then owns only the files of its current chain.
/// If the copy was the first to upload, it has continued the original's chain, and neither cluster can tell which of
/// them is the copy. So the files from before the <see cref="ForkMarker"/> belong to both, and neither deletes them.
/// </remarks>
internal sealed class ChainFolder
{
    readonly ArchiveChain _chain;
    readonly List<(string Name, SegmentName Segment)> _files = [];
    List<SegmentRun> _runs = [];

    ChainFolder(ArchiveChain chain) => _chain = chain;

    /// <summary>Whether it has a <see cref="ForkMarker"/>, or another chain has grown beside the leader's.</summary>
    public bool IsShared { get; private set; }

    public ForkMarker? Marker { get; private set; }

    public static async Task<ChainFolder> List(IBackupStore store, ArchiveChain chain, CancellationToken cancellation)
    {
        var (folder, complete) = (new ChainFolder(chain), new List<SegmentName>());
        await foreach (var name in store.List(chain.Folder, "", cancellation).NoContext())
        {
            var segment = SegmentName.Parse(chain.Folder, name);
            if (segment is not null) complete.Add(segment);
            segment ??= SegmentName.ParseUnfinished(chain.Folder, name);
            if (segment is not null) folder._files.Add((name, segment));
            else folder.Marker ??= ForkMarker.Parse(chain.Folder, name);
        }

        var began = complete.Find(segment => segment.Chain == chain.Id)?.Uploaded;
        folder.IsShared = folder.Marker is not null
            || complete.Exists(segment => segment.Chain != chain.Id && segment.Uploaded > began);
        if (folder.IsShared) folder._runs = SegmentRun.Of(store, complete);
        return folder;
    }

    /// <summary>The chains that own a backup. A backup from before the copy was made can belong to both.</summary>
    /// <exception cref="UnusableFileException">A segment that would tell is missing or corrupt.</exception>
    public async Task<List<string>> ChainsOf(BaseBackup backup, CancellationToken cancellation)
    {
        // Before format 5 a backup has no history.
        if (backup.History != _chain.History && backup.History != 0) return [];
        if (!IsShared) return [_chain.Id];
        List<string> chains = [];
        foreach (var run in _runs.Where(run => run.First <= backup.Index && backup.Index <= run.Last))
        {
            if (backup.EndsWith(await run.EntryAt(backup.Index, cancellation).NoContext())) chains.Add(run.Chain);
        }

        return chains;
    }

    /// <summary>The leader's own segments, also unfinished ones, that end before an index.</summary>
    public IEnumerable<string> OwnFilesBefore(long index) => _files
        .Where(file => file.Segment.Last < index && (!IsShared || file.Segment.Chain == _chain.Id)
            && !(file.Segment.Uploaded < Marker?.Time.ToUnixTimeMilliseconds()))
        .Select(file => file.Name);
}
