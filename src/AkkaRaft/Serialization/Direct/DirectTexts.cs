using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads JSON strings on the direct path. A plain text is ASCII that needs no escapes.</summary>
internal static class DirectTexts
{
    static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', '~' - ' ' + 1).Where(code => code is not ('"' or '\\')).Select(code => (byte)code)]);

    /// <summary>Writes nothing unless it succeeds.</summary>
    public static bool TryWritePlain(ref DirectWriter writer, string value)
    {
        var free = writer.Free;
        if (free.Length < value.Length + 2 || Ascii.FromUtf16(value, free[1..], out _) != OperationStatus.Done
            || free.Slice(1, value.Length).ContainsAnyExcept(Plain)) return false;
        free[0] = free[value.Length + 1] = (byte)'"';
        return writer.Advance(value.Length + 2);
    }

    /// <summary>Consumes nothing unless it succeeds.</summary>
    public static bool TryReadPlain(scoped ref DirectReader reader, out ReadOnlySpan<byte> text)
    {
        text = reader.Rest;
        if (text is not [(byte)'"', .. var inside] || inside.IndexOfAnyExcept(Plain) is not (var end and >= 0)
            || inside[end] != '"') return false;
        text = inside[..end];
        reader.Skip(end + 2);
        return true;
    }

    public static bool TryRead(ref DirectReader reader, [NotNullWhen(true)] out string? value)
    {
        // Latin-1 is the fastest decoder, because it checks nothing.
        value = TryReadPlain(ref reader, out var text) ? Encoding.Latin1.GetString(text) : ReadAny(ref reader);
        return value is not null;
    }

    public static bool TryWriteBase64(ref DirectWriter writer, ReadOnlySpan<byte> bytes) =>
        writer.Put('"') && Base64.EncodeToUtf8(bytes, writer.Free, out _, out var length) == OperationStatus.Done
        && writer.Advance(length) && writer.Put('"');

    /// <returns>Null to decline.</returns>
    public static byte[]? ReadBase64(ref DirectReader reader)
    {
        if (!TryReadPlain(ref reader, out var text) || text.Length % 4 != 0) return null;
        var padding = text.EndsWith("=="u8) ? 2 : text.EndsWith("="u8) ? 1 : 0;
        var bytes = new byte[(text.Length / 4 * 3) - padding];
        return Base64.DecodeFromUtf8(text, bytes, out _, out var length) == OperationStatus.Done
            && length == bytes.Length ? bytes : null;
    }

    static string? ReadAny(ref DirectReader reader)
    {
        if (reader.Rest is not [(byte)'"', ..]) return null;
        var json = new Utf8JsonReader(reader.Rest);
        json.Read();
        reader.Skip((int)json.BytesConsumed);
        return json.GetString();
    }
}
