namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>Calls the template's service. Requests are retried, since there may be an election at any moment.</summary>
internal sealed class SeatService(Sandbox box)
{
    public async Task WhenReady(params int[] nodes)
    {
        foreach (var node in nodes) await box.Until(Curl(node, "ready"));
    }

    /// <summary>Succeeds only if the seat is free, or belongs to this buyer already.</summary>
    public Task Reserve(int node, string seat, string buyer) =>
        box.Until($"{Curl(node, $"seats/{seat}?buyer={buyer}")} --request PUT");

    public Task<string> BuyerOf(int node, string seat) => box.Until(Curl(node, $"seats/{seat}"));

    public async Task HasMetricsOnlyOnTheirOwnPort(int node)
    {
        await box.Until($"{Curl(node, "metrics", port: 9090)} | grep akkaraft_node_role");
        $"{await box.Run(Curl(node, "metrics"))}".ShouldContain("error: 404");
    }

    static string Curl(int node, string path, int port = 8080) =>
        $"curl --no-progress-meter --fail-with-body --max-time 30 'http://{Sandbox.AddressOf(node)}:{port}/{path}'";
}
