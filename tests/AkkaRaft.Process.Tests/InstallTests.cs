namespace AkkaRaft.Process.Tests;

/// <summary>From an empty folder, by the manual alone.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class InstallTests(ITestOutputHelper output) : ClusterTest(output)
{
    const string Mistakes = """
        sealed class Ids : AkkaRaft.RaftStateMachine
        {
            public Ids() => Command<string>(text => text.ToUpper() + Guid.NewGuid());
        }
        """;

    static readonly ManualPage Page = new("docs/without-a-host.md");
    static readonly ManualPage Analyzer = new("docs/analyzer.md");

    [FactWith(Needs.Shell | Needs.Git | Needs.Curl)]
    public Task From_packages() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.In(folder);
        // Compiling the tool ahead would add a minute. ToolPackageTests installs that package.
        await user.Shell(new ManualPage("README.md")["install"].Replace("build.sh pack", "build.sh pack --portable"));
        await new Manual.Tutorial(user, Report).Follow();
        await user.Shell(Page["packages"]);
        await TheSeatsSurviveTheirLeader(user);
        user.Save("seats/Ids.cs", Mistakes);
        user.Save("seats/.editorconfig", Analyzer["severity"]);
        var findings = await FindingsWith(user, addedToProject: "");
        findings.ShouldContain("error AKR002");
        findings.ShouldContain("error AKR007");
    });

    /// <summary>As a submodule.</summary>
    [FactWith(Needs.Shell | Needs.Git)]
    public Task From_source_in_a_solution_with_its_own_package_versions() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.In(folder);
        File.WriteAllText(Path.Combine(user.Folder, "Directory.Packages.props"), """
            <Project>
              <PropertyGroup><ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally></PropertyGroup>
              <ItemGroup><PackageVersion Include="Newtonsoft.Json" Version="13.0.3" /></ItemGroup>
            </Project>
            """);
        await user.Shell(Page["source"]);
        await user.Shell("""
            dotnet new sln -n mine
            dotnet sln add seats
            dotnet add seats package Newtonsoft.Json
            """);
        await TheSeatsSurviveTheirLeader(user);
        user.Save("seats/Ids.cs", Mistakes);
        (await FindingsWith(user, Analyzer["import"])).ShouldContain("error AKR002");
    });

    static Task<string> FindingsWith(ReadmeUser user, string addedToProject)
    {
        var project = File.ReadAllText(Path.Combine(user.Folder, "seats", "seats.csproj"));
        user.Save("seats/seats.csproj", project.Replace("</Project>", $"{addedToProject}</Project>"));
        return user.Shell("dotnet build seats || true");
    }

    async Task TheSeatsSurviveTheirLeader(ReadmeUser user)
    {
        var port = FreePorts.InARow(20) / 10 + 1;   // "405${NODE}" is how the file makes a node's port
        user.Save("seats/Program.cs", Page["samples/Seats/Program.cs"]);
        user.Save("seats.conf", Page["samples/Seats/seats.conf"].Replace("405", $"{port}")
            + "akka.raft.client.request-timeout = 50s\n");
        // The framework and a package that comes with ours both have these operators.
        File.WriteAllText(Path.Combine(user.Folder, "seats", "Numbers.cs"), """
            static class Numbers
            {
                public static async Task<int> Sum(IAsyncEnumerable<int> numbers) =>
                    (await numbers.Where(n => n > 1).Select(n => n * 2).OrderBy(n => n).ToListAsync()).Sum() + await numbers.CountAsync();
            }
            """);
        await user.Shell($"{Page["build"].TrimEnd()} -warnaserror");
        CompiledAhead.Into(Path.Combine(user.Folder, "app"));

        var nodes = new SortedDictionary<int, ChildProcess>();
        try
        {
            for (var node = 1; node <= 3; node++) nodes.Add(node, Run(user, node));
            foreach (var node in nodes.Values) await Says(node, "Ready.");
            await nodes[1].Input.WriteLineAsync("A1 ann");
            var leader = int.Parse((await Says(nodes[1], "A1 belongs to ann, leader "))[^1..]);

            nodes[leader].Kill();
            // Not node 1, whose output has the expected line already.
            var other = nodes.Last(node => node.Key != leader).Value;
            await other.Input.WriteLineAsync("A1 bob");
            (await Says(other, "A1 belongs to ann, leader ")).ShouldNotEndWith($"{leader}");
        }
        finally
        {
            foreach (var (number, node) in nodes)
            {
                await node.DisposeAsync();
                Report.WriteLine(
                    $"node {number}:\n{string.Join('\n', node.Output.Lines)}\n{string.Join('\n', node.Errors.Lines)}");
            }
        }
    }

    static ChildProcess Run(ReadmeUser user, int node) =>
        ChildProcess.Start(user.Typed(Page["node"].Replace("NODE=1", $"NODE={node}")), input: true);

    static async Task<string> Says(ChildProcess node, string beginning) =>
        (await Eventually.Holds(beginning,
            () => Task.FromResult(node.Output.Lines.FirstOrDefault(line =>
            line.StartsWith(beginning, StringComparison.Ordinal))),
            line => line is not null))!;
}
