using System.Buffers.Binary;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Contenders;

/// <summary>One thread writes; any thread reads.</summary>
internal sealed class KeptValues
{
    readonly byte[][] _values = [.. Enumerable.Repeat<byte[]>([], LoadRequest.Keys)];

    /// <summary>Never changed in place.</summary>
    public byte[] this[int key]
    {
        get => Volatile.Read(ref _values[key]);
        set => Volatile.Write(ref _values[key], value);
    }

    /// <summary>The values in sequence, each with its length.</summary>
    public byte[] ToBytes()
    {
        // Copy the references first, since another thread may keep writing.
        byte[][] values = [.. _values];
        return ToBytes([.. values.Select(value => (ReadOnlyMemory<byte>)value)]);
    }

    public static byte[] ToBytes(ReadOnlyMemory<byte>[] values)
    {
        var all = new byte[values.Sum(value => sizeof(int) + value.Length)];
        var rest = all.AsSpan();
        foreach (var value in values)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, value.Length);
            value.Span.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + value.Length)..];
        }

        return all;
    }

    public void Restore(ReadOnlySpan<byte> all)
    {
        for (var key = 0; key < _values.Length; key++) this[key] = Next(ref all);
    }

    public static byte[] Next(ref ReadOnlySpan<byte> rest)
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(rest);
        var value = rest.Slice(sizeof(int), length).ToArray();
        rest = rest[(sizeof(int) + length)..];
        return value;
    }
}
