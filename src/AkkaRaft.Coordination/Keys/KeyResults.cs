using Newtonsoft.Json;

namespace AkkaRaft.Coordination;

/// <summary>A key with its value.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Revision">The store's version at its last write. Revisions only grow, also across a restore.</param>
/// <param name="CreatedRevision">The revision in which the key was created.</param>
/// <param name="Version">How often it was written since then, from 1.</param>
/// <param name="Lease">The <see cref="KeyLease.Id"/> with which it ends; 0 for none.</param>
public sealed record KeyEntry(string Key, [field: JsonConverter(typeof(BytesConverter))] ReadOnlyMemory<byte> Value,
    long Revision, long CreatedRevision, long Version, long Lease)
    : IPortableData
{
    /// <summary>The value, read as UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(Value.Span);
}

/// <summary>Some keys of a range, in order.</summary>
/// <param name="Entries">Up to the limit, and to about 1 MiB.</param>
/// <param name="Revision">The store's revision when it was read: watch after this one.</param>
/// <param name="Next">The first key of the next page; null on the last page.</param>
public sealed record KeyPage(IReadOnlyList<KeyEntry> Entries, long Revision, string? Next) : IPortableData;

/// <summary>What a transaction has done.</summary>
/// <param name="Succeeded">Whether all conditions held. Otherwise the other branch ran.</param>
/// <param name="Revision">The revision of the transaction, and of all that it wrote.</param>
/// <param name="Read">The result of each <see cref="KeyOperation.Get"/> that ran; null for a missing key.</param>
/// <param name="Deleted">How many keys it deleted.</param>
public sealed record TransactionResult(bool Succeeded, long Revision, IReadOnlyList<KeyEntry?> Read, long Deleted)
    : IPortableData;

/// <summary>A change of a watched key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Entry">Its new entry; null if it was deleted.</param>
public sealed record KeyChange(string Key, KeyEntry? Entry);

/// <summary>The changes of one revision to the watched keys.</summary>
/// <param name="Revision">Resume a watch after this one.</param>
/// <param name="Changes">At least one, and one for each key.</param>
public sealed record KeyChanges(long Revision, IReadOnlyList<KeyChange> Changes) : IPortableData;

/// <summary>The size of the store: its keys and values, and 128 bytes for each entry.</summary>
/// <param name="UsedBytes">The current size.</param>
/// <param name="LimitBytes">The size beyond which it does not grow.</param>
public sealed record KeyQuota(long UsedBytes, long LimitBytes);
