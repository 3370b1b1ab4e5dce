namespace AkkaRaft.Hosting.Tests.Example;

public sealed class ExampleTests : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-hosting-");
    readonly List<ExampleNode> _nodes = [];
    readonly CancellationTokenSource _end = new();

    int _sent;

    [FactWith(Needs.Shell), Slow]
    public async Task Three_nodes_fail_no_request_in_a_rolling_restart_and_tolerate_the_loss_of_one()
    {
        string[] members = [.. Enumerable.Range(1, 3).Select(id => $"{id}=127.0.0.1:{FreePort.Next()}")];
        _nodes.AddRange(Enumerable.Range(1, 3).Select(id => new ExampleNode(id, members, _folder.FullName)));
        foreach (var node in _nodes) node.Start();
        foreach (var node in _nodes)
            await Eventually.Holds("it counts", () => node.Get(), total => total == "0", Patience);
        var balancer = Balance(_end.Token);

        Task[] clients = [.. _nodes.Select(node => Send(node, _end.Token))];
        foreach (var node in _nodes)
        {
            await SomeAreSent(clients);
            await node.Restart();
        }

        await SomeAreSent(clients);
        await _end.CancelAsync();
        await Task.WhenAll([balancer, .. clients]);
        _nodes[0].Kill();

        await Eventually.Holds("the others go on", () => _nodes[1].Get(), total => total == $"{_sent}", Patience);
    }

    Task SomeAreSent(Task[] clients)
    {
        var enough = Volatile.Read(ref _sent) + 50;
        return Eventually.Holds("requests are answered",
            () => Volatile.Read(ref _sent) >= enough || clients.Any(client => client.IsFaulted), Patience);
    }

    /// <summary>Checks which nodes are ready, as a load balancer does.</summary>
    Task Balance(CancellationToken end) => Task.WhenAll(_nodes.Select(async node =>
    {
        using var interval = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        do node.IsReady = await node.Get("/ready") is not null;
        while (!end.IsCancellationRequested && await interval.WaitForNextTickAsync(CancellationToken.None));
    }));

    async Task Send(ExampleNode node, CancellationToken end)
    {
        using var http = new HttpClient();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));   // the nodes start beside it
        while (!end.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            if (!node.IsReady) node = _nodes.First(other => other.IsReady);
            using var answer = await http.PostAsync($"{node.Page}/1", null, CancellationToken.None);
            answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(CancellationToken.None));
            Interlocked.Increment(ref _sent);
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        foreach (var node in _nodes) node.Dispose();
        _end.Dispose();
        _folder.Delete(recursive: true);
    }
}
