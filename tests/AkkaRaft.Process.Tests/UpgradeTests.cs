namespace AkkaRaft.Process.Tests;

/// <summary>samples/Upgrade, by its README.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class UpgradeTests(BuiltPackages packages, ITestOutputHelper output) : ClusterTest(output)
{
    static readonly ManualPage Page = new("samples/Upgrade/README.md");

    [FactWith(Needs.Shell)]
    public Task A_new_version_takes_over_node_by_node_and_loses_nothing() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.With(packages, folder);
        await Install(user);
        await Build(user, 1);
        await Build(user, 2);
        StockNode[] nodes = [.. Enumerable.Range(1, 3).Select(node => new StockNode(user, Page["node"], node))];
        try
        {
            foreach (var node in nodes) node.Start("version1");
            foreach (var node in nodes) await node.WhenReady();
            var book = new Deliveries();
            var writing = Task.WhenAll(nodes.Select(book.Write));

            await nodes[0].Become("version2");
            await IsRefused(nodes[0], "node 2", "node 3");
            await nodes[1].Become("version2");
            await IsRefused(nodes[0], "node 3");
            await Eventually.Holds("the leader to hear node 2", () => nodes[2].Say("status"),
                status => status.Contains("version 2 of the state machine waits for node 3", StringComparison.Ordinal));
            await nodes[2].Become("version2");
            await Eventually.Holds("the group to go over", () => nodes[2].Say("status"),
                status => status.EndsWith("state machine version 2", StringComparison.Ordinal));

            await book.End();
            await writing;
            Report.WriteLine($"{book}");
            await book.Verify(nodes[0]);
            await UseWhatIsNew(nodes[1]);

            await nodes[1].End();
            nodes[1].Start("version1");
            (await nodes[1].Exited).ShouldNotBe(0);
            nodes[1].Said.ShouldContain("the group runs version 2 of its state machine, and this node has 1");
            foreach (var node in (StockNode[])[nodes[0], nodes[2]]) await node.End();
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
                Report.WriteLine(node.Said);
            }
        }
    });

    static async Task Install(ReadmeUser user)
    {
        await user.Shell(Page["project"]);
        var port = FreePorts.InARow(20) / 10 + 1;   // "406${NODE}" is how the file makes a node's port
        user.Save("stock.conf", RepositoryRoot.Read("samples/Upgrade/stock.conf").Replace("406", $"{port}"));
        user.Save("stock/Program.cs", RepositoryRoot.Read("samples/Upgrade/Program.cs"));
    }

    static async Task Build(ReadmeUser user, int version)
    {
        user.Save("stock/Stock.cs", RepositoryRoot.Read($"samples/Upgrade/Version{version}/Stock.cs"));
        await user.Shell(Page[version == 1 ? "version 1" : "version 2"]);
        CompiledAhead.Into(Path.Combine(user.Folder, $"version{version}"));
    }

    static async Task IsRefused(StockNode node, params string[] waitsFor)
    {
        foreach (var command in (string[])["set 5", "dozens 1"])
        {
            var answer = await node.Say(command);
            answer.ShouldStartWith("CommandNotAgreedException: ");
            answer.ShouldContain("definitely not applied");
            foreach (var old in waitsFor) answer.ShouldContain(old);
        }
    }

    static async Task UseWhatIsNew(StockNode node)
    {
        var before = StockNode.Pieces(await node.Say("count"))!.Value;
        (await node.Say("dozens 2")).ShouldBe($"{before + 24} pieces");
        (await node.Say("set 7")).ShouldBe("7 pieces");
        (await node.Say("take 9")).ShouldBe("0 pieces");
    }

    sealed class Deliveries
    {
        readonly CancellationTokenSource _end = new();
        int _acknowledged;
        int _unknown;

        public async Task Write(StockNode node)
        {
            // A low rate, since the nodes that are being restarted need the cores.
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
            while (!_end.IsCancellationRequested && await pace.WaitForNextTickAsync())
            {
                var answer = await node.Say("deliver 1");
                if (StockNode.Pieces(answer) is not null) Interlocked.Increment(ref _acknowledged);
                else if (answer.StartsWith(nameof(OutcomeUnknownException), StringComparison.Ordinal))
                    Interlocked.Increment(ref _unknown);
                else answer.ShouldMatch($"^({nameof(NotLeaderException)}|{nameof(OverloadedException)}): ");
            }
        }

        public Task End() => _end.CancelAsync();

        public async Task Verify(StockNode node) =>
            StockNode.Pieces(await node.Say("count"))!.Value.ShouldBeInRange(_acknowledged, _acknowledged + _unknown);

        public override string ToString() => $"{_acknowledged} deliveries acknowledged, {_unknown} unknown";
    }
}
