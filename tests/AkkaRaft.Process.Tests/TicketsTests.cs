using System.Net;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests;

/// <summary>samples/Tickets, by its README.</summary>
[Slow]
public sealed class TicketsTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task A_reservation_expires_a_payment_is_retried_and_the_projection_survives_a_kill() =>
        WithFolder(async folder =>
    {
        var port = FreePorts.InARow(3);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port + 1}/") };
        using var payments = new HttpListener { Prefixes = { $"http://127.0.0.1:{port + 2}/" } };
        payments.Start();
        await using var first = await Start();
        (await http.PutAsync("shows/hamlet?seats=4", null)).EnsureSuccessStatusCode();

        await Reserve("seat=4&hold=0");
        await Shows("shows/hamlet/free", "[1,2,3,4]");
        await Pay(await Reserve("seat=1&seat=2"));
        await Answer(HttpStatusCode.OK);
        await Shows("sales", """{"hamlet":2}""");
        await Pay(await Reserve("seat=3"));
        var key = await Answer(HttpStatusCode.ServiceUnavailable);
        await first.DisposeAsync();

        await using var second = await Start();
        // The first process may have begun another attempt.
        var answering = Task.Run(async () =>
        {
            while (await Answer(HttpStatusCode.OK) is var again) again.ShouldBe(key);
        });
        await Shows("sales", """{"hamlet":3}""");
        answering.IsCompleted.ShouldBeFalse();

        async Task<string> Reserve(string seats) => (string)JsonNode.Parse(await (await http.PostAsync(
            $"shows/hamlet/bookings?buyer=ann&{seats}", null)).Content.ReadAsStringAsync())!["id"]!;

        async Task Pay(string id) => (await http.PostAsync($"bookings/{id}/payment", null)).EnsureSuccessStatusCode();

        Task Shows(string path, string text) => Eventually.Holds(path, async () =>
            await (await http.GetAsync(path)).Content.ReadAsStringAsync(), shown => shown == text);

        async Task<string?> Answer(HttpStatusCode status)
        {
            var call = await payments.GetContextAsync().WaitAsync(2 * Patience);
            var idempotencyKey = call.Request.Headers["Idempotency-Key"];
            call.Response.StatusCode = (int)status;
            call.Response.Close();
            return idempotencyKey;
        }

        async Task<ChildProcess> Start()
        {
            var sample = RepositoryRoot.PathOf("samples", "Tickets");
            var node = ChildProcess.Start(new("dotnet",
            [
                Path.Combine(sample, "bin", ReadmeUser.Configuration, "net11.0", "tickets.dll"),
                "--environment=Development", $"--Raft:Port={port}", $"--Raft:DataDir={folder}/1",
                $"--urls={http.BaseAddress}", $"--Payments={payments.Prefixes.Single()}", "--Raft:RequestTimeout=1m",
            ]) { WorkingDirectory = folder }, new OutputLog(Path.Combine(folder, "node.log")));
            await node.Output.WaitFor("its start", line => line.Contains("Now listening"), Patience);
            await Eventually.Holds("a leader", async () => (await http.GetAsync("shows/x/free")).IsSuccessStatusCode);
            return node;
        }
    });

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

        using var keyed = new HttpClient { DefaultRequestHeaders = { { "Idempotency-Key", "first" } } };
        (await http.PutAsync(Url(1, "shows/lear?seats=1"), null)).EnsureSuccessStatusCode();
        var repeats = await Task.WhenAll(Enumerable.Range(1, 3).Select(async node => await
            (await keyed.PostAsync(Url(node, "shows/lear/bookings?buyer=bob&seat=1"), null))
            .EnsureSuccessStatusCode().Content.ReadAsStringAsync()));
        repeats.Distinct().ShouldHaveSingleItem();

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
            .ShouldContain("""{"op":"put","table":"free-seats","key":["hamlet",4],""");
        (await ToolProgram.Run("log", data, "--from", "1000")).ExitCode.ShouldBe(1);

        string Url(int node, string path) => $"http://127.0.0.1:{port + 2 + node}/{path}";

        ChildProcess Start(int node) => ChildProcess.Start(new("dotnet",
        [
            Path.Combine(sample, "bin", ReadmeUser.Configuration, "net11.0", "tickets.dll"), $"--Raft:NodeId={node}",
            $"--Raft:DataDir={folder}/{node}", "--urls", Url(node, ""), "--Raft:RequestTimeout=1m",
            .. Enumerable.Range(0, 3).Select(i => $"--Raft:Members:{i}={i + 1}=127.0.0.1:{port + i}"),
        ]) { WorkingDirectory = sample }, new OutputLog(Path.Combine(folder, $"node-{node}.log")));
    });
}
