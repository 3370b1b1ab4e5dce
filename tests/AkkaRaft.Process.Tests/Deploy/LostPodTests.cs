using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>A pod of samples/deploy/kubernetes.yaml that its peers cannot reach.</summary>
[Slow]
public sealed class LostPodTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Mounts)]
    public Task A_pod_whose_name_is_stale_is_ready_only_when_the_next_can_go() => WithPods(async (pods, leader) =>
    {
        var moved = (leader + 1) % 3;
        await pods.Stop(moved);
        // Nothing answers at a deleted pod's address, not even with a reset.
        using (var old = new TcpListener(IPAddress.Parse(pods.Move(moved)), 4051))
        {
            old.Start();
            await Eventually.Holds("a connection to the old address", old.Pending);
            pods.Start(moved);

            var why = await Eventually.Holds("a verdict", () => pods.Ask(moved, HttpMethod.Get, "why"),
                said => said == "" || said?.Contains("has not heard from") == true);
            // Once its attempt has timed out, a peer may answer through the pod's own connection.
            if (why == "") (await pods.Ask(moved, HttpMethod.Get, "heard")).ShouldBe("2");
            pods.RefreshDns();
        }

        await pods.WhenReady(moved);
        (await pods.Ask(moved, HttpMethod.Get, "heard")).ShouldBe("2");
    });

    [FactWith(Needs.Mounts)]
    public Task A_killed_leader_costs_a_node_at_most_one_warning() => WithPods(async (pods, leader) =>
    {
        var logs = pods.Running.Where(pod => pod != leader).Select(pods.LogOf)
            .Select(log => (Log: log, Before: log.Lines.Count)).ToList();
        var warning = $"cannot reach node orders-{leader}";

        await pods.LoseVolume(leader);

        await Eventually.Holds(warning, () => Since().SelectMany(lines => lines).Any(line => line.Contains(warning)));
        foreach (var lines in Since()) Report.WriteLine(string.Join('\n', lines));
        foreach (var lines in Since())
        {
            lines.Count(line => line.Contains(warning)).ShouldBeLessThan(2);
            lines.Where(line => line.Contains("Akka.Remote.") || line.Contains("dead letters")
                || line.Contains("[WARNING]") || line.Contains("[INFO]")).ShouldBeEmpty();
        }

        IEnumerable<List<string>> Since() => logs.Select(one => one.Log.Lines.Skip(one.Before).ToList());
    });

    Task WithPods(Func<Machines, int, Task> test) => WithFolder(async folder =>
    {
        await using var pods = await Machines.OfStatefulSet(folder);
        pods.Environment["DrainTime"] = "00:00:00";
        pods.Start(0, 1, 2);
        await pods.WhenReady(0, 1, 2);
        var leader = await Eventually.Holds("a leader", () => pods.Ask(0, HttpMethod.Get, "leader"),
            name => name?.StartsWith("orders-", StringComparison.Ordinal) == true);
        await test(pods, leader![^1] - '0');
    });
}
