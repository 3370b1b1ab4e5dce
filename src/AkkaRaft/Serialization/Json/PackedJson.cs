using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization.Json;

/// <summary>JSON in about the space of Hyperion's bytes: a zero byte, the length (4), and Brotli's bytes.</summary>
/// <remarks>Only for what is too long as JSON and would fit as Hyperion's bytes, which lack the names of enum
/// members, comparers, converters and callbacks. Releases before 0.3 refuse it.</remarks>
internal static class PackedJson
{
    const int HeaderLength = 1 + sizeof(int);
    const int Quality = 5;
    const int Window = 18;

    // Corrupt bytes must not claim all memory.
    const int LongestJson = 256 * 1024 * 1024;

    /// <summary>The same instance if it is packed already, or is not JSON.</summary>
    public static Payload Pack(Payload json)
    {
        if (json.SerializerId != JsonPayloadSerializer.Id || json.Bytes.Span is [0, ..]) return json;
        var bytes = new byte[HeaderLength + BrotliEncoder.GetMaxCompressedLength(json.Bytes.Length)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1), json.Bytes.Length);
        return BrotliEncoder.TryCompress(json.Bytes.Span, bytes.AsSpan(HeaderLength), out var length, Quality, Window)
            ? new Payload(json.SerializerId, ExtendedJson.Marked(json.Manifest), bytes[..(HeaderLength + length)])
            : throw new InvalidOperationException("Brotli needed more space than its own upper bound.");
    }

    /// <summary>The JSON in the bytes of a marked payload, packed or not.</summary>
    public static ReadOnlyMemory<byte> Unpack(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < HeaderLength || bytes.Span[0] != 0) return bytes;
        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[1..]);
        var json = length <= LongestJson ? new byte[length] : null;
        return json is not null && BrotliDecoder.TryDecompress(bytes.Span[HeaderLength..], json, out var written)
            && written == length ? json : throw new SerializationException("its compressed bytes are corrupt");
    }
}
