using System.Net;

namespace AkkaRaft.Process.Tests;

/// <summary>samples/Tickets, by its README.</summary>
public sealed class TicketsTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task No_seat_is_sold_twice_and_the_tool_shows_a_stopped_nodes_data() => WithFolder(async folder =>
    {
        var port = FreePorts.InARow(6);
        var sample = RepositoryRoot.PathOf("samples", "Tickets");
        await using var one = Start(1);
        await using var two = Start(2);
        await using var three = Start(3);
        foreach (var node in new[] { one, two, three })
            await node.Output.WaitFor("its start", line => line.Contains("Now listening"), Patience);
        using var http = new HttpClient();
        foreach (var node in new[] { 1, 2, 3 })
        {
            await Eventually.Holds("a leader", () => http.GetAsync(Url(node, "shows/hamlet/free")),
                answer => answer.IsSuccessStatusCode);
        }

        (await http.PutAsync(Url(1, "shows/hamlet?seats=4"), null)).StatusCode.ShouldBe(HttpStatusCode.OK);
        var answers = await Task.WhenAll(Enumerable.Range(1, 3).Select(
            node => http.PostAsync(Url(node, "shows/hamlet/bookings?buyer=ann&seat=1&seat=2"), null)));

        answers.Select(answer => (int)answer.StatusCode).Order().ShouldBe([200, 409, 409]);
        (await http.GetStringAsync(Url(3, "shows/hamlet/free"))).ShouldBe("[3,4]");
        (await http.GetStringAsync(Url(3, "bookings?buyer=ann"))).ShouldContain("\"seats\":[1,2]");

        // A check reaches node 1 behind the commands, so it has applied them.
        var peers = string.Join(',', Enumerable.Range(0, 3).Select(i => $"{i + 1}=127.0.0.1:{port + i}"));
        await Eventually.Holds("equal states", () =>
            ToolProgram.Run("verify", "--cluster", "tickets", "--peers", peers),
            run => run.ExitCode == 0);
        one.Terminate();
        await one.Exited.WaitAsync(Patience);
        var data = Path.Combine(folder, "1");
        (await ToolProgram.Run("state", data, "--table", "free-seats")).Output
            .ShouldBe("free-seats  [\"hamlet\",3]  true\nfree-seats  [\"hamlet\",4]  true");
        (await ToolProgram.Run("log", data, "--type", "OpenShow", "--json")).Output
            .ShouldEndWith("\"value\":{\"Show\":\"hamlet\",\"Seats\":4}}");
        (await ToolProgram.Run("log", data, "--from", "1000")).ExitCode.ShouldBe(1);

        string Url(int node, string path) => $"http://127.0.0.1:{port + 2 + node}/{path}";

        ChildProcess Start(int node) => ChildProcess.Start(new("dotnet",
        [
            Path.Combine(sample, "bin", ReadmeUser.Configuration, "net10.0", "tickets.dll"), $"--Raft:NodeId={node}",
            $"--Raft:DataDir={folder}/{node}", "--urls", Url(node, ""),
            .. Enumerable.Range(0, 3).Select(i => $"--Raft:Members:{i}={i + 1}=127.0.0.1:{port + i}"),
        ]) { WorkingDirectory = sample }, new OutputLog(Path.Combine(folder, $"node-{node}.log")));
    });
}
