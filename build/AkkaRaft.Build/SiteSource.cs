using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>
/// Copies the README, and everything that its links reach, for DocFX. The pages are written for a reader of the
/// repository, so they also link to samples, settings and source files. A reader of the site may have no clone, so
/// the site includes those files as plain text, and a list of files for each linked folder.
/// </summary>
internal sealed partial class SiteSource(string target)
{
    const string ReleaseNotes = "RELEASE_NOTES.md";

    /// <summary>A browser shows these as they are. Any other file gets the suffix .txt.</summary>
    static readonly string[] Viewable = [".txt", ".json", ".png", ".svg"];

    /// <summary>A folder's list has only these, so that no data or private key of a local run is published.</summary>
    static readonly string[] Listed =
        [".md", ".cs", ".csproj", ".proto", ".conf", ".json", ".yaml", ".yml", ".sh", ".service", ".pml", ".h", ".txt"];

    readonly HashSet<string> _copied = [];

    public static void Write(string target)
    {
        var source = new SiteSource(target);
        source.Include("README.md");
        source.Save("docs/toc.yml", ContentsOf(File.ReadAllLines("docs/README.md")));
        source.Save("toc.yml", """
            - { name: Manual, href: docs/, topicHref: docs/README.md }
            - { name: API reference, href: api/ }
            - { name: Samples, href: samples/README.md }
            - { name: Release notes, href: RELEASE_NOTES.md }
            """);
    }

    /// <summary>The manual's index has a heading for each part, and a row that begins with each page's link.</summary>
    static string ContentsOf(string[] index) => string.Join('\n', index.Select(line =>
        line.StartsWith("## ", StringComparison.Ordinal) ? $"- name: {line[3..]}\n  expanded: true\n  items:"
        : IndexRow().Match(line) is { Success: true } row
            ? $"  - {{ name: \"{row.Groups["title"]}\", href: {row.Groups["page"]} }}"
        : null).OfType<string>().Prepend("- { name: Overview, href: README.md }"));

    /// <summary>Takes a path from the repository's root, and returns its path in the site's source.</summary>
    string Include(string path)
    {
        var (isFolder, extension) = (Directory.Exists(path), Path.GetExtension(path));
        var copy = path == "README.md" ? "index.md"
            : isFolder ? $"{path}/index.md"
            : extension == ".md" || Viewable.Contains(extension) ? path
            : $"{path}.txt";
        // DocFX reports the link to a missing file, with its page and line.
        if (!Path.Exists(path) || !_copied.Add(path)) return copy;

        if (isFolder) Save(copy, WithSiteLinks(copy, ListOf(path)));
        else if (extension == ".md") Save(copy, WithSiteLinks(path, TextOf(path)));
        else File.Copy(path, PlaceFor(copy));
        return copy;
    }

    /// <summary>The release notes begin with a version, as is usual for Akka.NET, but a page needs a title.</summary>
    static string TextOf(string page)
    {
        var text = File.ReadAllText(page);
        var needsTitle = page == ReleaseNotes && !text.StartsWith("# ", StringComparison.Ordinal);
        return needsTitle ? $"# Release notes\n\n{text}" : text;
    }

    string WithSiteLinks(string page, string text)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(page))!;
        return CodeOrLink().Replace(text, found => found.Groups["to"] is { Success: true } to
            ? $"]({Relative(folder, Include(Relative(".", Path.Combine(folder, to.Value))))}"
            : found.Value);
    }

    static string ListOf(string folder)
    {
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(file => Relative(folder, file))
            .Where(file => Listed.Contains(Path.GetExtension(file)) || Path.GetFileName(file) == "Dockerfile")
            .Where(file => !file.Split('/').Any(part => part is "bin" or "obj" or ['.', ..]))
            .Order(StringComparer.Ordinal).Select(file => $"- [{file}]({file})\n");
        return $"---\n_noindex: true\n---\n# {folder}\n\n{string.Concat(files)}";
    }

    static string Relative(string folder, string path) =>
        Path.GetRelativePath(folder, path).Replace('\\', '/').TrimEnd('/');

    void Save(string path, string text) => File.WriteAllText(PlaceFor(path), text);

    string PlaceFor(string path)
    {
        var file = Path.Combine(target, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return file;
    }

    [GeneratedRegex(@"^\| \[(?<title>[^\]]+)\]\((?<page>[^)#]+)\) \|")]
    private static partial Regex IndexRow();

    // A code block matches as a whole, so that nothing in it is taken for a link. A link with a scheme does not match.
    [GeneratedRegex(@"^```.*?^```|\]\((?<to>[^)#:\s]+)(?=[)#])", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeOrLink();
}
