namespace AkkaRaft.Process.Tests.Manual;

/// <summary>The commands of the operators' pages, as they are printed, on a real cluster.</summary>
[Slow]
public sealed class OperatorPagesTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly ManualPage Recovery = new("docs/troubleshooting.md");

    [FactWith(Needs.Shell)]
    public Task Membership_and_a_lost_disk() => WithOrders(async cluster =>
    {
        cluster.Join(4);
        cluster.Join(5);
        foreach (var command in new ManualPage("docs/membership.md").Commands("members"))
        {
            if (command.Contains(" move "))
            {
                await cluster.Stop(4);
                cluster.Join(4, host: 6);
            }

            await cluster.Type(command);
        }

        await cluster.Stop(3, 4, 5);
        Directory.Delete(cluster.DataOf(3), recursive: true);
        await cluster.Type(Recovery.Commands("lost disk")[0]);
        cluster.Join(3);
        await cluster.Type(Recovery.Commands("lost disk")[1..]);

        (await cluster[1].GetConfiguration(Patience)).Voters.Select(voter => voter.Id.Value).ShouldBe(["1", "2", "3"]);
        (await cluster.Book(3, "A2")).ShouldBe(2);
    });

    [FactWith(Needs.Shell)]
    public Task Inspection_backup_and_restore() => WithOrders(async cluster =>
    {
        var tool = new ManualPage("docs/tool.md");
        (await cluster.Type(tool.Commands("online"))).ShouldContain("Leader");
        await cluster.Type(new ManualPage("docs/backups.md").Commands("backup"));
        await cluster.Book(1, "A2");
        await cluster.Stop(1, 2, 3);

        foreach (var command in tool.Commands("offline"))
            (await cluster.Type(command)).ShouldContain(command.Contains(" check ") ? "orders" : "A1");

        var restore = new ManualPage("docs/restore.md").Commands("restore")[0];
        for (var node = 1; node <= 2; node++)
        {
            await cluster.Type(restore.Replace(".backup 1 ", $".backup {node} "), node);
            cluster.Start(node, more: "cluster-id = orders-2, data-dir = \"/var/lib/orders/restored\"");
        }

        (await cluster.Book(1, "A3")).ShouldBe(2, "A2 is not in the backup");
    });

    [FactWith(Needs.Shell)]
    public Task New_addresses_and_a_lost_majority() => WithOrders(async cluster =>
    {
        await cluster.Stop(1, 2, 3);
        for (var node = 1; node <= 3; node++)
            await cluster.Type(Recovery.Commands("addresses")[0].Replace("recover 1 ", $"recover {node} "), node);
        for (var node = 1; node <= 3; node++) cluster.Start(node, host: node + 5);
        (await cluster.Book(2, "A2")).ShouldBe(2);
        await cluster.Stop(1, 2, 3);

        await cluster.Type(Recovery.Commands("lost majority"), node: 2);

        cluster.Start(2, host: 7);
        (await cluster.Book(2, "A3")).ShouldBe(3);
    });

    [FactWith(Needs.Shell)]
    public Task A_learner_at_a_second_site_takes_over() => WithOrders(async cluster =>
    {
        var zones = new ManualPage("docs/zones.md");
        cluster.Join(4);
        (await cluster.Type(zones.Commands("learner"))).ShouldContain("lag");
        (await cluster.Book(4, "A2")).ShouldBe(2);
        (await Voters()).ShouldBe(["1", "2", "3"]);
        await cluster.Stop(4);
        await cluster.Book(1, "A3");
        await cluster.Stop(1, 2, 3);

        (await cluster.Type(zones.Commands("take over"), node: 4)).ShouldContain("lost: acknowledged entries");
        for (var node = 4; node <= 6; node++) cluster.Join(node);
        (await cluster.Book(4, "A4")).ShouldBe(3, "A3 has not reached the learner");
        await cluster.Type([.. zones.Commands("voters"), .. zones.Commands("release")], node: 4);

        (await Voters()).ShouldBe(["4", "5", "6"]);
        (await cluster.Book(6, "A5")).ShouldBe(4);

        async Task<IEnumerable<string>> Voters() =>
            (await cluster[4].GetConfiguration(Patience)).Voters.Select(voter => voter.Id.Value);
    });

    Task WithOrders(Func<OrdersCluster, Task> test) => WithFolder(async folder =>
    {
        await using var cluster = new OrdersCluster(folder);
        for (var node = 1; node <= 3; node++) cluster.Start(node);
        for (var node = 1; node <= 3; node++) await cluster.Book(node, "A1");
        await test(cluster);
    });
}
