namespace AkkaRaft.Coordination;

/// <summary>A condition on a key that must hold for a <see cref="KeyValueStore.Transact">transaction</see> to
/// succeed.</summary>
[Stored]   // a transaction may list one object twice
public sealed class KeyCondition : IPortableData
{
    readonly byte[]? _value;
    readonly long? _revision;

    KeyCondition(string key, byte[]? value, long? revision) =>
        (Key, _value, _revision) = (KeyLimits.Checked(key), value, revision);

    /// <summary>The key that is compared.</summary>
    public string Key { get; }

    /// <summary>The key has a value.</summary>
    public static KeyCondition Exists(string key) => new(key, null, null);

    /// <summary>The key has no value.</summary>
    public static KeyCondition IsMissing(string key) => RevisionIs(key, 0);

    /// <summary>The key was last written in this <see cref="KeyEntry.Revision"/>; 0 means that it is missing.</summary>
    public static KeyCondition RevisionIs(string key, long revision) => new(key, null, revision);

    /// <summary>The key has this value.</summary>
    public static KeyCondition ValueIs(string key, ReadOnlySpan<byte> value) =>
        new(key, KeyLimits.Checked(value).ToArray(), null);

    /// <summary>The key has this text as its value, in UTF-8.</summary>
    public static KeyCondition ValueIs(string key, string value) => ValueIs(key, KeyLimits.BytesOf(value));

    internal bool HoldsFor(KeyEntry? entry) => _revision is { } revision
        ? (entry?.Revision ?? 0) == revision
        : entry is not null && (_value is null || entry.Value.Span.SequenceEqual(_value));
}
