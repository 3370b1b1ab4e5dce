using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>
/// An XML comment cites a guide by its path, such as <c>docs/outbox.md</c>, because it is also read in the source and
/// in an editor. In the API reference, that path becomes a link with the guide's title.
/// </summary>
internal static partial class SiteCitations
{
    /// <summary>Returns false if a comment cites a page that the site does not have.</summary>
    public static bool Link(string site)
    {
        var areAllFound = true;
        foreach (var file in Directory.GetFiles($"{site}/api", "*.html"))
        {
            File.WriteAllText(file, TagOrCitation().Replace(File.ReadAllText(file), found =>
            {
                if (found.Groups["guide"] is not { Success: true } guide) return found.Value;
                var page = $"{guide.Value}.html";
                if (File.Exists($"{site}/{page}"))
                    return $"<a href=\"../{page}{found.Groups["section"].Value}\">{TitleOf($"{site}/{page}")}</a>";

                Log.Note($"a comment in {Path.GetFileNameWithoutExtension(file)} cites {guide.Value}.md, "
                    + "which is no page of the manual");
                areAllFound = false;
                return found.Value;
            }));
        }

        return areAllFound;
    }

    static string TitleOf(string page) => Heading().Match(File.ReadAllText(page)).Groups["title"].Value;

    // A tag matches as a whole, so that no link is put into an attribute, such as the page's description.
    [GeneratedRegex(@"<[^>]*>|(?<![\w/])(?<guide>docs/[\w/-]+)\.md(?<section>#[\w-]+)?")]
    private static partial Regex TagOrCitation();

    [GeneratedRegex("<h1[^>]*>(?<title>.*?)</h1>")]
    private static partial Regex Heading();
}
