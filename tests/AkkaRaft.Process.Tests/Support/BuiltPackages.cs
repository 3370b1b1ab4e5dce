using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>The packages of the tested build, packed once for all tests, without compiling anything.</summary>
public sealed class BuiltPackages : IAsyncLifetime
{
    internal static string Version { get; } = typeof(Raft).Assembly.GetName().Version!.ToString(3);

    internal static IReadOnlyList<string> Projects { get; } =
    [
        .. Directory.GetDirectories(RepositoryRoot.PathOf("src"))
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Where(project => XDocument.Load(project).Descendants("IsPackable").Any()),
    ];

    internal string Folder { get; } = Directory.CreateTempSubdirectory("akkaraft-packed-").FullName;

    /// <inheritdoc />
    public Task InitializeAsync()
    {
        var solution = Path.Combine(Folder, "all.slnx");
        new XElement("Solution", Projects.Select(path => new XElement("Project", new XAttribute("Path", path))))
            .Save(solution);
        // Publishing the tool would take longer than all the rest.
        return Pack(solution, Folder, "-p:PackAsTool=false");
    }

    /// <inheritdoc />
    public Task DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return Task.CompletedTask;
    }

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
}
