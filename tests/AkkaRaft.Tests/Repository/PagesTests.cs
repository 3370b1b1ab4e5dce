using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

public sealed partial class PagesTests
{
    // Output of builds and runs, which pages may name.
    static readonly string[] Made = ["artifacts/", "/bin/", "/obj/"];

    static readonly IReadOnlyList<string> Pages =
    [
        "README.md", "CONTRIBUTING.md", "SECURITY.md",
        .. new[] { "docs", "src", "samples", "tests" }.SelectMany(folder => RepositoryRoot.Files(folder, "*.md")),
    ];

    [Fact]
    public void Every_relative_link_leads_to_a_file_and_to_a_heading_in_it()
    {
        var links = Pages.SelectMany(page => Link().Matches(WithoutCode(page)).Select(link => (page, To: link.Groups["to"].Value))).ToList();

        links.Count.ShouldBeGreaterThan(50);
        links.Where(link => !Leads(link.page, link.To)).ShouldBeEmpty();
    }

    [Fact]
    public void Every_path_of_the_repository_that_a_page_names_exists()
    {
        var paths = Pages.SelectMany(page => PathName().Matches(RepositoryRoot.Read(page)).Select(path => (page, Path: path.Value))).ToList();

        paths.Count.ShouldBeGreaterThan(50);
        paths.Where(named => !Made.Any(named.Path.Contains) && !Exists(named.Path)).ShouldBeEmpty();
    }

    [Fact]
    public void Every_source_file_that_a_page_names_exists()
    {
        var files = RepositoryRoot.ProjectFolders.SelectMany(folder => RepositoryRoot.Files(folder, "*.cs"))
            .Select(Path.GetFileName).ToHashSet();
        var named = RepositoryRoot.Files("docs", "*.md").SelectMany(page => FileName().Matches(RepositoryRoot.Read(page)).Select(file => (page, File: file.Value))).ToList();

        named.Count.ShouldBeGreaterThan(20);
        named.Where(file => !files.Contains(file.File)).ShouldBeEmpty();
    }

    [Fact]
    public void Every_page_that_the_source_names_exists()
    {
        string[] kinds = ["*.cs", "*.conf", "*.proto", "*.sql", "*.csproj"];
        var files = kinds.SelectMany(kind => RepositoryRoot.ProjectFolders.Append("hocon")
            .Where(folder => Directory.EnumerateFiles(RepositoryRoot.PathOf(folder), kind, SearchOption.AllDirectories).Any())
            .SelectMany(folder => RepositoryRoot.Files(folder, kind))).Append("RELEASE_NOTES.md");
        var named = files.SelectMany(file => PageName().Matches(RepositoryRoot.Read(file)).Select(page => (file, Page: page.Value))).ToList();

        named.Count.ShouldBeGreaterThan(20);
        named.Where(page => !Exists(page.Page)).ShouldBeEmpty();
    }

    [Fact]
    public void Lines_of_the_manual_have_at_most_120_columns()
    {
        var lines = Pages.Where(page => !page.Contains('/') || (page.StartsWith("docs/", StringComparison.Ordinal)
            && !page.StartsWith("docs/benchmarks/", StringComparison.Ordinal)))
            .SelectMany(page => WithoutCode(page).Split('\n').Select(line => (page, line)));

        // Table rows and program output cannot be broken.
        lines.Where(line => line.line.Length > 120 && line.line[0] != '|' && !line.line.StartsWith("    ", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    static bool Leads(string page, string to)
    {
        if (to.Contains("://", StringComparison.Ordinal)) return true;
        var parts = to.Split('#');
        var target = parts[0].Length == 0 ? page
            : Path.GetRelativePath(RepositoryRoot.Folder, Path.GetFullPath(Path.Combine(RepositoryRoot.PathOf(page), "..", parts[0]))).Replace('\\', '/');
        return Exists(target) && (parts.Length == 1 || Heading().Matches(RepositoryRoot.Read(target)).Any(heading => AnchorOf(heading.Groups["text"].Value) == parts[1]));
    }

    static bool Exists(string path) => Path.Exists(RepositoryRoot.PathOf(path));

    // As GitHub and GitLab make them.
    static string AnchorOf(string heading) => NotInAnchor().Replace(heading.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    static string WithoutCode(string page) => CodeBlock().Replace(RepositoryRoot.Read(page), "");

    [GeneratedRegex(@"\]\((?<to>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w./~$}=-])(?:src|tests|samples|hocon|docs|(?:benchmarks|build)(?=/AkkaRaft))/"
        + @"(?:[\w.-]+/)*[\w-][\w.-]*(?<!\.)")]
    private static partial Regex PathName();

    [GeneratedRegex(@"(?<![\w./*])\w+(?:\.\w+)*\.cs\b(?!\.)")]
    private static partial Regex FileName();

    [GeneratedRegex(@"(?<![\w/])(?:docs|tests/mutants)/[\w/-]+\.md\b")]
    private static partial Regex PageName();

    [GeneratedRegex(@"^#+ (?<text>.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"^```.*?^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
