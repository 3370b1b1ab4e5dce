using System.Text.Json;
using YamlDotNet.RepresentationModel;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>The life of samples/deploy/kubernetes.yaml, on real processes with its environment.</summary>
public sealed class StatefulSetTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Mounts), Slow]
    public Task One_configuration_serves_from_the_first_start_to_a_restore() => WithFolder(async folder =>
    {
        await using var pods = await Machines.OfStatefulSet(folder);
        // Only times are shorter.
        pods.Environment["DrainTime"] = "00:00:00";
        pods.Environment["Raft__Backup__Schedule"] = "*/10 * * * * *";
        var load = new SeatLoad(pods);
        await using (load)
        {
            await StartWithTheFirstMemberLast(pods);
            await load.WhenMoreAreAcknowledged();

            pods.Start(4, 3);
            await pods.WhenReady(3, 4);
            (await VotersAt(pods, 4)).Keys.ShouldBe(Names(0, 1, 2, 3, 4));
            await load.WhenMoreAreAcknowledged();

            await ReplaceTheVolumeOfTheFirstMember(pods);
            await load.WhenMoreAreAcknowledged();

            await RollOutAReleaseWithAnotherGroup(pods);
            await load.WhenMoreAreAcknowledged();

            await ReplaceAVoterInAllGroups(pods);
            await load.WhenMoreAreAcknowledged();

            await ScaleDown(pods);
            await load.WhenMoreAreAcknowledged();
        }

        await load.VerifyAt(0);
        Report.WriteLine($"{load.Acknowledged} writes were acknowledged.");
        await RestoreTheNextBackup(pods);
        await load.VerifyAt(2);
        (await pods.Ask(1, HttpMethod.Put, "default/new")).ShouldBe("true");
    });

    [Fact]
    public void Only_chosen_pods_reach_the_Raft_port_and_the_metrics()
    {
        var policy = DeployFiles.Yaml("kubernetes.yaml").Single(document => $"{document["kind"]}" == "NetworkPolicy");
        var rules = ((YamlSequenceNode)policy["spec"]["ingress"]).Cast<YamlMappingNode>().ToList();

        policy["spec"]["podSelector"].ShouldBe(DeployFiles.StatefulSet["spec"]["selector"]);
        rules.Select(rule => ($"{rule["ports"][0]["port"]}", rule.Children.ContainsKey("from")))
            .ShouldBe([("8080", false), ("4051", true), (DeployFiles.OfStatefulSet()["MetricsPort"], true)]);
    }

    [Fact]
    public void The_pods_are_spread_over_the_zones()
    {
        var spread = DeployFiles.StatefulSet["spec"]["template"]["spec"]["topologySpreadConstraints"][0];

        ($"{spread["topologyKey"]}", $"{spread["maxSkew"]}").ShouldBe(("topology.kubernetes.io/zone", "1"));
        spread["labelSelector"].ShouldBe(DeployFiles.StatefulSet["spec"]["selector"]);
    }

    static async Task StartWithTheFirstMemberLast(Machines pods)
    {
        pods.Start(2, 1);
        foreach (var pod in (int[])[1, 2]) await pods.When(pod, "ready", "Unhealthy");
        await Eventually.Holds("an explanation", () => pods.Tool(2, "explain", "--timeout", "6s"),
            run => run.Output.Contains("waits for node orders-0", StringComparison.Ordinal));
        pods.Start(0);
        await pods.WhenReady(0, 1, 2);
    }

    static async Task ReplaceTheVolumeOfTheFirstMember(Machines pods)
    {
        var before = await VotersAt(pods, 1);
        await pods.LoseVolume(0);
        pods.Start(0);
        await pods.WhenReady(0);

        var after = await VotersAt(pods, 0);
        after.Keys.ShouldBe(before.Keys);
        after.Except(before).Select(voter => voter.Key).ShouldBe(Names(0));
    }

    static async Task RollOutAReleaseWithAnotherGroup(Machines pods)
    {
        pods.Environment["Release"] = "2";
        foreach (var pod in (int[])[4, 3, 2, 1, 0])
        {
            await pods.Stop(pod);
            // All running nodes have the new group now, but it cannot form without this initial member.
            if (pod == 0) await RemoveWhileTheNewGroupHasNoLeader(pods);
            pods.Start(pod);
            await pods.WhenReady(pod);
        }

        await Eventually.Holds("five voters of the new group", () => VotersAt(pods, 0, "balcony"),
            voters => voters.Count == 5);
        (await pods.Ask(3, HttpMethod.Put, "balcony/1")).ShouldBe("true");
    }

    static async Task RemoveWhileTheNewGroupHasNoLeader(Machines pods)
    {
        var removal = await Eventually.Holds("a removal that reaches the new group",
            () => pods.Tool(1, "members", "remove", "orders-9"),
            run => run.Errors.Any(line => line.StartsWith("group balcony: removes", StringComparison.Ordinal)));

        removal.ExitCode.ShouldBe(4, "3 would say that no group has changed");
        removal.Errors.ShouldContain(line => line.Contains("Still to change: balcony."));
    }

    static async Task ReplaceAVoterInAllGroups(Machines pods)
    {
        // The new node votes already, as it does once it has joined by itself.
        var replaced = await Succeed(pods, 1,
            "members", "replace", "orders-3", "orders-2=orders-2.nodes.orders.svc:4051", "--json");
        Should.NotThrow(() => JsonDocument.Parse(replaced.Output).Dispose(), "scripts expect one document");
        (await VotersAt(pods, 2, "balcony")).Keys.ShouldBe(Names(0, 1, 2, 4));

        // With an empty volume the old node joins again, so that scaling down has two voters to remove.
        await pods.LoseVolume(3);
        pods.Start(3);
        await pods.WhenReady(3);
        foreach (var group in (string[])["default", "balcony"])
            await Eventually.Holds($"five voters of {group}", () => VotersAt(pods, 2, group), all => all.Count == 5);
    }

    static async Task ScaleDown(Machines pods)
    {
        await Succeed(pods, 1, "members", "remove", "orders-4", "orders-3");
        await pods.Stop(3);
        (await Succeed(pods, 1, "members", "remove", "orders-9")).Errors
            .ShouldContain(line => line.Contains("orders-9 is not a member"));

        // The removed storage stays out, also after a restart.
        await pods.Stop(4);
        pods.Start(4);
        await pods.When(4, "ready", "Unhealthy");
        await Eventually.Holds("its removal", () =>
            pods.Tool(4, "explain", "--timeout", "6s", "--peers", "orders-4=orders-4.nodes.orders.svc:4051"),
            run => run.Output.Contains("was removed", StringComparison.Ordinal));
        await pods.Stop(4);
        // Without --survivors this only reports. The setting lists nodes 0 to 2.
        (await Succeed(pods, 4, "recover")).Errors.ShouldContain(line => line.Contains("a second, empty cluster"));
        (await VotersAt(pods, 2)).Keys.ShouldBe(Names(0, 1, 2));
        (await VotersAt(pods, 2, "balcony")).Keys.ShouldBe(Names(0, 1, 2));
    }

    static async Task RestoreTheNextBackup(Machines pods)
    {
        // A backup's name has the second in which it began.
        var now = $"orders+default+{DateTime.UtcNow.AddSeconds(1):yyyyMMdd'T'HHmmss}";
        var backup = await Eventually.Holds("a backup of all writes", () => Task.FromResult(
            Directory.GetFiles(pods.Backups, "orders+default+*.backup").Select(Path.GetFileName)
                .FirstOrDefault(name => string.CompareOrdinal(name, now) > 0)), name => name is not null);
        foreach (var pod in (int[])[0, 1, 2]) await pods.LoseVolume(pod);

        pods.Environment["Raft__ClusterId"] = "orders-restored";
        foreach (var pod in (int[])[0, 1, 2])
        {
            (await Succeed(pods, pod, "restore", $"/var/backups/orders/{backup}")).Errors
                .ShouldContain(line => line.Contains("are held by default"));
        }

        pods.Start(0, 1, 2);
        await pods.WhenReady(0, 1, 2);
        await Succeed(pods, 0, "status", "--timeout", "20s");
    }

    /// <summary>Their storages, by name; none without a leader.</summary>
    static async Task<SortedDictionary<string, string>> VotersAt(Machines pods, int pod, string group = "default")
    {
        var run = await pods.Tool(pod, "members", "--json", "--group", group);
        return run.ExitCode != 0 ? [] : new(JsonElement.Parse(run.Output).GetProperty("members").EnumerateArray()
            .Where(member => member.GetProperty("role").GetString() == "voter")
            .ToDictionary(member => $"{member.GetProperty("id")}", member => $"{member.GetProperty("storage")}"));
    }

    static Task<HashmapRun> Succeed(Machines pods, int pod, params string[] command) =>
        Eventually.Holds(string.Join(' ', command), () => pods.Tool(pod, command), run => run.ExitCode == 0);

    static IEnumerable<string> Names(params int[] pods) => pods.Select(pod => $"orders-{pod}");
}
