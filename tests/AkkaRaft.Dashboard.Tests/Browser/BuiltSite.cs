using System.Text.RegularExpressions;
using AkkaRaft.Dashboard.Tests.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.FileProviders;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>A page that the site must have, with its path in the site, and the name that a reader knows.</summary>
internal sealed record SitePage(string Path, string Name);

/// <summary>
/// The site of <c>./build.sh docs</c>, which <c>./build.sh test</c> builds once for all its tests. They are in this
/// project because it has the browser.
/// </summary>
internal static partial class BuiltSite
{
    /// <summary>A project's site is published below its name, so no link may begin at the server's root.</summary>
    public const string Prefix = "/AkkaRaft";

    public static string Folder { get; } = RepositoryRoot.PathOf("artifacts", "site");

    /// <summary>The path of each page, relative to the site and with '/'.</summary>
    public static IEnumerable<string> Pages => Directory.EnumerateFiles(Folder, "*.html", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(Folder, file).Replace('\\', '/'))
        // DocFX writes each menu as a fragment of HTML too.
        .Where(page => Path.GetFileName(page) != "toc.html")
        .Order(StringComparer.Ordinal);

    /// <summary>Each page of the repository's manual, with its title.</summary>
    public static IEnumerable<SitePage> Guides => RepositoryRoot.Files("docs", "*.md").Select(page =>
        new SitePage(Path.ChangeExtension(page, ".html"), Title().Match(RepositoryRoot.Read(page)).Value.Trim()));

    public static SitePage Settings => Guides.Single(guide => guide.Name == "Settings");

    /// <summary>The path of each guide that has diagrams, and their number.</summary>
    public static Dictionary<string, int> Diagrams => RepositoryRoot.Files("docs", "*.md")
        .SelectMany(page => new ManualPage(page).Blocks
            .Where(block => block.Language == "mermaid").Select(_ => Path.ChangeExtension(page, ".html")))
        .CountBy(page => page).ToDictionary();

    /// <summary>
    /// Each public type of the packages, also those that code completion hides: a reader meets them in a signature.
    /// A nested type is named as <c>Outer.Inner</c>.
    /// </summary>
    public static IEnumerable<SitePage> Types => RepositoryRoot.Files("tests/api", "*.api.txt")
        .SelectMany(file => RepositoryRoot.Read(file).Split("namespace ")[1..])
        .SelectMany(TypesOfNamespace);

    public static string Read(string page) => File.ReadAllText(Path.Combine(Folder, page));

    public static Task<ServedPage> Serve() => ServedPage.Mapped(null, app => app.UseStaticFiles(
        new StaticFileOptions { FileProvider = new PhysicalFileProvider(Folder), RequestPath = Prefix }));

    static IEnumerable<SitePage> TypesOfNamespace(string listing)
    {
        var space = listing.Split('\n')[0].Trim();
        var outer = (File: "", Name: "");
        foreach (Match type in PublicType().Matches(listing))
        {
            var name = type.Groups["name"].Value;
            var file = type.Groups["parameter"].Captures.Count is > 0 and var count ? $"{name}-{count}" : name;
            if (type.Groups["nested"].Success) (file, name) = ($"{outer.File}.{file}", $"{outer.Name}.{name}");
            else outer = (file, name);
            yield return new SitePage($"api/{space}.{file}.html", name);
        }
    }

    [GeneratedRegex("(?<=^# ).+", RegexOptions.Multiline)]
    private static partial Regex Title();

    [GeneratedRegex(@"^    (?<nested>    )?public (?:\w+ )*?(?:class|struct|interface|enum|delegate \S+) (?<name>\w+)"
        + @"(?:<(?<parameter>[\w ]+)(?:,(?<parameter>[\w ]+))*>)?", RegexOptions.Multiline)]
    private static partial Regex PublicType();
}
