namespace AkkaRaft.Coordination.Machine;

/// <summary>The keys and their values. Each command that changes some publishes them as one revision.</summary>
internal sealed class KeySpace(Table<string, StoredKey> keys, Table<(long Lease, string Key), bool> leased,
    Cell<long> used, Cell<long> quota, ChangeFeed<KeyChanged> changes)
{
    /// <summary>In Base64 and with the longest key, a part stays below the 64 KiB of a change.</summary>
    const int PartBytes = 32 * 1024;

    /// <summary>A page ends with the entry that reaches this size.</summary>
    const int PageBytes = 1024 * 1024;

    public KeyQuota Quota => new(used.Value, quota.Value);

    public void SetQuota(long bytes) => quota.Value = bytes;

    public KeyEntry? Find(string key) => keys.GetValueOrDefault(key)?.At(key);

    public KeyPage Page(GetKeys get, long revision)
    {
        var range = WithPrefix(get.Prefix).From(get.From);
        List<KeyEntry> entries = [];
        var bytes = 0L;
        foreach (var (key, stored) in get.Before is null ? range : range.Before(get.Before))
        {
            if (entries.Count == get.Limit || bytes >= PageBytes) return new KeyPage(entries, revision, key);
            entries.Add(stored.At(key));
            bytes += KeyLimits.SizeOf(key, stored.Value.Length);
        }

        return new KeyPage(entries, revision, null);
    }

    public TransactOutcome Apply(Transact transact, long revision, Func<long, bool> isLive)
    {
        var succeeded = transact.If.All(condition => condition.HoldsFor(Find(condition.Key)));
        var operations = succeeded ? transact.Then : transact.Else;
        if (Array.Find(operations, operation => operation.Lease != 0 && !isLive(operation.Lease)) is { } orphan)
            return new TransactOutcome(null, EndedLease: orphan.Lease);

        // The writes are collected first, so that a refusal changes nothing.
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
                    writes[operation.Key] = new StoredKey(operation.Value!, old?.Created ?? revision, revision,
                        (old?.Version ?? 0) + 1, operation.Lease);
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

        return TryWrite(writes, revision)
            ? new TransactOutcome(new TransactionResult(succeeded, revision, read, deleted))
            : new TransactOutcome(null, Exceeded: Quota);

        StoredKey? Current(string key) => writes.TryGetValue(key, out var own) ? own : keys.GetValueOrDefault(key);

        void Delete(string key)
        {
            if (Current(key) is null) return;
            writes[key] = null;
            deleted++;
        }
    }

    public void DeleteLeased(long lease, long revision) => TryWrite(
        leased.Prefix(lease).Keys.Select(bound => KeyValuePair.Create(bound.Key, (StoredKey?)null)), revision);

    static long SizeOf(string key, StoredKey? stored) =>
        stored is null ? 0 : KeyLimits.SizeOf(key, stored.Value.Length);

    TableRange<string, StoredKey> WithPrefix(string prefix) => prefix.Length == 0 ? keys : keys.Prefix(prefix);

    /// <returns>False if the writes would grow the store beyond its quota. Shrinking it is always allowed.</returns>
    bool TryWrite(IEnumerable<KeyValuePair<string, StoredKey?>> writes, long revision)
    {
        var all = writes.Select(write => (write.Key, Old: keys.GetValueOrDefault(write.Key), New: write.Value))
            .Where(write => (write.Old ?? write.New) is not null).ToList();
        var growth = all.Sum(write => SizeOf(write.Key, write.New) - SizeOf(write.Key, write.Old));
        if (growth > 0 && used.Value + growth > quota.Value) return false;
        if (growth != 0) used.Value += growth;

        foreach (var (index, (key, old, stored)) in all.Index())
        {
            if (old is { Lease: not 0 }) leased.Remove((old.Lease, key));
            if (stored is { Lease: not 0 }) leased[(stored.Lease, key)] = true;
            if (stored is null) keys.Remove(key);
            else keys[key] = stored;
            Publish(key, stored, revision, isLast: index == all.Count - 1);
        }

        return true;
    }

    void Publish(string key, StoredKey? stored, long revision, bool isLast)
    {
        var start = 0;
        for (; stored is not null && stored.Value.Length - start > PartBytes; start += PartBytes)
        {
            var part = stored with { Value = stored.Value[start..(start + PartBytes)] };
            changes.Publish(new KeyChanged(key, revision, part, Continues: true, EndsRevision: false));
        }

        var rest = start == 0 ? stored : stored! with { Value = stored.Value[start..] };
        changes.Publish(new KeyChanged(key, revision, rest, Continues: false, isLast));
    }
}
