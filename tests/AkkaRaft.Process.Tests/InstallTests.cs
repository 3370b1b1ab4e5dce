namespace AkkaRaft.Process.Tests;

/// <summary>By README.md alone.</summary>
[Collection(ReadmeUser.Packages)]
public sealed class InstallTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell | Needs.Git)]
    public Task From_packages() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.In(folder);
        await user.Run("install");
        await TheTemplateRuns(user);
        await user.Run("packages");
        // The analyzer's finding must not break a build with warnings as errors, until the project asks for it.
        File.WriteAllText(Path.Combine(user.Folder, "seats", "Ids.cs"), """
            sealed class Ids : AkkaRaft.RaftStateMachine
            {
                public Ids() => Command<string>(_ => Guid.NewGuid());
            }
            """);
        await TheSeatsSurviveTheirLeader(user);
        await user.Shell("""
            dotnet build seats --no-restore -p:AkkaRaftStrict=true > strict.log || true
            grep 'Ids.cs.*error AKR002' strict.log || { cat strict.log; exit 1; }
            """);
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
        await user.Run("source");
        await user.Shell("""
            dotnet new sln -n mine
            dotnet sln add seats
            dotnet add seats package Newtonsoft.Json
            """);
        await TheSeatsSurviveTheirLeader(user);
    });

    async Task TheTemplateRuns(ReadmeUser user)
    {
        await user.Run("template");
        var (port, project) = (FreePorts.InARow(8), Path.Combine(user.Folder, "Orders"));
        using var http = new HttpClient();

        await Serve(["run", "--project", "Service", "--no-build", "--", $"--urls=http://localhost:{port}",
            $"--Raft:Port={port + 1}", "--Raft:ClusterId=orders.v2"], async service =>
        {
            await Answers(port, "ready", "Healthy");
            (await http.PutAsync($"http://localhost:{port}/seats/A1?buyer=ann", null)).EnsureSuccessStatusCode();
            await Answers(port, "metrics", "akkaraft_node_role");
            await Answers(port, "raft", "<html");
            service.Output.Lines.ShouldContain(line => line.Contains("runs it as a single node"));
        });
        await Serve(["run", "cluster.cs", "--", $"{port + 2}", $"{port + 5}"], async _ =>
        {
            for (var node = 0; node < 3; node++) await Answers(port + 5 + node, "ready", "Healthy");
            (await http.PutAsync($"http://localhost:{port + 5}/seats/A1?buyer=bob", null)).EnsureSuccessStatusCode();
            await Answers(port + 7, "seats/A1", "bob");
        });

        async Task Serve(string[] arguments, Func<ChildProcess, Task> use)
        {
            var start = user.Start("dotnet", arguments);
            start.WorkingDirectory = project;
            await using var program = ChildProcess.Start(start);
            try
            {
                await use(program);
            }
            finally
            {
                // dotnet run passes it on.
                program.Terminate();
                await program.Exited.WaitAsync(Patience);
                Report.WriteLine(string.Join('\n', program.Output.Lines.Concat(program.Errors.Lines)));
            }
        }

        Task Answers(int at, string path, string part) => Eventually.Holds($"{part} at {at}/{path}", async () =>
        {
            try
            {
                return await http.GetStringAsync($"http://localhost:{at}/{path}");
            }
            catch (HttpRequestException failure)
            {
                return failure.Message;
            }
        }, text => text.Contains(part, StringComparison.Ordinal), 3 * Patience);
    }

    async Task TheSeatsSurviveTheirLeader(ReadmeUser user)
    {
        var port = FreePorts.InARow(20) / 10 + 1;   // "405${NODE}" is how the file makes a node's port
        user.Save("samples/Seats/Program.cs", "seats");
        user.Save("samples/Seats/seats.conf", "seats", conf =>
            conf.Replace("405", $"{port}", StringComparison.Ordinal));
        // The framework and a package that comes with ours both have these operators.
        File.WriteAllText(Path.Combine(user.Folder, "seats", "Numbers.cs"), """
            static class Numbers
            {
                public static async Task<int> Sum(IAsyncEnumerable<int> numbers) =>
                    (await numbers.Where(n => n > 1).Select(n => n * 2).OrderBy(n => n).ToListAsync()).Sum() + await numbers.CountAsync();
            }
            """);
        await user.Shell("dotnet build seats -warnaserror");
        CompiledAhead.Into(Path.Combine(user.Folder, "seats", "bin", "Debug", "net10.0"));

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
                Report.WriteLine($"node {number}:\n{string.Join('\n', node.Output.Lines)}\n{string.Join('\n', node.Errors.Lines)}");
            }
        }
    }

    // Not `dotnet run`: the kill would reach only that parent.
    static ChildProcess Run(ReadmeUser user, int node)
    {
        var start = user.Start("dotnet", Path.Combine("bin", "Debug", "net10.0", "seats.dll"));
        start.WorkingDirectory = Path.Combine(user.Folder, "seats");
        start.Environment["NODE"] = $"{node}";
        return ChildProcess.Start(start, input: true);
    }

    static async Task<string> Says(ChildProcess node, string beginning) =>
        (await Eventually.Holds(beginning, () => Task.FromResult(node.Output.Lines.FirstOrDefault(line => line.StartsWith(beginning, StringComparison.Ordinal))),
            line => line is not null))!;
}
