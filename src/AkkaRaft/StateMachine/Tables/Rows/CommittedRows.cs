using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A table's rows as they are committed, while the leader keeps uncommitted writes in them: the replaced rows, and a
/// tombstone for each added one, shadow those writes. It is read-only, and valid until the next write or commit.
/// </summary>
/// <remarks>
/// Rolling the writes back on a fork would give the same rows, but would copy a leaf of the tree for each write, at
/// each turn of queries.
/// </remarks>
internal sealed class CommittedRows : TableRows
{
    readonly TableRows _uncommitted;

    // Most callers only want the size.
    readonly Lazy<RowTree.Frozen> _replaced;

    public CommittedRows(TableRows uncommitted, (long Count, long Bytes) size, Func<RowTree> findReplaced)
    {
        (_uncommitted, Id, (Count, Bytes)) = (uncommitted, uncommitted.Id, size);
        _replaced = new(() => findReplaced().Peek());
    }

    public override long BufferedBytes => _uncommitted.BufferedBytes;

    // The audit uses only the keys of these two rows.
    public override Row LastPut => _uncommitted.LastPut;

    public override Row LastUnreadable
    {
        get => _uncommitted.LastUnreadable;
        set => _uncommitted.LastUnreadable = value;
    }

    public override Row Find(ReadOnlySpan<byte> key) => _replaced.Value.Find(key) is { Exists: true } old
        ? old.IsTombstone ? default : old
        : _uncommitted.Find(key);

    public override IEnumerable<Row> Scan(KeyRange range) => Over(_uncommitted.Scan(range), range);

    public override IEnumerable<Row> Seek(KeyRange range) => Over(_uncommitted.Seek(range), range);

    public override RowImage Freeze(long version = IRowFile.Latest) => Over(_uncommitted.Freeze(version));

    public override RowImage Peek() => Over(_uncommitted.Peek());

    public override TableRows Fork()
    {
        var fork = _uncommitted.Fork();
        foreach (var old in _replaced.Value.Scan())
        {
            if (old.IsTombstone) fork.Remove(old.Key);
            else fork.Put(old);
        }

        return fork;
    }

    RowImage Over(RowImage image) => new(Count, _replaced.Value, flushing: null, image.WithTombstones);

    IEnumerable<Row> Over(IEnumerable<Row> rows, KeyRange range) =>
        new RowImage(Count, _replaced.Value, flushing: null, _ => rows).WithTombstones(range)
            .Where(row => !row.IsTombstone);
}
