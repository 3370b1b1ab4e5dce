using System.IO.Compression;
using System.Reflection.PortableExecutable;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>The tool's packages from <c>./build.sh pack</c>, which <c>./build.sh smoke</c> runs first.</summary>
[Trait("Category", "Smoke")]
public sealed class ToolPackageTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string Packages = RepositoryRoot.PathOf("artifacts", "packages");

    [FactWith(Needs.Shell)]
    public Task This_platform_gets_a_tool_that_is_compiled_ahead() => WithFolder(async folder =>
    {
        await Bash.Succeeds(folder, $"""
            export NUGET_PACKAGES="$PWD/nuget"
            dotnet tool install AkkaRaft.Tool --tool-path tools --source '{Packages}'
            tools/akkaraft --version
            """, Compiling.MostMinutes);

        var program = Directory.GetFiles(Path.Combine(folder, "tools"), "AkkaRaft.Tool.dll",
            SearchOption.AllDirectories).ShouldHaveSingleItem();
        var installed = Path.GetDirectoryName(program)!;
        foreach (var assembly in (string[])["AkkaRaft.Tool.dll", "AkkaRaft.dll", "Akka.dll"])
            IsCompiledAhead(File.OpenRead(Path.Combine(installed, assembly))).ShouldBeTrue(assembly);
        foreach (var file in (string[])["libe_sqlite3.so", "THIRD-PARTY-NOTICES.txt", "licenses/Cronos/LICENSE.txt"])
            File.Exists(Path.Combine(installed, file)).ShouldBeTrue(file);
    });

    [Fact]
    public void Other_platforms_get_a_portable_tool()
    {
        using var pointer = Open("AkkaRaft.Tool");
        using var settings = new StreamReader(
            pointer.Entries.Single(entry => entry.Name == "DotnetToolSettings.xml").Open());
        settings.ReadToEnd().ShouldContain("Id=\"AkkaRaft.Tool.any\"");

        using var portable = Open("AkkaRaft.Tool.any");
        var library = new MemoryStream();
        portable.Entries.Single(entry => entry.Name == "AkkaRaft.dll").Open().CopyTo(library);
        library.Position = 0;
        IsCompiledAhead(library).ShouldBeFalse();
        portable.Entries.ShouldContain(entry => entry.FullName.EndsWith("osx-x64/native/libe_sqlite3.dylib"));
    }

    static ZipArchive Open(string package) =>
        ZipFile.OpenRead(Path.Combine(Packages, $"{package}.{BuiltPackages.Version}.nupkg"));

    static bool IsCompiledAhead(Stream assembly)
    {
        using var reader = new PEReader(assembly);
        return reader.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }
}
