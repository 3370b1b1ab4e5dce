namespace AkkaRaft.Storage;

/// <summary>
/// Sorted rows of numbered tables on a disk, in versions. A row that a write replaces stays visible in older versions
/// until <see cref="Tidy"/>, so a long reader holds no transaction open. The simulation implements it, too.
/// </summary>
/// <remarks>
/// Any thread may call it. It throws <see cref="InvalidDataException"/> if it is corrupt, and else
/// <see cref="IOException"/>.
/// </remarks>
internal interface IRowFile : IDisposable
{
    /// <summary>In place of a version: what the last write has left. These reads are the state machine's.</summary>
    const long Latest = long.MaxValue;

    /// <summary>That of the last write that had one; null if none had.</summary>
    byte[]? ReadHead();

    /// <returns>The latest row of the key, or the default.</returns>
    Row Find(int table, ReadOnlySpan<byte> key);

    /// <summary>
    /// Adds the first rows of a range to an empty list: at least one, if there is any. A key of another version may
    /// be among them as a tombstone, so that each call is short.
    /// </summary>
    /// <returns>False if no more rows follow.</returns>
    bool Read(int table, KeyRange range, long version, int most, List<Row> page);

    /// <summary>Until this call, reads of the latest rows may miss writes that ended after the first of them.</summary>
    void EndReads();

    /// <summary>Stores all of it durably, or nothing. After a failure it may be stored all the same.</summary>
    /// <param name="version">No lower than that of any earlier write.</param>
    /// <param name="rows">A tombstone removes its key.</param>
    /// <param name="head">Called after the last row.</param>
    /// <param name="done">Called once, unless this method throws.</param>
    void Write(long version, IEnumerable<(int Table, Row Row)> rows, Func<byte[]?> head, Action<Exception?> done);

    /// <summary>Does a bounded part of deleting what nobody reads any more, and of returning its space.</summary>
    /// <param name="versions">Those that are still read.</param>
    /// <param name="tables">Those that are still read. The ones above the highest are kept, too.</param>
    /// <returns>Whether more is left to do.</returns>
    bool Tidy(IReadOnlySet<long> versions, IReadOnlySet<int> tables);
}

internal enum RowFileMode
{
    Create,
    Open,
    ReadOnly,
}
