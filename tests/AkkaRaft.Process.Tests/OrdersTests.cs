using System.Net;
using System.Net.Http.Json;

namespace AkkaRaft.Process.Tests;

/// <summary>samples/Orders, started by its one command.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class OrdersTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell)]
    public Task The_service_has_the_same_orders_at_each_node_and_shows_its_status() => WithFolder(async folder =>
    {
        var url = $"http://localhost:{FreePorts.InARow(20) / 10 + 1}";   // the script adds the node's number
        var raft = FreePorts.InARow(3);
        var start = new ProcessStartInfo("bash", [RepositoryRoot.PathOf("samples", "Orders", "start.sh")])
        {
            Environment = { ["ORDERS_URL"] = url, ["ORDERS_DATA"] = folder, ["RunAnalyzers"] = "false" },
        };
        for (var i = 0; i < 3; i++) start.Environment[$"Raft__Members__{i}"] = $"{i + 1}=127.0.0.1:{raft + i}";
        var log = new OutputLog(Path.Combine(folder, "service.log"));
        await using var service = ChildProcess.Start(start, log, onOutput: log.Add);
        try
        {
            await service.Output.WaitFor("the script to have built it",
                line => line.Contains("/raft shows", StringComparison.Ordinal),
                TimeSpan.FromMinutes(Compiling.MostMinutes));
            await IsUsed();
        }
        finally
        {
            // A script that is killed leaves its nodes behind.
            service.Terminate();
            await service.Exited.WaitAsync(Patience);
        }

        (await Status($"{url}1/ready")).ShouldBeNull("The script ends its nodes.");

        async Task IsUsed()
        {
            using var http = new HttpClient();
            for (var node = 1; node <= 3; node++)
                (await Eventually.Holds($"node {node} to be ready", () => Status($"{url}{node}/ready"),
                    status => status == HttpStatusCode.OK)).ShouldBe(HttpStatusCode.OK);

            var (order, tooMuch) = (Guid.NewGuid(), Guid.NewGuid());
            using var keyed = new HttpClient { DefaultRequestHeaders = { { "Idempotency-Key", "delivery-1" } } };
            for (var node = 1; node <= 3; node++)
                (await (await Patiently.Post(keyed, $"{url}{node}/stock/apples?quantity=3"))
                    .Content.ReadAsStringAsync()).ShouldBe("3");
            foreach (var _ in new[] { "first", "again" })
                (await http.PutAsJsonAsync($"{url}2/orders/{order}", new { item = "apples", quantity = 2 }))
                    .StatusCode.ShouldBe(HttpStatusCode.OK);
            (await http.PutAsJsonAsync($"{url}2/orders/{tooMuch}", new { item = "apples", quantity = 2 }))
                .StatusCode.ShouldBe(HttpStatusCode.Conflict);

            (await http.PutAsJsonAsync($"{url}2/orders/{tooMuch}", new { quantity = 2 }))
                .StatusCode.ShouldBe(HttpStatusCode.BadRequest);

            (await http.GetStringAsync($"{url}3/orders"))
                .ShouldBe($$"""[{"id":"{{order}}","item":"apples","quantity":2,"isShipped":false}]""");
            (await http.GetStringAsync($"{url}3/metrics")).ShouldContain("akkaraft_node_role");
            (await http.GetStringAsync($"{url}3/raft")).ShouldContain("<title>");
        }

        async Task<HttpStatusCode?> Status(string page)
        {
            using var http = new HttpClient();
            try
            {
                using var answer = await http.GetAsync(page);
                return answer.StatusCode;
            }
            catch (HttpRequestException)
            {
                return null;
            }
        }
    });
}
