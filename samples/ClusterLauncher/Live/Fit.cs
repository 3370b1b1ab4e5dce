using System.Globalization;
using Spectre.Console.Rendering;

namespace AkkaRaft.Samples.ClusterLauncher.Live;

/// <summary>Fits texts into a terminal: a wide character has two columns, and no emoji is split.</summary>
internal static class Fit
{
    const string Ellipsis = "…";

    public static int Width(string text) => new Segment(text).CellCount();

    /// <summary>Truncates the end.</summary>
    public static string Truncate(string text, int width)
    {
        var line = OneLine(text);
        if (Width(line) <= width) return line;
        return width < 1 ? "" : line[..Taken(line, width - 1)] + Ellipsis;
    }

    /// <summary>Truncates the beginning.</summary>
    public static string TruncateStart(string text, int width)
    {
        var line = OneLine(text);
        if (Width(line) <= width) return line;
        var from = 0;
        while (from < line.Length && Width(line[from..]) > width - 1)
            from += StringInfo.GetNextTextElementLength(line, from);
        return Ellipsis + line[from..];
    }

    public static IEnumerable<string> Wrap(string text, int width)
    {
        foreach (var paragraph in text.Split('\n'))
        {
            var rest = OneLine(paragraph.TrimEnd());
            while (width > 0 && Width(rest) > width)
            {
                var taken = Math.Max(StringInfo.GetNextTextElementLength(rest), Taken(rest, width));
                var blank = rest.LastIndexOf(' ', Math.Min(taken, rest.Length - 1));
                var end = blank > 0 ? blank : taken;
                yield return rest[..end].TrimEnd();
                rest = rest[end..].TrimStart();
            }

            // A character wider than the line leaves nothing.
            if (rest.Length > 0 || paragraph.TrimEnd().Length == 0) yield return rest;
        }
    }

    /// <summary>The index of the last character, including its combining marks; 0 for an empty text.</summary>
    public static int StartOfLastCharacter(string text) =>
        StringInfo.ParseCombiningCharacters(text) is [.., var last] ? last : 0;

    static int Taken(string line, int width)
    {
        var taken = 0;
        while (taken < line.Length)
        {
            var length = StringInfo.GetNextTextElementLength(line, taken);
            width -= Width(line.Substring(taken, length));
            if (width < 0) break;
            taken += length;
        }

        return taken;
    }

    // A control character would move the cursor.
    static string OneLine(string text) => string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
}
