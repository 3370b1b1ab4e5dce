using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Transactional;

[Slow]
public sealed class EditedHandlerTests(ITestOutputHelper output) : ClusterTest(output)
{
    const string First = nameof(FirstPayments);
    const string Edited = nameof(EditedPayments);

    readonly ConcurrentDictionary<int, Receipt> _acknowledged = [];
    int _lastNumber;

    [Fact]
    public Task No_deployment_or_rollback_changes_an_acknowledged_result() => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        await cluster.Start(First, PaymentsCluster.Nodes);
        using var end = new CancellationTokenSource();
        var load = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => KeepPaying(cluster.Client, end.Token)));
        try
        {
            await Charges(1, load);
            await Roll(Edited, fee: 2, cluster.Stop);
            await Roll(First, fee: 1, node => cluster.Kill(node));
            await cluster.Kill(PaymentsCluster.Nodes);
            await cluster.Start(Edited, PaymentsCluster.Nodes);
            await Charges(2, load);
            await cluster.Kill(PaymentsCluster.Nodes);
            await cluster.Start(First, PaymentsCluster.Nodes);
            await Charges(1, load);
        }
        finally
        {
            await end.CancelAsync();
        }

        await load;
        Report.WriteLine($"{_acknowledged.Count} payments acknowledged.");
        _acknowledged.Values.Select(receipt => receipt.Branch).Distinct().Count().ShouldBeGreaterThan(1);
        // Each payment was charged once, at the fee that its caller was told.
        _acknowledged.Values.Max(receipt => receipt.FeesSoFar).ShouldBe(_acknowledged.Values.Sum(one => one.Fee));
        foreach (var node in PaymentsCluster.Nodes)
            (await HeldBy(cluster.Client, node)).ShouldBe(_acknowledged.Values.OrderBy(receipt => receipt.Number));
        await Patiently.ReplicasAreEqual(cluster.Client, Patience);
        await cluster.RunTool("verify");

        async Task Roll(string build, decimal fee, Func<string, Task> stop)
        {
            foreach (var node in PaymentsCluster.Nodes)
            {
                await stop(node);
                await cluster.Start(build, node);
                await Charges(null, load);
            }

            await Charges(fee, load);
        }
    });

    async Task KeepPaying(RaftClient client, CancellationToken end)
    {
        // A limited rate, since the nodes that are being restarted need the cores.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(40));
        while (!end.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            var number = Interlocked.Increment(ref _lastNumber);
            _acknowledged[number] = await client.Propose(new Pay(number, 100), 2 * Patience, CancellationToken.None);
        }
    }

    /// <summary>Waits for some new payments, at this fee if one is given.</summary>
    async Task Charges(decimal? fee, Task load)
    {
        var before = Volatile.Read(ref _lastNumber);
        await Eventually.Holds($"payments at the fee {fee}", () => load.IsCompleted
            || _acknowledged.Values.Count(one => one.Number > before && one.Fee == (fee ?? one.Fee)) >= 20);
        if (load.IsCompleted) await load;
    }

    static async Task<List<Receipt>> HeldBy(RaftClient client, string node)
    {
        var there = new ReadOptions { From = ReadFrom.Node(NodeId.Parse(node)) };
        List<Receipt> held = [];
        while (await client.Query(new ReceiptsFrom(held.Count == 0 ? 1 : held[^1].Number + 1), there, Patience)
            is { Length: > 0 } page) held.AddRange(page);
        return held;
    }
}
