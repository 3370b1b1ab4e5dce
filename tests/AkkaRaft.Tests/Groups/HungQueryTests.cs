namespace AkkaRaft.Tests.Groups;

/// <summary>A query that blocks real threads on all nodes at once, as a periodic job in each process would.</summary>
public sealed class HungQueryTests
{
    static readonly TimeSpan Patience = DeployedGroup.Patience;

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task The_group_writes_again_and_the_late_handlers_change_nothing(string store)
    {
        await using var group = new DeployedGroup(3, $"akka.raft {{ stall-timeout = 2s, table-store = {store} }}");
        var (release, entered) = (new TaskCompletionSource(), 0);
        for (var node = 1; node <= 3; node++) await group.Deploy(node, () => new Clicks(Block));
        await group.Client.Propose(new Click());
        await group.Client.Backup(group.Cluster.FileNamed("flushed"));
        var nodes = group.Cluster.Groups.Values.ToList();
        await group.ReplicasAreEqual();
        var here = new ReadOptions { Consistency = ReadConsistency.Local };
        var reports = nodes.ConvertAll(node => Record.ExceptionAsync(() => node.Query(new Report(), here)));
        try
        {
            await Eventually.Holds("all nodes to block", () => Volatile.Read(ref entered) >= 3);

            (await group.Client.Propose(new Click())).ShouldBe(2);

            (await Should.ThrowAsync<RaftException>(group.Client.Query(new Report())))
                .Message.ShouldContain("an earlier one has blocked all nodes");
            await Eventually.Holds("a report of the old machine", Troubles,
                all => all.Contains($"new state machine, because the handler of query {typeof(Report)}",
                    StringComparison.Ordinal), Patience);
        }
        finally
        {
            release.SetResult();
        }

        (await Task.WhenAll(reports)).ShouldContain(
            error => $"{error}".Contains("has blocked the leader", StringComparison.Ordinal));
        await Eventually.Holds("all nodes to recover", Troubles, all => all.Length == 0, Patience);
        (await group.Client.Propose(new Click())).ShouldBe(3);
        (await group.Client.Query(new Report())).ShouldBe(3);
        await group.ReplicasAreEqual();

        void Block()
        {
            Interlocked.Increment(ref entered);
            release.Task.Wait();
        }

        async Task<string> Troubles() => string.Concat(
            (await Task.WhenAll(nodes.Select(node => node.GetStatus()))).Select(status => status.Machine.Trouble));
    }

    public sealed record Click : IRaftCommand<int>;

    public sealed record Report : IRaftQuery<int>;

    sealed class Clicks : TransactionalStateMachine
    {
        public Clicks(Action block)
        {
            var count = Cell("count", 0);
            Command((Click _) => ++count.Value);
            Query((Report _) =>
            {
                block();
                return count.Value;
            });
        }
    }
}
