using AkkaRaft.Backups;
using AkkaRaft.Storage;

namespace AkkaRaft.Archive;

/// <summary>
/// A fold's state in its scratch folder: a table file for tables on disk, or else the finished snapshot, whose length
/// and checksum must be known before a backup can begin.
/// </summary>
internal sealed class ScratchState(string folder) : IDisposable
{
    /// <summary>The changed rows are flushed at this size, which bounds the memory.</summary>
    public const long MaxBufferedBytes = 32 * 1024 * 1024;

    const int PieceBytes = 256 * 1024;
    const int PiecesPerImport = 128;

    TableFile? _tables;

    TableFile Tables => _tables ??=
        new TableFile(1, new DiskFolder(folder), RowFileMode.Create, new TableCorruption(TimeProvider.System));

    /// <summary>Copies a backup's rows to the table file; null if its state is not in tables.</summary>
    public TableVersion? Import(BackupFile backup, Action<long> onRead)
    {
        if (SnapshotFrames.HasTables(backup.Content().First().Span) != true) return null;
        var splitter = new SnapshotSplitter();
        using var pieces = backup.Content(PieceBytes).GetEnumerator();
        var hasMore = true;
        while (hasMore) Write(0, Rows());
        var version = new TableVersion(Tables, backup.Header.Snapshot.Last.Index.Value, splitter.End());
        Tables.PinLatest(version);
        return version;

        IEnumerable<(int, Row)> Rows()
        {
            for (var i = 0; i < PiecesPerImport && (hasMore = pieces.MoveNext()); i++)
            {
                foreach (var row in splitter.Split(pieces.Current)) yield return row;
                onRead(pieces.Current.Length);
            }
        }
    }

    /// <summary>Writes the changed rows of tables on disk, and frees the space of those that they replace.</summary>
    public TableVersion Flush(WriteSnapshot captured)
    {
        var (flush, index) = (captured.Flush!, captured.At.Last.Index.Value);
        Write(index, flush.Rows());
        var version = new TableVersion(Tables, index, flush.Parts);
        Tables.PinLatest(version);
        flush.WrittenTo = Tables;
        for (var hasMore = true; hasMore;) hasMore = Tables.CollectGarbage();
        return version;
    }

    public async Task<(StoredSnapshot, IAsyncEnumerable<ReadOnlyMemory<byte>>)> Save(WriteSnapshot captured,
        CancellationToken cancellation)
    {
        if (captured.Flush is not null && Flush(captured) is var version)
            return (new StoredSnapshot(captured.At, version.Length, version.Checksum),
                new TableStream(version, PieceBytes).Pieces().ToAsyncEnumerable());

        var (path, checksum) = (Path.Combine(folder, "snapshot"), new SnapshotChecksum());
        using var file = PrivateFiles.Create(path, PieceBytes);
        await foreach (var piece in captured.Content!.WithCancellation(cancellation).ConfigureAwait(false))
        {
            checksum.Append(piece.Span);
            await file.WriteAsync(piece, cancellation).NoContext();
        }

        return (new StoredSnapshot(captured.At, file.Length, checksum.Value), PiecesOf(path).ToAsyncEnumerable());
    }

    public void Dispose() => _tables?.Dispose();

    static IEnumerable<ReadOnlyMemory<byte>> PiecesOf(string path)
    {
        using var file = File.OpenRead(path);
        var piece = new byte[PieceBytes];
        while (file.Read(piece) is > 0 and var length) yield return piece.AsMemory(0, length);
    }

    // A file on a real disk completes its write before it returns, or throws.
    void Write(long version, IEnumerable<(int, Row)> rows) =>
        Tables.Write(version, rows, () => null, failure => Invariant.Holds(failure is null));
}
