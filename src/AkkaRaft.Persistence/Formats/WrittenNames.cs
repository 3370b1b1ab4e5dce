using System.Buffers.Binary;

namespace AkkaRaft.Persistence.Formats;

/// <summary>The hashes of the ids and tags that a command wrote, published to wake live queries.</summary>
internal sealed class WrittenNames
{
    /// <summary>The most hashes in a change: 16 KiB, which is within the feed's 64 KiB even in base64.</summary>
    const int MaxCount = 4096;

    readonly List<uint> _hashes = [];
    readonly HashSet<uint> _known = [];

    /// <summary>The empty change, which means that any name may have been written.</summary>
    public static byte[] All => [];

    public bool IsEmpty => _hashes.Count == 0;

    /// <returns>Null for <see cref="All"/>.</returns>
    public static IEnumerable<long>? Read(byte[] change) => change.Length == 0
        ? null
        : Enumerable.Range(0, change.Length / sizeof(uint))
            .Select(ordinal => (long)BinaryPrimitives.ReadUInt32LittleEndian(change.AsSpan(ordinal * sizeof(uint))));

    public void Add(string name)
    {
        if (_hashes.Count <= MaxCount && Names.Hash(name) is var hash && _known.Add(hash)) _hashes.Add(hash);
    }

    public byte[] ToBytes()
    {
        if (_hashes.Count > MaxCount) return All;
        var change = new byte[_hashes.Count * sizeof(uint)];
        for (var ordinal = 0; ordinal < _hashes.Count; ordinal++)
            BinaryPrimitives.WriteUInt32LittleEndian(change.AsSpan(ordinal * sizeof(uint)), _hashes[ordinal]);
        return change;
    }
}
