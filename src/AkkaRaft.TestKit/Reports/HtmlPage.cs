using System.Net;

namespace AkkaRaft.TestKit.Reports;

/// <summary>Writes a recorded run as one HTML file: page.html with style, scripts and the run as JSON.</summary>
internal static class HtmlPage
{
    // No script uses a later one.
    static readonly string[] Scripts = ["record.js", "view.js", "paint.js", "messages.js", "lanes.js", "panel.js",
        "trace.js", "input.js", "main.js"];

    public static void Write(RunRecord record, string file)
    {
        using var stream = File.Create(file);
        Write(record, stream);
    }

    public static void Write(RunRecord record, Stream stream)
    {
        ArgumentNullException.ThrowIfNull(record);
        ArgumentNullException.ThrowIfNull(stream);
        var frame = Part("page.html");
        foreach (var piece in frame.Split("<!--", StringSplitOptions.None))
        {
            var end = piece.IndexOf("-->", StringComparison.Ordinal);
            if (end >= 0) WritePart(piece[..end].Trim(), record, stream);
            WriteText(piece[(end < 0 ? 0 : end + "-->".Length)..], stream);
        }
    }

    static void WritePart(string name, RunRecord record, Stream stream)
    {
        switch (name)
        {
            case "title":
                WriteText(WebUtility.HtmlEncode($"{record.Title}, seed {record.Seed}"), stream);
                break;
            case "style":
                WriteText($"<style>\n{Part("page.css")}</style>", stream);
                break;
            case "script":
                WriteText("<script>\n\"use strict\";\n", stream);
                foreach (var script in Scripts) WriteText(Part(script), stream);
                WriteText("</script>", stream);
                break;
            case "data":
                WriteText("<script type=\"application/json\" id=\"data\">", stream);
                RunJson.Write(record, stream);
                WriteText("</script>", stream);
                break;
            default:
                throw new InvalidOperationException($"page.html has the unknown placeholder \"{name}\".");
        }
    }

    static void WriteText(string text, Stream stream) => stream.Write(Encoding.UTF8.GetBytes(text));

    static string Part(string name)
    {
        using var stream = typeof(HtmlPage).Assembly.GetManifestResourceStream($"AkkaRaft.TestKit.Reports.{name}")
            ?? throw new InvalidOperationException($"{name} is missing among the embedded resources of "
            + $"{typeof(HtmlPage).Assembly.GetName().Name}.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
