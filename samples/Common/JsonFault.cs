using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Finds a typographic character that makes a text invalid JSON.</summary>
static class JsonFault
{
    /// <summary>The message; null if there is no such character.</summary>
    public static string? Explain(ReadOnlySpan<byte> text, JsonException problem)
    {
        var at = OffsetOf(problem, text);
        if (Rune.DecodeFromUtf8(text[at..], out var sign, out _) == OperationStatus.Done
            && Signs.NameOf(sign) is { } name)
            return string.Create(CultureInfo.InvariantCulture, $"at byte {at + 1} there is {name}");

        // A typographic closing quote does not end a string, so the parser fails later. Look back for one.
        var last = -1;
        for (var i = 0; i < at; i++)
        {
            if (text[i] < 0x80 || Rune.DecodeFromUtf8(text[i..], out sign, out _) != OperationStatus.Done) continue;
            if (Signs.IsQuotationMark(sign)) last = i;
        }

        if (last < 0) return null;
        _ = Rune.DecodeFromUtf8(text[last..], out sign, out _);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{problem.Message} If a text was to begin or end at byte {last + 1}, there is {Signs.NameOf(sign)}");
    }

    static int OffsetOf(JsonException problem, ReadOnlySpan<byte> text)
    {
        var start = 0;
        for (var line = problem.LineNumber ?? 0; line > 0; line--) start += text[start..].IndexOf((byte)'\n') + 1;
        return (int)Math.Min(text.Length, start + (problem.BytePositionInLine ?? 0));
    }
}
