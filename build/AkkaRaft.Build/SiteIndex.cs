using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>Completes the search of a site that DocFX has built.</summary>
internal static partial class SiteIndex
{
    public static void Complete(string site)
    {
        AddTerms(site);
        // DocFX's script starts the worker of this name.
        File.Move($"{site}/public/search-worker.js", $"{site}/public/search-worker.min.js", overwrite: true);
        File.Delete($"{site}/public/search-worker.min.js.map");
    }

    /// <summary>
    /// DocFX keeps only a page's title and text. With those alone, the search could not tell the page that defines a
    /// setting or a member from the many that mention it.
    /// </summary>
    static void AddTerms(string site)
    {
        var file = $"{site}/index.json";
        var index = JsonNode.Parse(File.ReadAllText(file))!.AsObject();
        foreach (var (page, entry) in index)
        {
            var terms = TermsOf(File.ReadAllText($"{site}/{page}")).Distinct();
            entry!["terms"] = new JsonArray([.. terms.Select(term => JsonValue.Create(term))]);
        }

        File.WriteAllText(file, index.ToJsonString());
    }

    static IEnumerable<string> TermsOf(string html) => Definition().Matches(html)
        .SelectMany(definition => definition.Groups["term"].Captures)
        .Select(term => WebUtility.HtmlDecode(TagOrParameters().Replace(term.Value, "")).Trim());

    // A guide's heading or a type's member; a value of an enum; each name in code that begins a row of a table.
    [GeneratedRegex("""
        <h[23]\ id=[^>]*>(?<term>.*?)</h[23]>
        | <dt\ id=[^>]*><code>(?<term>\w+)
        | <tr>\s*<td>(?:<code>(?<term>[^<]*)</code>(?:<br\ ?/?>|,\ )?)+
        """, RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Definition();

    [GeneratedRegex(@"<[^>]*>|(?<=\S)\(.*", RegexOptions.Singleline)]
    private static partial Regex TagOrParameters();
}
