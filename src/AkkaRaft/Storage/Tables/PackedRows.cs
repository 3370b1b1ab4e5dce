using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaRaft.Storage;

/// <summary>
/// The small rows of a leaf in one immutable array. That saves an object for each row, and keeps only one copy of
/// their values' common prefix, which for JSON has the names of the members. It exists only in memory.
/// </summary>
/// <remarks>
/// The array has offsets of two bytes, then the parts that they delimit: the common prefix, and for each row its bytes
/// before and after that prefix.
/// </remarks>
internal readonly struct PackedRows
{
    /// <summary>Larger rows would save little, and each read would have to copy them.</summary>
    const int MaxMeanBytes = 256;

    readonly byte[]? _bytes;

    PackedRows(byte[] bytes) => _bytes = bytes;

    /// <summary>0 for the default.</summary>
    public int Count => _bytes is null ? 0 : (MemoryMarshal.Read<ushort>(_bytes) / (2 * sizeof(ushort))) - 1;

    /// <returns>The default if the rows are too large.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static PackedRows Of(ReadOnlySpan<Row> rows)
    {
        var total = 0L;
        foreach (var row in rows) total += row.Bytes.Length;
        if (total > rows.Length * MaxMeanBytes) return default;
        var common = AfterKey(rows[0]);
        foreach (var row in rows) common = common[..common.CommonPrefixLength(AfterKey(row))];

        var first = (rows.Length + 1) * 2 * sizeof(ushort);
        var bytes = new byte[checked((ushort)(first + total - ((rows.Length - 1) * common.Length)))];
        MemoryMarshal.Write(bytes, (ushort)first);
        SetPart(bytes, 0, common);
        for (var i = 0; i < rows.Length; i++)
        {
            var rest = AfterKey(rows[i]);
            SetPart(bytes, (2 * i) + 1, rows[i].Bytes.AsSpan(..^rest.Length));
            SetPart(bytes, (2 * i) + 2, rest[common.Length..]);
        }

        return new PackedRows(bytes);
    }

    public ReadOnlySpan<byte> KeyAt(int index) => Part((2 * index) + 1)[sizeof(ushort)..];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public Row CopyAt(int index) => new([.. Part((2 * index) + 1), .. Part(0), .. Part((2 * index) + 2)]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static ReadOnlySpan<byte> AfterKey(Row row) => row.Bytes.AsSpan(sizeof(ushort) + row.Key.Length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void SetPart(Span<byte> bytes, int number, ReadOnlySpan<byte> part)
    {
        var offsets = MemoryMarshal.Cast<byte, ushort>(bytes);
        part.CopyTo(bytes[offsets[number]..]);
        offsets[number + 1] = (ushort)(offsets[number] + part.Length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    ReadOnlySpan<byte> Part(int number)
    {
        ReadOnlySpan<byte> bytes = _bytes;
        var offsets = MemoryMarshal.Cast<byte, ushort>(bytes);
        return bytes[offsets[number]..offsets[number + 1]];
    }
}
