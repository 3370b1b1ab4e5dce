namespace AkkaRaft.Process.Tests;

/// <summary>An unchanged signature does not prove unchanged behaviour, so the last release's programs run.</summary>
[Slow, Collection(Compiling.Alone)]
public sealed class ReleasedSamplesTests(ReleasedSamples samples, ITestOutputHelper output)
    : ClusterTest(output), IClassFixture<ReleasedSamples>
{
    /// <summary>Only the soak runs all fifty seeds.</summary>
    [FactWith(Needs.Shell | Needs.History)]
    public async Task The_simulations_of_an_account_pass()
    {
        var tests = await samples.Program("AccountTests", "AkkaRaft.Samples.AccountTests");
        var onlySeed = Soak.IsRunning ? "" : "1";

        (await Run("test", tests, "-e", $"AKKARAFT_SEED={onlySeed}")).ShouldMatch(@"Failed: +0, Passed: +4,");
    }

    /// <summary>Its nodes are processes of that release's <c>samples/Hashmap</c>.</summary>
    [FactWith(Needs.Shell | Needs.History)]
    public async Task The_demo_loses_nothing() =>
        (await Run(await samples.Program("ClusterLauncher", "launcher"), "demo")).ShouldContain("lost: 0");

    [FactWith(Needs.Shell | Needs.History)]
    public Task The_register_takes_a_value() => WithFolder(async folder =>
    {
        var register = await samples.Program("Register", "register");
        var only = $"1=127.0.0.1:{FreePorts.InARow(1)}";
        await using var node = ChildProcess.Start(new("dotnet", [register, "server", "1", only, "--data", folder]));

        (await Run(register, "cas", "null", "7", "--peers", only, "--timeout", "60s")).ShouldBe("true");
    });

    [FactWith(Needs.Shell | Needs.History)]
    public Task The_seats_are_sold() =>
        Answers("Seats", "seats", "A1 ann", "A1 belongs to ann, leader 1");

    [FactWith(Needs.Shell | Needs.History)]
    public async Task The_counter_and_both_versions_of_the_stock_answer()
    {
        await Answers("Counter", "counter", "3", "total 3, leader 1");
        await Answers("Upgrade/Version1", "stock", "deliver 3", "deliver 3: 3 pieces");
        await Answers("Upgrade/Version2", "stock", "deliver 3", "deliver 3: 3 pieces");
    }

    [FactWith(Needs.Shell | Needs.History)]
    public Task The_order_service_takes_stock_and_shows_its_dashboard() => WithFolder(async folder =>
    {
        var orders = await samples.Program("Orders", "orders");
        await using var service = ChildProcess.Start(new("dotnet",
        [
            orders, "--urls=http://127.0.0.1:0", "--Raft:ClusterId=orders",
            "--Raft:NodeId=1", $"--Raft:Members:0=1=127.0.0.1:{FreePorts.InARow(1)}", "--Raft:DataDir=data",
            "--environment=Development",   // elsewhere the dashboard needs a policy
        ]) { WorkingDirectory = folder });
        var listening = await service.Output.WaitFor("its address", line => line.Contains("Now listening"), Patience);
        using var http = new HttpClient { BaseAddress = new Uri($"http://localhost:{listening.Split(':')[^1]}") };
        await Eventually.Holds("readiness", async () => (await http.GetAsync("/ready")).IsSuccessStatusCode);

        (await Patiently.Post(http, "/stock/apples?quantity=3")).IsSuccessStatusCode.ShouldBeTrue();

        (await http.GetStringAsync("/raft")).ShouldContain("<title>");
    });

    Task Answers(string sample, string name, string line, string answer) =>
        WithFolder(async folder =>
        {
            var program = await samples.Program(sample, name);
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

    static async Task<string> Run(params string[] arguments)
    {
        await using var program = ChildProcess.Start(new("dotnet", arguments));
        var exitCode = await program.Exited.WaitAsync(TimeSpan.FromMinutes(5));
        var said = string.Join('\n', program.Output.Lines);
        exitCode.ShouldBe(0, $"{said}\n{string.Join('\n', program.Errors.Lines)}");
        return said;
    }
}
