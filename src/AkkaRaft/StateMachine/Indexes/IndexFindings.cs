using System.IO.Hashing;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Why background work cannot get beyond a row, and the timestamp of its last attempt.</summary>
internal sealed record IndexHalt(string Why, long At);

/// <summary>
/// What one leader has found wrong with a table's rows. It is not replicated, because it depends on the leader's build,
/// and the next leader's pass finds it again.
/// </summary>
internal sealed class IndexFindings(long leadership)
{
    /// <summary>The most findings of each kind that are kept for a table.</summary>
    const int Max = Model.GroupIndex.MaxCounted;

    readonly Dictionary<(IndexDefinition Index, UInt128 Hash), byte[]> _duplicates = [];
    readonly Dictionary<(IndexDefinition Index, UInt128 Hash), (byte[] Key, string Why)> _unindexed = [];
    bool _hasOmitted;
    long _round;

    public long Leadership => leadership;

    /// <summary>Identifies the pass that must have ended for these findings to be complete.</summary>
    public long PassId => leadership ^ (_round << 48);

    public IndexHalt? PassHalt { get; set; }

    public IndexHalt? ExpiryHalt { get; set; }

    public static string Unreadable(Row row, string error) => $"The row with the key {KeyText.Of(row.Key)} cannot be "
        + $"read: {error.TrimEnd('.')}. Deploy a build that reads it, or remove it.";

    public void AddDuplicate(IndexDefinition index, ReadOnlySpan<byte> key)
    {
        if (HasRoom(_duplicates.Count)) _duplicates[(index, XxHash128.HashToUInt128(key))] = [.. key];
    }

    public void AddUnindexed(IndexDefinition index, Row row, string why)
    {
        if (HasRoom(_unindexed.Count)) _unindexed[(index, HashOf(row))] = ([.. row.Key], QuotedError.Short(why));
    }

    public List<byte[]> DuplicatesIn(IndexDefinition index) =>
        [.. _duplicates.Where(found => found.Key.Index == index).Select(found => found.Value)];

    /// <summary>A sentence for each row that has no entry.</summary>
    public List<string> UnindexedIn(IndexDefinition index) =>
        [.. _unindexed.Where(found => found.Key.Index == index).Select(found => found.Value.Why)];

    /// <summary>Forgets what commands have corrected. A rewritten row has passed its selectors.</summary>
    public void Refresh()
    {
        foreach (var (id, key) in _duplicates)
        {
            if (!id.Index.IsDuplicate(key)) _duplicates.Remove(id);
        }

        foreach (var (id, (key, _)) in _unindexed)
        {
            if (HashOf(id.Index.Owner.Table.Rows.Find(key)) != id.Hash) _unindexed.Remove(id);
        }

        if (_hasOmitted && _duplicates.Count + _unindexed.Count == 0) (_hasOmitted, _round) = (false, _round + 1);
    }

    static UInt128 HashOf(Row row) => XxHash128.HashToUInt128(row.Bytes);

    bool HasRoom(int count)
    {
        _hasOmitted |= count >= Max;
        return count < Max;
    }
}
