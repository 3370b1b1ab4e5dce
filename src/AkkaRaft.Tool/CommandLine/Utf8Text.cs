using System.Buffers;
using System.Text.Unicode;

namespace AkkaRaft.Tool;

/// <summary>Finds invalid UTF-8, which text readers silently replace by U+FFFD.</summary>
public static class Utf8Text
{
    const int Shown = 12;

    /// <summary>Describes the first invalid byte for an error message; null if all are valid.</summary>
    public static string? FaultIn(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes)) return null;
        var at = FirstFault(bytes);
        var before = Encoding.UTF8.GetString(bytes[..at]);
        // Do not split a surrogate pair.
        var from = Math.Max(0, before.Length - Shown);
        if (from > 0 && char.IsLowSurrogate(before[from])) from++;
        var location = at == 0 ? "at its very beginning" : $"after {before[from..]}";
        return string.Create(CultureInfo.InvariantCulture, $"byte {at + 1}, {location}, is {What(bytes[at..])}");
    }

    static int FirstFault(ReadOnlySpan<byte> bytes)
    {
        var at = 0;
        while (Rune.DecodeFromUtf8(bytes[at..], out _, out var length) == OperationStatus.Done) at += length;
        return at;
    }

    // Half a surrogate pair comes from a split emoji, not from a code page.
    static string What(ReadOnlySpan<byte> bytes) => bytes is [0xED, >= 0xA0 and var second, var third, ..]
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"half a surrogate pair (U+{0xD000 | ((second & 0x3F) << 6) | (third & 0x3F):X4})")
        : string.Create(CultureInfo.InvariantCulture, $"0x{bytes[0]:X2}");
}
