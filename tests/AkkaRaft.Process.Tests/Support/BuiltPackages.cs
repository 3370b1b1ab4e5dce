using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>The packages of the tested build, packed when a test first needs them, without compiling.</summary>
public sealed class BuiltPackages : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-packed-").FullName;
    Task<string>? _packed;

    internal static string Version { get; } = typeof(Raft).Assembly.GetName().Version!.ToString(3);

    internal static IReadOnlyList<string> Projects { get; } =
    [
        .. Directory.GetDirectories(RepositoryRoot.PathOf("src"))
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Where(project => XDocument.Load(project).Descendants("IsPackable").Any()),
    ];

    /// <inheritdoc />
    public void Dispose() => Directory.Delete(_folder, recursive: true);

    internal Task<string> Folder() => _packed ??= PackAll();

    internal static async Task Pack(string project, string folder, params string[] options)
    {
        await using var pack = ChildProcess.Start(new("dotnet",
        [
            "pack", project, "-c", ReadmeUser.Configuration, "--no-build", "-m:1", "-p:IncludeSymbols=false",
            $"-p:PackageOutputPath={folder}", .. options,
        ]));
        (await pack.Exited.WaitAsync(TimeSpan.FromMinutes(Compiling.MostMinutes)))
            .ShouldBe(0, string.Join('\n', pack.Output.Lines));
    }

    async Task<string> PackAll()
    {
        var solution = Path.Combine(_folder, "all.slnx");
        new XElement("Solution", Projects.Select(path => new XElement("Project", new XAttribute("Path", path))))
            .Save(solution);
        // Publishing the tool would take longer than all the rest.
        await Pack(solution, _folder, "-p:PackAsTool=false");
        return _folder;
    }
}
