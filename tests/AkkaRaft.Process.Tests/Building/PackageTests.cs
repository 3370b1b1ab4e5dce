using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>What NuGet and a package gallery see of this build.</summary>
public sealed partial class PackageTests(PackageTests.Packed packed) : IClassFixture<PackageTests.Packed>
{
    static readonly List<string> s_projects = [.. Directory.GetDirectories(RepositoryRoot.PathOf("src"))
        .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
        .Where(project => XDocument.Load(project).Descendants("IsPackable").Any())];

    [Fact]
    public void A_library_depends_only_on_packages_that_its_project_names()
    {
        s_projects.Count.ShouldBeGreaterThan(8);
        foreach (var project in s_projects.Where(project => !XDocument.Load(project).Descendants("PackAsTool").Any()))
        {
            var named = XDocument.Load(project).Descendants("PackageReference")
                .Select(reference => reference.Attribute("Include")!.Value);

            DependenciesOf(Path.GetFileNameWithoutExtension(project)).Keys.Except(named)
                .Where(id => !id.StartsWith("AkkaRaft", StringComparison.Ordinal)).ShouldBeEmpty(project);
        }
    }

    [Theory]
    [InlineData("Google.Protobuf", "3.26.1")]   // as Akka.Remote
    [InlineData("Microsoft.Data.Sqlite", "10.0.0")]
    [InlineData("System.IO.Hashing", "10.0.0")]
    public void An_application_can_keep_its_version_of_a_common_package(string package, string floor) =>
        DependenciesOf("AkkaRaft")[package].ShouldBe(floor);

    [Fact]
    public void No_readme_has_a_relative_link()
    {
        s_projects.Select(project => packed.Read(Path.GetFileNameWithoutExtension(project), "README.md"))
            .SelectMany(readme => RelativeLink().Matches(readme).Select(link => link.Value)).ShouldBeEmpty();
        packed.Read("AkkaRaft.Tool", "README.md").ShouldContain("hocon/node.conf");
    }

    [Fact]
    public async Task A_readme_links_to_the_packed_commit_if_the_repository_is_known()
    {
        await packed.Pack(RepositoryRoot.PathOf("src", "AkkaRaft.TestKit"), "997.0.0",
            "-p:RepositoryUrl=https://github.com/example/raft.git", "-p:RepositoryCommit=abc");

        packed.Read("AkkaRaft.TestKit", "README.md", "997.0.0")
            .ShouldContain("](https://github.com/example/raft/blob/abc/docs/state-machines.md)");
    }

    Dictionary<string, string> DependenciesOf(string package) =>
        XDocument.Parse(packed.Read(package, $"{package}.nuspec")).Descendants()
            .Where(element => element.Name.LocalName == "dependency")
            .ToDictionary(element => element.Attribute("id")!.Value, element => element.Attribute("version")!.Value);

    [GeneratedRegex(@"\]\((?!#|https://)[^)]*\)")]
    private static partial Regex RelativeLink();

    /// <summary>With a version of their own, since other tests pack the same projects meanwhile.</summary>
    public sealed class Packed : IAsyncLifetime
    {
        const string Version = "998.0.0";

        readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-packed-").FullName;

        public Task InitializeAsync()
        {
            var solution = Path.Combine(_folder, "all.slnx");
            new XElement("Solution", s_projects.Select(path => new XElement("Project", new XAttribute("Path", path))))
                .Save(solution);
            // Publishing the tool would take longer than all the rest.
            return Pack(solution, Version, "-p:PackAsTool=false");
        }

        public Task DisposeAsync()
        {
            Directory.Delete(_folder, recursive: true);
            return Task.CompletedTask;
        }

        internal async Task Pack(string project, string version, params string[] options)
        {
            await using var pack = ChildProcess.Start(new("dotnet",
            [
                "pack", project, "-c", ReadmeUser.Configuration, "--no-build", "-m:1", "-p:IncludeSymbols=false",
                $"-p:PackageVersion={version}", $"-p:PackageOutputPath={_folder}", .. options,
            ]));
            (await pack.Exited.WaitAsync(3 * ClusterTest.Patience)).ShouldBe(0, string.Join('\n', pack.Output.Lines));
        }

        internal string Read(string package, string file, string version = Version)
        {
            using var zip = ZipFile.OpenRead(Path.Combine(_folder, $"{package}.{version}.nupkg"));
            using var reader = new StreamReader(zip.GetEntry(file).ShouldNotBeNull(package).Open());
            return reader.ReadToEnd();
        }
    }
}
