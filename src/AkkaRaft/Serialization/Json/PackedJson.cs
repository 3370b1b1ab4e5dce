using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Compresses JSON to about the size that Hyperion needs: a zero byte, the length (4 bytes), and Brotli data.
/// </summary>
/// <remarks>Used only for a value that exceeds the size limit as JSON but would fit with Hyperion. Hyperion itself is
/// avoided because it loses enum names, comparers, converters and callbacks.</remarks>
internal static class PackedJson
{
    const int HeaderLength = 1 + sizeof(int);
    const int Quality = 5;
    const int Window = 18;

    // A corrupt length must not exhaust the memory.
    const int MaxJsonLength = 256 * 1024 * 1024;

    /// <summary>Compresses a payload. Returns the same instance if it is packed already, or is not JSON.</summary>
    public static Payload Pack(Payload json)
    {
        if (json.SerializerId != JsonPayloadSerializer.Id || json.Bytes.Span is [0, ..]) return json;
        var bytes = new byte[HeaderLength + BrotliEncoder.GetMaxCompressedLength(json.Bytes.Length)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(1), json.Bytes.Length);
        return BrotliEncoder.TryCompress(json.Bytes.Span, bytes.AsSpan(HeaderLength), out var length, Quality, Window)
            ? new Payload(json.SerializerId, ExtendedJson.Marked(json.Manifest), bytes[..(HeaderLength + length)])
            : throw new InvalidOperationException("Brotli needed more space than its own upper bound.");
    }

    /// <summary>Returns the JSON in a payload's bytes, decompressed if they are packed.</summary>
    public static ReadOnlyMemory<byte> Unpack(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < HeaderLength || bytes.Span[0] != 0) return bytes;
        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[1..]);
        PayloadLimit.Check(length);
        var json = length <= MaxJsonLength ? new byte[length] : null;
        return json is not null && BrotliDecoder.TryDecompress(bytes.Span[HeaderLength..], json, out var written)
            && written == length ? json : throw new SerializationException("its compressed bytes are corrupt");
    }
}
