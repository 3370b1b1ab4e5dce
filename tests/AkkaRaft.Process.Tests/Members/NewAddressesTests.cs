using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Members;

/// <summary>docs/troubleshooting.md: all nodes return with their disks at new IP addresses, as pods do.</summary>
[Slow]
public sealed class NewAddressesTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int Values = 20;

    /// <summary>Without a late node the test takes the same steps but one.</summary>
    public static TheoryData<string> LateNodes => Soak.IsRunning ? ["", "3"] : ["3"];

    /// <param name="late">A node that starts when the others serve already.</param>
    [Theory, MemberData(nameof(LateNodes))]
    public Task A_cluster_serves_after_all_its_addresses_have_changed(string late) => WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using (var client = Statuses.Client(cluster))
        {
            for (var i = 0; i < Values; i++) await Patiently.Put(client, $"key {i}", $"{i}");
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        foreach (var node in cluster.Nodes)
            node.Address = node.Address.Replace("127.0.0.1", "127.0.0.2", StringComparison.Ordinal);

        // Without --write nothing changes.
        var shown = await ChangeAddresses(cluster, cluster["1"]);
        shown.ExitCode.ShouldBe(0, shown.ToString());
        shown.Output.ShouldContain($"to {cluster["2"].Address}");
        shown.Errors[^1].ShouldStartWith("Nothing was changed.");
        (await Hashmap.Run("recover", "1", "--data", cluster["1"].DataFolder))
            .Output.ShouldNotContain(cluster["2"].Address);

        await StartAt(cluster, [.. cluster.Nodes.Where(node => node.Id != late)]);
        await using var moved = Statuses.Client(cluster);
        await HasAll(moved);
        await Patiently.Put(moved, "after", "1");
        if (late.Length > 0) await StartAt(cluster, cluster[late]);
        await HaveTheAddresses(moved, cluster);

        // The log has the new addresses now, so the initial members and --address are enough.
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        await cluster.Start(Patience);
        await HasAll(moved);
        (await Patiently.Get(moved, "after")).ShouldBe("1");
        await Patiently.Put(moved, "later", "2");
        await Statuses.WhenAllAgree(moved, cluster);
    });

    static async Task StartAt(HashmapCluster cluster, params HashmapNode[] nodes)
    {
        foreach (var node in nodes) (await ChangeAddresses(cluster, node, "--write")).ExitCode.ShouldBe(0);
        foreach (var node in nodes) node.Start();
        foreach (var node in nodes) await node.WhenReady(Patience);
    }

    static Task<HashmapRun> ChangeAddresses(HashmapCluster cluster, HashmapNode node, params string[] more) =>
        Hashmap.Run(["recover", node.Id, "--data", node.DataFolder, "--addresses", .. cluster.Peers.Split(','),
            .. more]);

    static async Task HasAll(ClusterClient client)
    {
        for (var i = 0; i < Values; i++) (await Patiently.Get(client, $"key {i}")).ShouldBe($"{i}");
    }

    static async Task HaveTheAddresses(ClusterClient client, HashmapCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            await Statuses.When(client, node.Id, "has the new addresses from the log", status =>
                status.Configuration is { IsCommitted: true } known && string.Join(",",
                    known.Members.Select(member => $"{member.Id}={member.Address}")) == cluster.Peers);
        }
    }
}
