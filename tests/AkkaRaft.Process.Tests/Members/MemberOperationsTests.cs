using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Members;

/// <summary>docs/membership.md, also with interruptions.</summary>
public sealed class MemberOperationsTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Slow]
    public Task A_moved_node_is_found_by_the_others_and_by_itself_when_all_are_started_again() =>
        WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using var client = Statuses.Client(cluster);
        await Patiently.Put(client, "before", "1");
        var moved = cluster.Nodes.First(node => node.Id != Leader(client).Result);
        var old = moved.Address;
        (await moved.Stop().WaitAsync(Patience)).ShouldBe(0);
        moved.Address = cluster.FreeAddress();
        moved.Start();
        await moved.WhenReady(Patience);

        var told = await new Operator(cluster, Report.WriteLine).Do("move", $"{moved}");

        told.ShouldContain(moved.Address);
        told.ShouldNotContain(old);
        await Patiently.Put(client, "after", "2");
        await Statuses.WhenAllAgree(client, cluster);

        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        await cluster.Start(Patience);
        await using var again = Statuses.Client(cluster);
        await Patiently.Put(again, "again", "3");
        await Statuses.WhenAllAgree(again, cluster);
        // Its leadership shows that all nodes have found it.
        var handedOver = await Eventually.Holds("the moved node to lead",
            () => Hashmap.Run("transfer", moved.Id, "--peers", cluster.Peers), run => run.ExitCode == 0);
        handedOver.Output.ShouldStartWith($$"""{"leader":"{{moved.Id}}","address":"{{moved.Address}}","term":""");
        handedOver.Errors[0].ShouldBe($"asks the leader to hand over to node {moved.Id}");
        (await Patiently.Get(again, "before")).ShouldBe("1");
    });

    [Fact, Slow]
    public Task A_replacement_resumes_after_kills_of_the_command_the_new_node_and_the_leader() =>
        WithCluster(3, async cluster =>
    {
        var newcomer = cluster.Add("4");
        foreach (var initialMember in cluster.Nodes.SkipLast(1)) initialMember.Start();
        foreach (var initialMember in cluster.Nodes.SkipLast(1)) await initialMember.WhenReady(Patience);
        await using var client = Statuses.Client(cluster);
        await Patiently.Put(client, "before", "1");
        var change = new Operator(cluster, Report.WriteLine);
        string[] replace = ["replace", "2", $"{newcomer}"];

        // Nobody retries the command: the log already records that the new node is to be promoted.
        await using (var first = change.Begin(replace))
        {
            await first.Errors.WaitFor("the newcomer to be a learner",
                line => line.Contains("is a learner", StringComparison.Ordinal), Patience);
            first.Kill();
            await first.Exited.WaitAsync(Patience);
        }

        (await client.Raft.GetConfiguration(Patience))
            .Find(NodeId.Parse("4"))!.Role.ShouldBe(RaftMemberRole.Learner, "It is not there yet.");
        var members = await change.DoDespite("is a learner", async command =>
        {
            await cluster[await Leader(client)].Kill();
            command.Kill();
            newcomer.Start();
            await newcomer.WhenReady(Patience);
            await newcomer.Kill();
            foreach (var node in cluster.Nodes.Where(node => !node.IsAlive)) node.Start();
            foreach (var node in cluster.Nodes) await node.WhenReady(Patience);
        }, replace);
        await change.DoDespite("Node 22 is not a member", _ => Task.CompletedTask, "replace", "22", $"{newcomer}");

        Operator.MembersOf(members).ShouldBe("1 3 4");
        await cluster["2"].Stop().WaitAsync(Patience);
        await cluster.Remove(cluster["2"]);
        await Patiently.Put(client, "after", "2");
        await Statuses.WhenAllAgree(client, cluster);
        (await Patiently.Get(client, "before")).ShouldBe("1");
    });

    /// <summary>A node that lost its disk lost what it acknowledged.</summary>
    [Fact, Trait("RaftBug", "B71"), Slow]
    public Task A_node_with_a_wiped_disk_is_refused_and_says_why_until_it_is_removed_and_added_again() =>
        WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using var client = Statuses.Client(cluster);
        await Patiently.Put(client, "before", "1");
        await Statuses.WhenAllAgree(client, cluster);
        var wiped = cluster.Nodes.First(node => node.Id != Leader(client).Result);
        await wiped.Kill();
        Directory.Delete(wiped.DataFolder, recursive: true);

        wiped.Start();

        (await wiped.Process!.Exited.WaitAsync(Patience)).ShouldBe(70);
        var why = string.Join('\n', wiped.LastLines(3));
        why.ShouldContain($"Node \"{wiped.Id}\"");
        why.ShouldContain("its name has belonged to storage");
        why.ShouldContain("add it again");

        var change = new Operator(cluster, Report.WriteLine);
        await change.Do("remove", wiped.Id);
        await cluster.Remove(wiped);
        Directory.Delete(wiped.DataFolder, recursive: true);
        var again = cluster.Add(wiped.Id, wiped.Address);
        again.Start();
        await again.WhenReady(Patience);
        Operator.MembersOf(await change.Do("add", $"{again}")).ShouldBe("1 2 3");
        await Patiently.Put(client, "after", "2");
        await Statuses.WhenAllAgree(client, cluster);
    });

    [Fact, Slow]
    public Task A_cluster_shrinks_to_one_node_and_grows_again() => WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using var client = Statuses.Client(cluster);
        await Patiently.Put(client, "before", "1");
        var change = new Operator(cluster, Report.WriteLine);
        var last = cluster[await Leader(client)];
        var gone = cluster.Nodes.Where(node => node != last).ToList();
        foreach (var node in gone)
        {
            await change.Do("remove", node.Id);
            (await node.Stop().WaitAsync(Patience)).ShouldBe(0);
            await cluster.Remove(node);
        }

        await Patiently.Put(client, "alone", "2");
        await last.Kill();
        last.Start();
        await last.WhenReady(Patience);
        foreach (var node in gone)
        {
            Directory.Delete(node.DataFolder, recursive: true);
            var again = cluster.Add(node.Id, node.Address);
            again.Start();
            await again.WhenReady(Patience);
            await change.Do("add", $"{again}");
        }

        await Statuses.WhenAllAgree(client, cluster);
        await last.Kill();
        await Patiently.Put(client, "without", "3");
        (await Patiently.Get(client, "alone")).ShouldBe("2");
        (await Patiently.Get(client, "before")).ShouldBe("1");
    });

    [Fact, Slow]
    public Task Initial_members_with_different_lists_form_no_common_cluster_and_report_it() =>
        WithCluster(3, async cluster =>
    {
        // Its list of initial members has one more node.
        await using var stranger = ChildProcess.Start(HashmapProgram.WithArguments(
            ["server", "3", .. cluster.InitialMembers.Split(','), $"4={cluster.FreeAddress()}", "--data",
            cluster["3"].DataFolder]));
        foreach (var node in cluster.Nodes.Take(2)) node.Start();
        foreach (var node in cluster.Nodes.Take(2)) await node.WhenReady(Patience);

        await stranger.Errors.WaitFor("the word of the one", IsRefusal, Patience);
        foreach (var node in cluster.Nodes.Take(2))
            await node.Process!.Errors.WaitFor($"the word of node {node.Id}", IsRefusal, Patience);

        stranger.Errors.Lines.ShouldNotContain(line => line.Contains(" leads term ", StringComparison.Ordinal));

        static bool IsRefusal(string line) => line.Contains("was bootstrapped with a different list of members",
            StringComparison.Ordinal) && line.Contains("must be identical on every node", StringComparison.Ordinal);
    });

    static async Task<string> Leader(ClusterClient client) => (await client.FindLeader(Patience, default)).Node.Value;
}
