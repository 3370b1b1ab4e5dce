namespace AkkaRaft.Storage;

/// <summary>
/// A multi-version store on disk for the sorted rows of numbered tables. A row that a write replaces stays visible in
/// older versions until <see cref="CollectGarbage"/>, so a long read holds no transaction open. The simulation has its
/// own implementation.
/// </summary>
/// <remarks>
/// Thread-safe. It throws <see cref="InvalidDataException"/> for corruption, and otherwise <see cref="IOException"/>.
/// </remarks>
internal interface IRowFile : IDisposable
{
    /// <summary>The version that means the latest committed rows. Only the state machine reads it.</summary>
    const long Latest = long.MaxValue;

    /// <summary>The head (metadata) that was written last; null if none was.</summary>
    byte[]? ReadHead();

    /// <returns>The latest row of the key, or the default.</returns>
    Row Find(int table, ReadOnlySpan<byte> key);

    /// <summary>
    /// Adds the first rows of a range to an empty list: at least one, if there is any. Keys of other versions may be
    /// included as tombstones, which bounds the duration of a call.
    /// </summary>
    /// <returns>False if no more rows follow.</returns>
    bool Read(int table, KeyRange range, long version, int most, List<Row> page);

    /// <summary>Ends the read transaction, in which reads of the latest rows may miss later writes.</summary>
    void EndReads();

    /// <summary>Writes atomically and durably. The write may have been committed even if it fails.</summary>
    /// <param name="version">No lower than that of any earlier write.</param>
    /// <param name="rows">A tombstone removes its key.</param>
    /// <param name="head">Called after the last row.</param>
    /// <param name="done">Called once, unless this method throws.</param>
    void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head, Action<Exception?> done);

    /// <summary>Does one bounded step of deleting the rows that no reader needs, and of freeing their space.</summary>
    /// <param name="versions">The versions to keep.</param>
    /// <param name="tables">The tables to keep. Those with a higher id than all of these are kept too.</param>
    /// <returns>Whether another step is needed.</returns>
    bool CollectGarbage(IReadOnlySet<long> versions, IReadOnlySet<int> tables);

    /// <summary>
    /// Deletes the rows that were replaced up to a version, and rebuilds the file, so that no unused part has their
    /// bytes. Nobody may read an earlier version.
    /// </summary>
    /// <returns>False if a reader was in the way, so that the call must be repeated.</returns>
    bool TryRewrite(long version);

    /// <summary>Begins to read the file into the operating system's cache in the background. It never fails.</summary>
    void WarmCache() { }
}

internal enum RowFileMode
{
    Create,
    Open,
    ReadOnly,
}
