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
        var whole = await ToolRun.In(folder, $"{restore} whole");
        whole.ShouldExitWith(0);
        whole.Errors.ShouldNotContain("group = ", customMessage: "that setting would rename all groups");
        foreach (var (at, name) in Names.Index())
            (await ToolRun.In(folder, $"state whole --group {name}")).ShouldExitWith(0).ShouldBe([$"{at + 1}"]);

        (await ToolRun.In(folder, $"{restore} one --group shop.eu")).ShouldExitWith(0);
        (await ToolRun.In(folder, "state one --group shop.eu")).ShouldExitWith(0).ShouldBe(["2"]);

        var misspelled = await ToolRun.In(folder, $"{restore} wrong --group shop.ue");
        misspelled.ShouldExitWith(3);
        misspelled.Errors.ShouldContain("The groups of its backup are: office, shop.eu.");

        // A missing file, or one of another backup, stops the restore before its first group.
        await Tool("backup later.backup");
        File.Delete(cluster.FileNamed("all.backup+shop.eu"));
        await IsRefused("all.backup+shop.eu is missing");
        File.Copy(cluster.FileNamed("later.backup+shop.eu"), cluster.FileNamed("all.backup+shop.eu"));
        await IsRefused("all.backup+shop.eu is of another backup");

        async Task IsRefused(string cause)
        {
            var refused = await ToolRun.In(folder, $"{restore} part");
            refused.ShouldExitWith(3);
            refused.Errors.ShouldContain(cause);
            Directory.Exists(cluster.FileNamed("part")).ShouldBeFalse();
            (await ToolRun.In(folder, "backup all.backup --verify")).ShouldExitWith(1);
        }

        async Task<string[]> Tool(string words) =>
            (await ToolRun.In(folder, $"{words} {cluster.ToolOptions} --timeout 60s")).ShouldExitWith(0);
    }

    [Fact]
    public async Task A_backup_replaces_all_of_its_files_or_none()
    {
        await using var cluster = StartWithSoloGroup();
        var backup = $"backup all.backup --force {cluster.ToolOptions} --timeout 60s";
        (await ToolRun.In(cluster.FileNamed(""), backup)).ShouldExitWith(0);
        (await ToolRun.In(cluster.FileNamed(""), backup)).ShouldExitWith(0).Length.ShouldBe(2);

        // Node 1 has only the first group.
        var failed = await ToolRun.In(cluster.FileNamed(""), $"{backup} --node 1");

        failed.Errors.ShouldContain("The earlier backup is unchanged.");
        (await ToolRun.In(cluster.FileNamed(""), "backup all.backup --verify")).ShouldExitWith(0);
        Directory.GetFiles(cluster.FileNamed(""), "all.backup*").Length.ShouldBe(2);
    }

    [Fact]
    public async Task A_change_of_members_leaves_a_group_with_other_nodes_alone()
    {
        await using var cluster = StartWithSoloGroup();

        var run = await ToolRun.In(cluster.FileNamed(""), $"members demote 2 {cluster.ToolOptions} --timeout 60s");

        run.ShouldExitWith(0);
        run.Errors.ShouldContain("group solo: left as it is");
    }

    [Fact]
    public async Task A_wrong_name_gets_the_right_one()
    {
        await using var cluster = await Start(nodes: 1);
        var right = cluster.ToolOptions;

        (await Errors($"state {right} --group ofice")).ShouldContain("no group \"ofice\". They run: office, shop.eu.");
        (await Errors($"status {right.Replace("tally", "taly")}")).ShouldContain("Give --system tally.");
        (await Errors($"members {right.Replace("test", "tets")}")).ShouldContain("Give --cluster test,");
        await File.WriteAllTextAsync(cluster.FileNamed("appsettings.json"),
            $$"""{ "Raft": { "ClusterId": "test", "Members": ["1={{cluster.AddressOf(1)}}"] } }""");
        (await Errors("status --system taly")).ShouldContain("Give --system tally.");

        async Task<string> Errors(string words)
        {
            var run = await ToolRun.In(cluster.FileNamed(""), $"{words} --timeout 6s");
            run.ShouldExitWith(3);
            return run.Errors;
        }
    }

    static LocalCluster StartWithSoloGroup()
    {
        var cluster = new LocalCluster(2, more: "akka.raft.client.request-timeout = 60s");
        ActorSystem[] systems = [cluster.NewSystem(1), cluster.NewSystem(2)];
        foreach (var system in systems)
            Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system, "office"));
        Raft.Get(systems[1]).Start(Props.Create<Tally>(),
            RaftSettings.Create(systems[1], "solo").WithMembers(RaftMember.Parse($"2={cluster.AddressOf(2)}")));
        return cluster;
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
