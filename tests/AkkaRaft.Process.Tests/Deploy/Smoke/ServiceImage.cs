using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>The Dockerfile's image of a new service, built once from the packages of <c>./build.sh pack</c>.</summary>
public sealed class ServiceImage : IDisposable
{
    /// <summary>The tests that share the image. They run alone, because each starts several hosts.</summary>
    public const string Users = "deployment files";

    /// <summary>The same image, except that a member of the row type is renamed without <c>[Formerly]</c>.</summary>
    internal const string WrongBuild = "orders:wrong";

    readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-image-").FullName;
    Task? _built;
    Task? _wrongBuilt;

    /// <summary>The machine's .NET installation, which stands in for that of hosts and images.</summary>
    internal static string Dotnet { get; } =
        Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    /// <summary>The files of the base image, which has systemd.</summary>
    internal string Debian => Path.Combine(_folder, "debian");

    internal string Files => Path.Combine(_folder, "image");

    internal IEnumerable<string> Entrypoint => Settings["Entrypoint"]!.AsArray().GetValues<string>();

    JsonNode Settings => JsonNode.Parse(File.ReadAllText(Path.Combine(_folder, "image.json")))!["OCIv1"]!["config"]!;

    /// <inheritdoc />
    public void Dispose() => Directory.Delete(_folder, recursive: true);

    internal Task WhenBuilt() => _built ??= Build();

    /// <summary>A container with the image's user, folder and variables, and without capabilities.</summary>
    internal Guest Container(Sandbox box, int node, IEnumerable<string> variables, IEnumerable<string> volumes)
    {
        var user = $"{Settings["User"]}".Split(':');
        return new(box, node, Files, [.. volumes],
        [
            "setpriv", "--reuid", user[0], "--regid", user[1], "--clear-groups", "--no-new-privs",
            "env", "--ignore-environment", "--chdir", $"{Settings["WorkingDir"]}",
            // Container runtimes set this home for a user who is not in /etc/passwd.
            "HOME=/", .. Settings["Env"]!.AsArray().GetValues<string>(), .. variables,
        ]);
    }

    /// <summary>The mounts that turn the image's files into those of a tag.</summary>
    internal async Task<string[]> Layers(string tag)
    {
        if (tag != WrongBuild) return [];
        await (_wrongBuilt ??= Bash.Succeeds(_folder, """
            export NUGET_PACKAGES="$PWD/nuget"
            sed --in-place --regexp-extended '/record Ticket/s/Buyer/Owner/; s/(ticket|\)\?)\.Buyer/\1.Owner/' \
              Orders/Service/SeatMachine.cs
            dotnet publish Orders/Service --no-restore --disable-build-servers --output wrong
            chmod --recursive a+rX wrong
            """, Compiling.MostMinutes));
        return [$"{Path.Combine(_folder, "wrong")}:/app"];
    }

    async Task Build()
    {
        var packages = RepositoryRoot.PathOf("artifacts", "packages");
        // The restore fills this NuGet cache, which is the only other source inside the sandbox.
        var cache = Path.Combine(_folder, "nuget");
        await Bash.Succeeds(_folder, $"""
            export NUGET_PACKAGES='{cache}'
            dotnet new install '{packages}'/AkkaRaft.Templates.*.nupkg --debug:custom-hive "$PWD/templates"
            dotnet new akkaraft --output Orders --debug:custom-hive "$PWD/templates"
            cp --recursive '{packages}' '{DeployFiles.PathOf("Dockerfile")}' Orders
            dotnet restore Orders/Service --disable-build-servers -p:RestoreAdditionalProjectSources='{packages}'
            """, Compiling.MostMinutes);
        await using var box = await Sandbox.Open(_folder);
        await box.Succeeds(
            Sandbox.Quoted(Sandbox.Script("image.sh"), ThisMachine.Prerequisites.DebianRoot, Dotnet, cache));
    }
}

/// <summary>Defines the collection <see cref="ServiceImage.Users"/>.</summary>
[CollectionDefinition(ServiceImage.Users, DisableParallelization = true)]
public sealed class ServiceImageUsers : ICollectionFixture<ServiceImage>;
