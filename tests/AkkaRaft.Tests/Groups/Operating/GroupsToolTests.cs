using Akka.Actor;
using AkkaRaft.Tests.Backups;

namespace AkkaRaft.Tests.Groups.Operating;

/// <summary>The tool beside processes that run several groups, none of which is named <c>default</c>.</summary>
[Slow]
public sealed class GroupsToolTests
{
    static readonly string[] Names = ["office", "shop.eu"];

    [Fact]
    public async Task Status_members_backup_and_restore_cover_all_groups()
    {
        await using var cluster = await Start(nodes: 2);
        var folder = cluster.FileNamed("");

        (await Tool("status")).Where(line => line.StartsWith("group ", StringComparison.Ordinal))
            .ShouldBe(Names.Select(name => $"group {name}"));
        (await Tool("status --json --group office")).ShouldHaveSingleItem().ShouldStartWith("{\"nodes\":");
        (await Tool("members demote 2 --json")).Select(line => line.Split('"')[3] + line.Contains("learner"))
            .ShouldBe(Names.Select(name => name + true));
        (await Tool("backup all.backup")).Select(line => line.Split(':')[0])
            .ShouldBe(["all.backup", "all.backup+shop.eu"]);

        var restore = $"restore all.backup 1 1={cluster.AddressOf(1)} --cluster again --data";
        (await ToolRun.In(folder, $"{restore} whole")).ShouldExitWith(0);
        foreach (var (at, name) in Names.Index())
            (await ToolRun.In(folder, $"state whole --group {name}")).ShouldExitWith(0).ShouldBe([$"{at + 1}"]);

        // A damaged file stops the restore before its first group.
        await File.WriteAllTextAsync(cluster.FileNamed("all.backup+more"), "cut off");
        (await ToolRun.In(folder, $"{restore} part")).ShouldExitWith(3);
        Directory.Exists(cluster.FileNamed("part")).ShouldBeFalse();

        async Task<string[]> Tool(string words) =>
            (await ToolRun.In(folder, $"{words} {cluster.ToolOptions} --timeout 60s")).ShouldExitWith(0);
    }

    [Fact]
    public async Task A_wrong_name_gets_the_right_one()
    {
        await using var cluster = await Start(nodes: 1);
        var right = cluster.ToolOptions;

        (await Errors($"state {right} --group ofice")).ShouldContain("no group \"ofice\". They run: office, shop.eu.");
        (await Errors($"status {right.Replace("tally", "taly")}")).ShouldContain("Give --system tally.");
        (await Errors($"members {right.Replace("test", "tets")}")).ShouldContain("Give --cluster test,");

        async Task<string> Errors(string words)
        {
            var run = await ToolRun.In(cluster.FileNamed(""), $"{words} --timeout 6s");
            run.ShouldExitWith(3);
            return run.Errors;
        }
    }

    static async Task<LocalCluster> Start(int nodes)
    {
        var cluster = new LocalCluster(nodes, more: "akka.raft.client.request-timeout = 60s");
        var started = (
            from system in Enumerable.Range(1, nodes).Select(node => cluster.NewSystem(node))
            from name in Names
            select Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system, name))).ToList();
        foreach (var (at, group) in started.Take(Names.Length).Index()) await group.Propose(new Increase(at + 1));
        return cluster;
    }
}
