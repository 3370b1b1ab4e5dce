namespace AkkaRaft.Coordination.Machine;

/// <summary>The state machine's key-value store. A command's changes share one version number (revision).</summary>
internal sealed class KeySpace(Table<string, ReadOnlyMemory<byte>> keys, Table<(long Lease, string Key), bool> leased,
    Cell<long> used, Cell<long> quota, ChangeFeed<byte[]> changes)
{
    /// <summary>A page ends with the entry that reaches this size.</summary>
    const int PageBytes = 1024 * 1024;

    /// <summary>A page also ends at this JSON size, to fit into an answer of the group's default size.</summary>
    const int EncodedPageBytes = 4 * 1000 * 1000;

    // For the row of a single put, which the table and the feed copy.
    readonly byte[] _buffer = new byte[4096];

    public KeyQuota Quota => new(used.Value, quota.Value);

    public void SetQuota(long bytes) => quota.Value = bytes;

    public StoredKey? Find(string key) => keys.TryGetValue(key, out var row) ? new StoredKey(row) : null;

    public KeyPage Page(GetKeys get, long revision)
    {
        var range = WithPrefix(get.Prefix).From(get.From);
        List<KeyEntry> entries = [];
        var (bytes, encoded) = (0L, 0L);
        foreach (var (key, row) in get.Before is null ? range : range.Before(get.Before))
        {
            encoded += EncodedSizeOf(key, row.Length);
            if (entries.Count == get.Limit || bytes >= PageBytes || encoded > EncodedPageBytes)
                return new KeyPage(entries, revision, key);
            entries.Add(new StoredKey(row).At(key));
            bytes += SizeOf(key, new StoredKey(row));
        }

        return new KeyPage(entries, revision, null);
    }

    public byte[] Put(PutKey put, long revision)
    {
        var key = put.Key;
        var old = Find(key);
        var write = new Write(key, old, StoredKey.After(old, put.Value, revision, lease: 0, _buffer));
        return TryWrite([write], revision) ? PutKey.Result(revision) : PutKey.Result(used.Value, quota.Value);
    }

    public TransactOutcome Apply(Transact transact, long revision, Func<long, bool> isLive)
    {
        var succeeded = transact.If.All(condition => condition.HoldsFor(Find(condition.Key)?.At(condition.Key)));
        var operations = succeeded ? transact.Then : transact.Else;
        if (Array.Find(operations, operation => operation.Lease > 0 && !isLive(operation.Lease)) is { } orphan)
            return new TransactOutcome(null, EndedLease: orphan.Lease);

        // The writes are collected first, so that a rejected transaction changes nothing.
        SortedDictionary<string, StoredKey?> writes = new(StringComparer.Ordinal);
        List<KeyEntry?> read = [];
        var (deleted, readBytes) = (0L, 0L);
        foreach (var operation in operations)
        {
            switch (operation.Kind)
            {
                case KeyOperationKind.Get:
                    read.Add(Current(operation.Key)?.At(operation.Key));
                    if ((readBytes += read[^1]?.Value.Length ?? 0) > KeyLimits.MaxReadBytes)
                        return new TransactOutcome(null, ReadsTooMuch: true);
                    break;
                case KeyOperationKind.Put:
                    var old = Current(operation.Key);
                    var lease = operation.Lease == KeyOperation.SameLease ? old?.Lease ?? 0 : operation.Lease;
                    writes[operation.Key] = StoredKey.After(old, operation.Value, revision, lease);
                    break;
                case KeyOperationKind.Delete:
                    Delete(operation.Key);
                    break;
                default:
                    WithPrefix(operation.Key).Keys
                        .Concat(writes.Keys.Where(key => key.StartsWith(operation.Key, StringComparison.Ordinal)))
                        .ToList().ForEach(Delete);
                    break;
            }
        }

        var changed = writes.Select(write => new Write(write.Key, Find(write.Key), write.Value))
            .Where(write => (write.Old ?? write.New) is not null);
        return TryWrite([.. changed], revision)
            ? new TransactOutcome(new TransactionResult(succeeded, revision, read, deleted))
            : new TransactOutcome(null, Exceeded: Quota);

        StoredKey? Current(string key) => writes.TryGetValue(key, out var own) ? own : Find(key);

        void Delete(string key)
        {
            if (Current(key) is null) return;
            writes[key] = null;
            deleted++;
        }
    }

    public void DeleteLeased(long lease, long revision) => TryWrite(
        [.. leased.Matching(lease).Keys.Select(bound => new Write(bound.Key, Find(bound.Key), null))], revision);

    /// <summary>An upper bound: the member names and numbers, the key with its escapes, and base64.</summary>
    static long EncodedSizeOf(string key, int rowBytes) =>
        200 + key.Sum(unit => unit is >= ' ' and <= '~' ? 2 : 6) + (rowBytes * 4L / 3);

    static long SizeOf(string key, StoredKey? stored) =>
        stored is null ? 0 : KeyLimits.SizeOf(key, stored.Value.Value.Length);

    TableRange<string, ReadOnlyMemory<byte>> WithPrefix(string prefix) =>
        prefix.Length == 0 ? keys : keys.StartingWith(prefix);

    /// <returns>False if the writes would grow the store beyond its quota. Shrinking it is always allowed.</returns>
    bool TryWrite(ReadOnlySpan<Write> writes, long revision)
    {
        var growth = 0L;
        foreach (var write in writes) growth += SizeOf(write.Key, write.New) - SizeOf(write.Key, write.Old);
        if (growth > 0 && used.Value + growth > quota.Value) return false;
        if (growth != 0) used.Value += growth;

        for (var i = 0; i < writes.Length; i++)
        {
            var (key, old, stored) = writes[i];
            if (old is { Lease: not 0 and var former }) leased.Remove((former, key));
            if (stored is { Lease: not 0 and var lease }) leased[(lease, key)] = true;
            if (stored is { Bytes: var row }) keys[key] = row;
            else keys.Remove(key);
            KeyChanged.Publish(changes, key, (stored?.Bytes ?? default).Span, revision,
                isLast: i == writes.Length - 1);
        }

        return true;
    }

    readonly record struct Write(string Key, StoredKey? Old, StoredKey? New);
}
