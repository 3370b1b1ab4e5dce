using AkkaRaft.Process.Tests.Chaos;

namespace AkkaRaft.Process.Tests.Mistakes;

[Slow]
public sealed class MistakesTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly Type[] Failing = [typeof(ReturnsATask), typeof(ThrowsHalfway), typeof(DoesNotWriteBack)];

    [Fact]
    public Task Without_the_analyzer_each_divergence_is_reported_and_a_resync_ends_it() => WithFolder(async folder =>
    {
        var port = FreePorts.InARow(3);
        var peers = string.Join(',', Enumerable.Range(0, 3).Select(i => $"{i + 1}=127.0.0.1:{port + i}"));
        await using var one = Start("1");
        await using var two = Start("2");
        await using var three = Start("3");
        foreach (var node in new[] { one, two, three }) await Ready(node);
        using var system = ActorSystem.Create("client", MistakenNode.Remoting(0));
        var clients = MistakenNode.Machines.ToDictionary(machine => machine, machine => RaftClient.Create(system,
            RaftClientSettings.Default.WithClusterId(ClusterId.Parse(MistakenNode.Verb))
                .WithSystemName(MistakenNode.Verb).WithGroupId(MistakenNode.GroupOf(machine))
                .WithContactPoints(peers.Split(',').Select(RaftMember.Parse))));
        clients.Count.ShouldBe(10);

        // State in a field is lost at a restart from a snapshot.
        await clients[typeof(CountsInAField)].Propose(new Sell("first", 1), Patience);
        await Equal(typeof(CountsInAField));
        await three.Input.WriteLineAsync();
        await three.Exited.WaitAsync(Patience);
        await using var again = Start("3");
        await Ready(again);

        await Task.WhenAll(clients.Keys.Select(async machine =>
        {
            await Equal(machine);
            var began = Stopwatch.GetTimestamp();
            var sale = clients[machine].Propose(new Sell("pear", 1.5m), Patience);
            await (Failing.Contains(machine) ? FailsInItsHandler(sale) : sale);
            if (Failing.Contains(machine))
            {
                await Equal(machine);
                return;
            }

            var found = await Eventually.Holds($"an alarm of {machine.Name}",
                async () => (await clients[machine].GetStatus(NodeId.Parse("1"), Patience)).StateCheck.Divergence,
                found => found is not null);
            Report.WriteLine($"{machine.Name} after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s: {found}");
            (found!.Table, found.Key).ShouldBe(("sales", "\"pear\""));
        }));

        string[] where = ["--cluster", MistakenNode.Verb, "--group", "usestheculture", "--peers", peers];
        var verify = await ToolProgram.Run(["verify", .. where]);
        verify.ExitCode.ShouldBe(1, verify.ToString());
        verify.Output.ShouldContain("akkaraft resync 3 --from 1");
        var resync = await ToolProgram.Run(["resync", "3", "--from", "1", "--save", $"{folder}/old.backup", .. where]);
        resync.ExitCode.ShouldBe(0, resync.ToString());
        await Equal(typeof(UsesTheCulture));
        (await ToolProgram.Run("state", $"{folder}/old.backup")).Output.ShouldBe("sales  \"pear\"  \"1,5\"");

        ChildProcess Start(string node) => ChildProcess.Start(
            new("dotnet", [NodeWithClients.Program, MistakenNode.Verb, node, peers, folder]),
            new OutputLog(Path.Combine(folder, $"node-{node}.log")), input: true);

        Task Ready(ChildProcess node) => node.Output.WaitFor("its start", line => line == "Ready.", Patience);

        Task Equal(Type machine) => Eventually.Holds($"equal replicas of {machine.Name}",
            () => clients[machine].Verify(Patience), check => check.AreAllEqual);
    });

    static async Task FailsInItsHandler(Task command)
    {
        var thrown = await Record.ExceptionAsync(() => command);
        // If the leader changes before it has recorded the failure, the outcome is unknown, with the failure as cause.
        (thrown is OutcomeUnknownException ? thrown.InnerException : thrown)
            .ShouldBeOfType<CommandFailedException>($"{thrown}");
    }
}
