using System.Xml.Linq;

namespace AkkaRaft.Build;

/// <summary>The verbs <c>pack</c> and <c>clean</c>.</summary>
internal static class Outputs
{
    static readonly string[] ProjectFolders = ["src", "samples", "tests", "benchmarks", "build"];

    static string Packages => Path.GetFullPath("artifacts/packages");

    /// <summary>Returns the path of a new solution with all projects that become packages.</summary>
    public static string SolutionOfPackages() => Solution("packages", Projects("src", "*.csproj"));

    /// <summary>The project files one level below a folder, with forward slashes.</summary>
    public static IEnumerable<string> Projects(string folder, string pattern) => Directory.GetDirectories(folder)
        .SelectMany(project => Directory.GetFiles(project, pattern))
        .Select(file => file.Replace('\\', '/')).Order(StringComparer.Ordinal);

    /// <summary>Returns the path of a new solution. One run of MSBuild for all projects saves much time.</summary>
    public static string Solution(string name, IEnumerable<string> projects)
    {
        var file = $"{Directory.CreateDirectory("artifacts").Name}/{name}.slnx";
        new XElement("Solution", projects.Select(path => new XElement("Project", new XAttribute("Path", $"../{path}"))))
            .Save(file);
        return file;
    }

    /// <summary>The value of the tool's property ToolPlatforms that the arguments of <c>pack</c> select.</summary>
    public static string ToolPlatforms(string[] arguments) => arguments switch
    {
        [] => "this",
        ["--all-platforms"] => "all",
        ["--portable"] => "",
        _ => throw BuildException.Usage(
            $"pack takes --all-platforms or --portable; not '{string.Join(' ', arguments)}'"),
    };

    public static Task Pack(Shell shell, string toolPlatforms)
    {
        Delete(Packages);
        Directory.CreateDirectory(Packages);
        return shell.Dotnet(["pack", SolutionOfPackages(), "-c", "Release", "-p:RunAnalyzers=false",
            $"-p:ToolPlatforms={toolPlatforms}", $"-p:PackageOutputPath={Packages}"]);
    }

    /// <summary>NuGet never reads an installed version again, so it would use its copy of an earlier build.</summary>
    public static async Task DropFromNuGetCache(Shell shell)
    {
        using var locals = new StringWriter();
        await shell.Dotnet(["nuget", "locals", "global-packages", "--list"], locals);
        var cache = locals.ToString().Split(':', 2)[1].Trim();
        foreach (var file in Directory.GetFiles(Packages, "*.nupkg"))
        {
            var parts = Path.GetFileNameWithoutExtension(file).ToLowerInvariant().Split('.');
            var version = Array.FindIndex(parts, part => part.All(char.IsAsciiDigit));
            Delete(Path.Combine(cache, string.Join('.', parts[..version]), string.Join('.', parts[version..])));
        }
    }

    public static void Clean()
    {
        // Windows cannot delete a running program, so artifacts/build stays.
        foreach (var entry in Directory.CreateDirectory("artifacts").GetFileSystemInfos())
        {
            if (entry is FileInfo) entry.Delete();
            else if (entry.Name != "build") Delete(entry.FullName);
        }

        foreach (var folder in ProjectFolders.Where(Directory.Exists)) CleanBelow(new DirectoryInfo(folder));
    }

    static void CleanBelow(DirectoryInfo parent)
    {
        foreach (var folder in parent.GetDirectories().Where(folder => folder.LinkTarget is null))
        {
            if (folder.Name is "bin" or "obj") folder.Delete(recursive: true);
            else CleanBelow(folder);
        }
    }

    public static void Delete(string folder)
    {
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
    }
}
