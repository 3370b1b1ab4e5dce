namespace AkkaRaft.Storage;

/// <summary>A half-open range of encoded keys, with the direction in which it is scanned.</summary>
internal readonly record struct KeyRange(byte[] From, byte[] To, bool IsDescending = false)
{
    /// <summary>No encoded key starts with this byte, so it sorts above all keys.</summary>
    public const byte AboveAll = 0xFF;

    public static readonly KeyRange All = new([], [AboveAll]);

    public bool IsEmpty => From.AsSpan().SequenceCompareTo(To) >= 0;

    public bool Has(ReadOnlySpan<byte> key) => key.SequenceCompareTo(From) >= 0 && key.SequenceCompareTo(To) < 0;

    /// <summary>The keys that equal these parts, or begin with them.</summary>
    public static KeyRange Of(ReadOnlySpan<byte> parts) => new([.. parts], [.. parts, AboveAll]);

    /// <summary>The lowest key above this one.</summary>
    public static byte[] Successor(ReadOnlySpan<byte> key) => [.. key, 0];

    /// <summary>The part that is read after a key.</summary>
    public KeyRange After(ReadOnlySpan<byte> key) =>
        IsDescending ? this with { To = [.. key] } : this with { From = Successor(key) };

    /// <summary>The part that is read before a key.</summary>
    public KeyRange Before(ReadOnlySpan<byte> key) =>
        IsDescending ? this with { From = Successor(key) } : this with { To = [.. key] };
}
