namespace AkkaRaft.Process.Tests.Transactional;

[Slow]
public sealed class StackOverflowTests(ITestOutputHelper output) : ClusterTest(output)
{
    const string Fatal = "in one run of";

    static readonly string Handler = $"the handler of command {typeof(Audit)}";

    [Fact]
    public Task Restarted_nodes_serve_again_and_name_the_command_or_timer() => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        var client = cluster.Client;
        await cluster.Start(nameof(FirstPayments), PaymentsCluster.Nodes);
        await client.Propose(new Pay(1, 100), Patience);

        await Supervise(cluster, async () =>
        {
            var failed = await Should.ThrowAsync<CommandFailedException>(
                () => client.Propose(new Audit(), 2 * Patience));
            failed.Message.ShouldContain("Two leaders have died or hung");
        });
        (await client.Propose(new Pay(2, 100), Patience)).FeesSoFar.ShouldBe(2);
        await IsNamed(cluster, Handler);

        await Supervise(cluster, async () =>
        {
            await client.Propose(new ScheduleAudit("nightly"), 2 * Patience);
            await Eventually.Holds("the timer to be held", () => client.ListTimers(2 * Patience).SingleAsync().AsTask(),
                timer => timer.State == RaftActionState.Held, 2 * Patience);
        });
        (await client.Propose(new Pay(3, 100), Patience)).FeesSoFar.ShouldBe(3);
        await IsNamed(cluster, $"{Handler} for the timer \"nightly\"");
        (await client.Query(new CountAudits(), timeout: Patience)).ShouldBe(0);

        // After a kill the nodes still know of their deaths, which must not count against the resumed timer.
        await cluster.Kill(PaymentsCluster.Nodes);
        await cluster.Start(nameof(EditedPayments), PaymentsCluster.Nodes);
        (await client.ResumeTimers(RaftSelection.Named("nightly"), Patience)).ShouldBe(1);
        await Eventually.Holds("the audit", () => client.Query(new CountAudits(), timeout: Patience), n => n == 1);
    });

    static async Task IsNamed(PaymentsCluster cluster, string handler)
    {
        await Eventually.Holds("the status to name it", async () => await Task.WhenAll(PaymentsCluster.Nodes.Select(
                async node => $"{(await cluster.Client.GetStatus(NodeId.Parse(node), Patience)).Machine}")),
            all => all.All(one => one.Contains($"{Fatal} {handler} (", StringComparison.Ordinal)));
        (await cluster.RunTool("status")).ShouldContain($"{Fatal} {handler} (");
        await Eventually.Holds("the log to name it",
            () => cluster.Log.Any(line => line.Contains($"{Fatal} {handler} (", StringComparison.Ordinal)));
    }

    /// <summary>Restarts each process that ends during the work, as systemd or Kubernetes would.</summary>
    async Task Supervise(PaymentsCluster cluster, Func<Task> work)
    {
        var (working, deaths) = (work(), 0);
        while (true)
        {
            await Task.WhenAny([working, .. PaymentsCluster.Nodes.Select(node => cluster[node].Exited)]);
            if (PaymentsCluster.Nodes.FirstOrDefault(node => cluster[node].Exited.IsCompleted) is not { } dead) break;
            cluster[dead].Errors.Lines.ShouldContain("Stack overflow.");
            deaths++;
            cluster.Launch(dead, nameof(FirstPayments));
        }

        await working;
        Report.WriteLine($"{deaths} processes died.");
        // A death counts only once its node is back, and the others may elect a leader before. None dies three times.
        deaths.ShouldBeInRange(2, 6);
        foreach (var node in PaymentsCluster.Nodes)
            await cluster[node].Output.WaitFor("its start", line => line == "Ready.", Patience);
    }
}
