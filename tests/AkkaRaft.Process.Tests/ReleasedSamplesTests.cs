using System.IO.Compression;
using System.Xml.Linq;

namespace AkkaRaft.Process.Tests;

/// <summary>An unchanged signature does not prove unchanged behaviour, so programs of each release are run.</summary>
public sealed class ReleasedSamplesTests(ReleasedSamples samples, ITestOutputHelper output)
    : ClusterTest(output), IClassFixture<ReleasedSamples>
{
    [FactWith(Needs.Shell | Needs.History)]
    public void No_package_accepts_a_later_minor_version_of_Akka()
    {
        // The template has no dependencies: its projects get Akka through the other packages.
        var packages = Directory.GetFiles(samples.Packages, "*.nupkg")
            .Where(file => !Path.GetFileName(file).StartsWith("AkkaRaft.Templates.", StringComparison.Ordinal))
            .ToArray();

        packages.Length.ShouldBeGreaterThanOrEqualTo(6);
        foreach (var file in packages)
        {
            using var package = ZipFile.OpenRead(file);
            using var manifest = package.Entries.Single(entry => Path.GetExtension(entry.Name) == ".nuspec").Open();
            var ranges = XDocument.Load(manifest).Descendants()
                .Where(element => element.Attribute("id")?.Value.Split('.')[0] == "Akka")
                .Select(dependency => dependency.Attribute("version")!.Value).ToList();
            // The others inherit the limit from this one.
            if (package.GetEntry("AkkaRaft.nuspec") is not null) ranges.ShouldNotBeEmpty(file);
            ranges.ShouldAllBe(range => range.EndsWith(", 1.6.0)", StringComparison.Ordinal), file);
        }
    }

    /// <summary>Only the soak runs all fifty seeds.</summary>
    [TheoryWith(Needs.Shell | Needs.History), MemberData(nameof(Release.Numbers), MemberType = typeof(Release))]
    public async Task The_simulations_of_an_account_pass(string release)
    {
        var tests = samples.Program(release, "AccountTests", "AkkaRaft.Samples.AccountTests");
        var onlySeed = Soak.IsRunning ? "" : "1";

        (await Run("test", tests, "-e", $"AKKARAFT_SEED={onlySeed}")).ShouldMatch(@"Failed: +0, Passed: +2,");
    }

    /// <summary>Its nodes are processes of that release's <c>samples/Hashmap</c>.</summary>
    [TheoryWith(Needs.Shell | Needs.History), MemberData(nameof(Release.Numbers), MemberType = typeof(Release))]
    public async Task The_demo_loses_nothing(string release) =>
        (await Run(samples.Program(release, "ClusterLauncher", "launcher"), "demo")).ShouldContain("lost: 0");

    [TheoryWith(Needs.Shell | Needs.History), MemberData(nameof(Release.Numbers), MemberType = typeof(Release))]
    public Task The_register_takes_a_value(string release) => WithFolder(async folder =>
    {
        var register = samples.Program(release, "Register", "register");
        var only = $"1=127.0.0.1:{FreePorts.InARow(1)}";
        await using var node = ChildProcess.Start(new("dotnet", [register, "server", "1", only, "--data", folder]));

        (await Run(register, "cas", "null", "7", "--peers", only, "--timeout", "60s")).ShouldBe("true");
    });

    [TheoryWith(Needs.Shell | Needs.History)]
    [InlineData("0.2", "Counter", "counter", "3", "total 3, leader 1")]
    [InlineData("0.2", "Upgrade/Version1", "stock", "deliver 3", "deliver 3: 3 pieces")]
    [InlineData("0.2", "Upgrade/Version2", "stock", "deliver 3", "deliver 3: 3 pieces")]
    [InlineData("0.3", "Seats", "seats", "A1 ann", "A1 belongs to ann, leader 1")]
    [InlineData("0.4", "Seats", "seats", "A1 ann", "A1 belongs to ann, leader 1")]
    public Task A_console_program_answers(string release, string sample, string name, string line, string answer) =>
        WithFolder(async folder =>
        {
            var program = samples.Program(release, sample, name);
            var port = FreePorts.InARow(1);
            await File.WriteAllTextAsync(Path.Combine(folder, $"{name}.conf"), $"""
                include "{Path.ChangeExtension(program, "conf")}"
                akka.remote.dot-netty.tcp.port = {port}
                akka.raft.members = ["1=127.0.0.1:{port}"]
                akka.raft.client.request-timeout = 60s
                """);
            await using var node = ChildProcess.Start(
                new("dotnet", [program]) { WorkingDirectory = folder, Environment = { ["NODE"] = "1" } }, input: true);

            await node.Input.WriteLineAsync(line);

            await node.Output.WaitFor(answer, said => said == answer, Patience);
        });

    [TheoryWith(Needs.Shell | Needs.History), InlineData("0.2"), InlineData("0.3"), InlineData("0.4")]
    public Task The_order_service_takes_stock_and_shows_its_dashboard(string release) => WithFolder(async folder =>
    {
        await using var service = ChildProcess.Start(new("dotnet",
        [
            samples.Program(release, "Orders", "orders"), "--urls=http://127.0.0.1:0", "--Raft:ClusterId=orders",
            "--Raft:NodeId=1", $"--Raft:Members:0=1=127.0.0.1:{FreePorts.InARow(1)}", "--Raft:DataDir=data",
        ]) { WorkingDirectory = folder });
        var listening = await service.Output.WaitFor("its address", line => line.Contains("Now listening"), Patience);
        using var http = new HttpClient { BaseAddress = new Uri($"http://localhost:{listening.Split(':')[^1]}") };
        await Eventually.Holds("readiness", async () => (await http.GetAsync("/ready")).IsSuccessStatusCode);

        (await Patiently.Post(http, "/stock/apples?quantity=3")).IsSuccessStatusCode.ShouldBeTrue();

        (await http.GetStringAsync("/raft")).ShouldContain("<title>");
    });

    static async Task<string> Run(params string[] arguments)
    {
        await using var program = ChildProcess.Start(new("dotnet", arguments));
        var exitCode = await program.Exited.WaitAsync(TimeSpan.FromMinutes(5));
        var said = string.Join('\n', program.Output.Lines);
        exitCode.ShouldBe(0, $"{said}\n{string.Join('\n', program.Errors.Lines)}");
        return said;
    }
}
