namespace AkkaRaft.Coordination;

/// <summary>A step of a <see cref="KeyValueStore.Transact">transaction</see>. It sees the steps before it.</summary>
[Stored]   // a transaction may list one object twice
public sealed class KeyOperation : IPortableData
{
    /// <summary>A special lease id: the key keeps its current lease.</summary>
    internal const long SameLease = -1;

    internal KeyOperation(KeyOperationKind kind, string key, byte[]? value = null, long lease = 0) =>
        (Kind, Key, Value, Lease) = (kind, KeyLimits.Checked(key), value, lease);

    /// <summary>The key, or the prefix.</summary>
    public string Key { get; }

    internal KeyOperationKind Kind { get; }

    internal byte[]? Value { get; }

    internal long Lease { get; }

    /// <summary>Reads a key into <see cref="TransactionResult.Read"/>. One transaction reads at most 32 KiB.</summary>
    public static KeyOperation Get(string key) => new(KeyOperationKind.Get, key);

    /// <summary>Writes a value. With a lease, the key is deleted when that ends; without one, it stays.</summary>
    public static KeyOperation Put(string key, ReadOnlySpan<byte> value, KeyLease? lease = null) =>
        new(KeyOperationKind.Put, key, KeyLimits.Checked(value).ToArray(), lease?.Id ?? 0);

    /// <summary>Writes text, in UTF-8.</summary>
    public static KeyOperation Put(string key, string value, KeyLease? lease = null) =>
        Put(key, KeyLimits.BytesOf(value), lease);

    /// <summary>Writes a value. Unlike in a put, the key keeps the lease that it has.</summary>
    public static KeyOperation Replace(string key, ReadOnlySpan<byte> value) =>
        new(KeyOperationKind.Put, key, KeyLimits.Checked(value).ToArray(), SameLease);

    /// <summary>Deletes a key, if it exists.</summary>
    public static KeyOperation Delete(string key) => new(KeyOperationKind.Delete, key);

    /// <summary>Deletes all keys that start with a prefix, which must not be empty.</summary>
    public static KeyOperation DeletePrefix(string prefix) => new(KeyOperationKind.DeletePrefix, prefix);
}

internal enum KeyOperationKind
{
    Get,
    Put,
    Delete,
    DeletePrefix,
}
