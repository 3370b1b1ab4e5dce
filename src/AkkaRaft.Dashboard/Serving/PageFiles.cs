using System.Net;
using System.Net.Mime;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>Serves the dashboard's static files, which the assembly embeds from the folder Page.</summary>
internal static class PageFiles
{
    const string Prefix = "AkkaRaft.Dashboard.Page.";
    const string Html = "page.html";

    static readonly Dictionary<string, byte[]> All = typeof(PageFiles).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
        .ToDictionary(name => name[Prefix.Length..], Read);

    /// <summary>The names of all files except the HTML page.</summary>
    public static IEnumerable<string> Names => All.Keys.Where(name => name != Html);

    /// <summary>The page, with the base path of its other files.</summary>
    public static Task Page(HttpContext context)
    {
        var text = Encoding.UTF8.GetString(All[Html])
            .Replace("{{base}}", WebUtility.HtmlEncode(BasePath(context.Request)), StringComparison.Ordinal);
        return Write(context, MediaTypeNames.Text.Html, Encoding.UTF8.GetBytes(text));
    }

    public static Task File(HttpContext context, string name) => Write(context, Path.GetExtension(name) switch
    {
        ".css" => MediaTypeNames.Text.Css,
        ".js" => MediaTypeNames.Text.JavaScript,
        ".svg" => MediaTypeNames.Image.Svg,
        ".png" => MediaTypeNames.Image.Png,
        _ => MediaTypeNames.Application.Octet,
    }, All[name]);

    // Relative, because a proxy may put the page below another path.
    static string BasePath(HttpRequest request)
    {
        var path = request.Path.Value ?? "";
        return path.EndsWith('/') || path.Length == 0
            ? "."
            : $"./{Uri.EscapeDataString(path[(path.LastIndexOf('/') + 1)..])}";
    }

    static Task Write(HttpContext context, string type, byte[] content) => Answers.Write(context,
        type.StartsWith("text/", StringComparison.Ordinal) ? $"{type}; charset=utf-8" : type, content);

    static byte[] Read(string name)
    {
        using var stream = typeof(PageFiles).Assembly.GetManifestResourceStream(name)!;
        var content = new byte[stream.Length];
        stream.ReadExactly(content);
        return content;
    }
}
