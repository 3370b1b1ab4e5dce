using System.Buffers.Binary;

namespace AkkaRaft.Persistence.Formats;

/// <summary>A change of the feed: the hashes of the ids and tags that one command has written.</summary>
internal sealed class WrittenNames
{
    /// <summary>16 KiB. A change may have 64 KiB, also in base64.</summary>
    const int MaxCount = 4096;

    readonly List<uint> _hashes = [];
    readonly HashSet<uint> _known = [];

    /// <summary>Stands for every name.</summary>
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
