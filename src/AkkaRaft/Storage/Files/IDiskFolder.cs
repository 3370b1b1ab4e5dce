namespace AkkaRaft.Storage;

/// <summary>
/// A folder on a disk, as the WAL and the snapshots use it. The simulation implements it too, with power failures that
/// keep any part of what was not synced.
/// </summary>
/// <remarks>A callback may run before its method returns, and on any thread.</remarks>
internal interface IDiskFolder
{
    /// <summary>The folder's path, for error messages.</summary>
    string Path { get; }

    /// <summary>The names of all files.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    IReadOnlyList<string> List();

    /// <summary>
    /// Creates a zero-filled file that begins with <paramref name="head" />. When <paramref name="done" /> gets it, its
    /// content, size and name are durable. Fails if the file exists.
    /// </summary>
    void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done);

    /// <summary>
    /// Like <see cref="Create"/>, but it may only reserve the blocks, which read as zeros. That halves the bytes that
    /// go to the disk, and makes each later sync write metadata too.
    /// </summary>
    void Reserve(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done) =>
        Create(name, length, head, done);

    /// <exception cref="IOException">There is no such file, or it cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    IDiskFile Open(string name);

    /// <summary>Replaces a small file, durably and atomically.</summary>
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

    /// <summary>Deletes a file, which may reappear after a power failure. Open files stay readable.</summary>
    /// <exception cref="IOException">It cannot be deleted.</exception>
    void Delete(string name);

    /// <summary>Opens a file of table rows lazily: the disk is accessed only at the first use.</summary>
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

    /// <summary>Writes bytes, which are durable after the next successful <see cref="Sync"/>.</summary>
    /// <exception cref="IOException">The disk is full or failed.</exception>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>
    /// Makes all earlier writes durable. After a failure their state on disk is unknown, and a later successful sync
    /// proves nothing about them.
    /// </summary>
    /// <returns>The result if the sync has completed; else null, and <paramref name="later" /> gets it.</returns>
    SyncResult? Sync(Action<SyncResult> later);
}

/// <summary>The outcome of a sync. Without a failure, the earlier writes are durable.</summary>
internal readonly record struct SyncResult(Exception? Failure);
