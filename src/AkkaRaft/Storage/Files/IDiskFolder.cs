namespace AkkaRaft.Storage;

/// <summary>
/// A folder on a disk, as the log and the snapshots use it. The simulation implements it, too: there a power cut keeps
/// any part of what was not synced.
/// </summary>
/// <remarks>An answer may come before its method returns, and from any thread.</remarks>
internal interface IDiskFolder
{
    /// <summary>For messages.</summary>
    string Path { get; }

    /// <summary>The names of all files.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    IReadOnlyList<string> List();

    /// <summary>
    /// Makes a file of zeros that begins with <paramref name="head"/>. When <paramref name="done"/> gets it, the file,
    /// its size and its name are durable. Fails if there is a file of that name.
    /// </summary>
    void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done);

    /// <exception cref="IOException">There is no such file, or it cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    IDiskFile Open(string name);

    /// <summary>
    /// Replaces a small file by one with this content, durably: after a power cut the old one or the new one is there.
    /// </summary>
    void Replace(string name, ReadOnlyMemory<byte> content, Action<Exception?> done);

    /// <summary>
    /// Overwrites a file's first sector durably, with one sync and no new blocks. A disk writes a sector entirely or
    /// not at all.
    /// </summary>
    void Overwrite(string name, ReadOnlyMemory<byte> sector, Action<Exception?> done);

    /// <summary>As <see cref="Replace"/>, but the caller waits for the disk.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    void ReplaceNow(string name, ReadOnlySpan<byte> content);

    /// <summary>After a power cut the file may be there again. Files that are open can still be read.</summary>
    /// <exception cref="IOException">It cannot be deleted.</exception>
    void Delete(string name);

    /// <summary>Touches the disk only at the first use.</summary>
    Storage.IRowFile OpenRows(string name, Storage.RowFileMode mode) =>
        new Storage.SqliteRowFile(System.IO.Path.Combine(Path, name), mode);
}

/// <summary>A file on a disk. Only the sectors that were written change.</summary>
internal interface IDiskFile : IDisposable
{
    long Length { get; }

    /// <summary>Reads until <paramref name="target"/> is full or the file ends; returns how much.</summary>
    /// <exception cref="ReadErrorException">The disk failed.</exception>
    int Read(Span<byte> target, long offset);

    /// <summary>Durable after the next successful <see cref="Sync"/>.</summary>
    /// <exception cref="IOException">The disk is full or failed.</exception>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>
    /// Makes all that was written durable. After a failure nobody knows what is on the disk, and a later success says
    /// nothing about these bytes.
    /// </summary>
    /// <returns>The result if it is there already; else null, and <paramref name="later"/> gets it.</returns>
    SyncResult? Sync(Action<SyncResult> later);
}

/// <summary>No failure: what was written is durable.</summary>
internal readonly record struct SyncResult(Exception? Failure);
