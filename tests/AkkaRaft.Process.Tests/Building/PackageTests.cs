using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>What NuGet and a package gallery see of this build.</summary>
[Collection(Compiling.Alone)]
public sealed partial class PackageTests(BuiltPackages packages, ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task A_library_depends_only_on_packages_that_its_project_names()
    {
        var folder = await packages.Folder();
        BuiltPackages.Projects.Count.ShouldBeGreaterThan(8);
        foreach (var project in BuiltPackages.Projects
            .Where(project => !XDocument.Load(project).Descendants("PackAsTool").Any()))
        {
            var named = XDocument.Load(project).Descendants("PackageReference")
                .Select(reference => reference.Attribute("Include")!.Value);

            DependenciesOf(Path.GetFileNameWithoutExtension(project), folder).Keys.Except(named)
                .Where(id => !id.StartsWith("AkkaRaft", StringComparison.Ordinal)).ShouldBeEmpty(project);
        }
    }

    /// <summary>An application that names an older version than the floor cannot add the package.</summary>
    [Fact]
    public async Task Each_dependency_of_each_package_has_a_chosen_floor()
    {
        string[] chosen =
        [
            // The transport and the journal build on Akka.NET's own classes, so only the tested version counts.
            .. ((string[])["", ".Cluster", ".Coordination", ".Discovery", ".Hosting", ".Persistence",
                ".Persistence.Hosting", ".Persistence.Query", ".Remote", ".Streams"])
                .Select(part => $"Akka{part} [1.5.75, 1.6.0)"),
            "Akka.Persistence.Sql [1.5.73, 1.6.0)",
            // As Akka.Remote.
            "Google.Protobuf 3.26.1",
            // The first release for .NET 11.
            "Microsoft.Data.Sqlite 11.0.0", "Microsoft.Extensions.DependencyInjection 11.0.0",
            "System.IO.Hashing 11.0.0",
            // The first stable release.
            "System.CommandLine 2.0.0",
            // The first release whose operators do not clash with the framework's.
            "System.Linq.Async 7.0.0",
            // The oldest that have been tried.
            "AWSSDK.S3 4.0.23.3", "AWSSDK.SecurityToken 4.0.5.1", "Cronos 0.11.0", "DistributedLock.Core 1.0.8",
            "Azure.Storage.Blobs 12.30.1",
            // These read and write stored data, so nothing older than the tested version will do.
            "Hyperion 0.12.2", "K4os.Compression.LZ4 1.3.8", "SQLitePCLRaw.bundle_e_sqlite3 3.0.5",
        ];
        var folder = await packages.Folder();

        // The tool contains its dependencies.
        BuiltPackages.Projects.Select(project => Path.GetFileNameWithoutExtension(project)).Except(["AkkaRaft.Tool"])
            .SelectMany(package => DependenciesOf(package, folder))
            .Where(one => !one.Key.StartsWith("AkkaRaft", StringComparison.Ordinal))
            .Select(one => $"{one.Key} {one.Value}").Distinct().ShouldBe(chosen, ignoreOrder: true);
    }

    [Fact]
    public async Task No_readme_has_a_relative_link()
    {
        var folder = await packages.Folder();
        BuiltPackages.Projects.Select(project => Read(Path.GetFileNameWithoutExtension(project), "README.md", folder))
            .SelectMany(readme => RelativeLink().Matches(readme).Select(link => link.Value)).ShouldBeEmpty();
        Read("AkkaRaft.Tool", "README.md", folder).ShouldContain("hocon/node.conf");
    }

    [Fact, Slow]
    public Task A_readme_links_to_the_packed_commit_if_the_repository_is_known() => WithFolder(async folder =>
    {
        await BuiltPackages.Pack(RepositoryRoot.PathOf("src", "AkkaRaft.TestKit"), folder,
            "-p:RepositoryUrl=https://github.com/example/raft.git", "-p:RepositoryCommit=abc");

        Read("AkkaRaft.TestKit", "README.md", folder)
            .ShouldContain("](https://github.com/example/raft/blob/abc/docs/state-machines.md)");
    });

    [Fact]
    public async Task No_package_accepts_a_later_minor_version_of_Akka()
    {
        // The template's projects get Akka through the other packages, and the tool contains its dependencies.
        var libraries = BuiltPackages.Projects.Select(project => Path.GetFileNameWithoutExtension(project))
            .Except(["AkkaRaft.Templates", "AkkaRaft.Tool"]).ToList();

        libraries.Count.ShouldBeGreaterThanOrEqualTo(6);
        foreach (var library in libraries)
        {
            var ranges = DependenciesOf(library, await packages.Folder()).Where(one => one.Key.Split('.')[0] == "Akka")
                .Select(one => one.Value).ToList();
            // The others inherit the limit from this one.
            if (library == "AkkaRaft") ranges.ShouldNotBeEmpty();
            ranges.ShouldAllBe(range => range.EndsWith(", 1.6.0)", StringComparison.Ordinal), library);
        }
    }

    static string Read(string package, string file, string folder)
    {
        using var zip = ZipFile.OpenRead(Path.Combine(folder, $"{package}.{BuiltPackages.Version}.nupkg"));
        using var reader = new StreamReader(zip.GetEntry(file).ShouldNotBeNull(package).Open());
        return reader.ReadToEnd();
    }

    static Dictionary<string, string> DependenciesOf(string package, string folder) =>
        XDocument.Parse(Read(package, $"{package}.nuspec", folder)).Descendants()
            .Where(element => element.Name.LocalName == "dependency")
            .ToDictionary(element => element.Attribute("id")!.Value, element => element.Attribute("version")!.Value);

    [GeneratedRegex(@"\]\((?!#|https://)[^)]*\)")]
    private static partial Regex RelativeLink();
}
