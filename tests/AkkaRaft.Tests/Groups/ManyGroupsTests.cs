using System.Collections.Concurrent;
using Akka.Actor.Setup;

namespace AkkaRaft.Tests.Groups;

/// <summary>Several groups in each of three ActorSystems.</summary>
[Slow]
public sealed class ManyGroupsTests
{
    const int Count = 8;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Idle_groups_quiesce_together_and_each_serves_at_once()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.rest-after = 100ms");
        var looked = new QuiescentNodes();
        var setup = ActorSystemSetup.Create(new NodeSetup { Observer = looked });
        var groups = StartAll(cluster, setup);
        await Eventually.Holds("all nodes rest", () => looked.Quiescent == 3 * Count);

        await Task.WhenAll(groups[0].Select(group => group.Propose<long>(new Increase(1), Patience)));
        await Eventually.Holds("all nodes rest again", () => looked.Quiescent == 3 * Count);

        await cluster.Stop(1);
        foreach (var group in groups[1]) (await group.Propose<long>(new Increase(1), Patience)).ShouldBe(2);
    }

    [Fact]
    public async Task Leaders_spread_evenly_over_the_processes()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.rebalance-after = 100ms");
        var groups = StartAll(cluster, null)[0];
        await Task.WhenAll(groups.Select(group => group.Propose<long>(new Increase(1), Patience)));
        await cluster.Stop(3);
        await Eventually.Holds("two nodes to lead all groups", MostLed, most => most >= Count / 2, Patience);

        StartGroups(cluster.NewSystem(3));

        await Eventually.Holds("an even spread", MostLed, most => most == 3, Patience);

        async Task<int> MostLed() => (await Task.WhenAll(groups.Select(one => one.Client.FindLeader(Patience))))
            .CountBy(leader => leader.Node).Max(node => node.Value);
    }

    /// <summary>A busy process bundles messages and skips ticks. Whether these do depends on timing.</summary>
    [Fact]
    public async Task Busy_groups_apply_each_command_once_while_a_process_stops()
    {
        const int callers = 10, calls = 20;
        await using var cluster = new LocalCluster(3);
        var groups = StartAll(cluster, null)[1];
        // A group's first election needs all three processes.
        await Task.WhenAll(groups.Select(group => group.Client.FindLeader(Patience)));
        var halfway = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        var counts = groups.ConvertAll(group => Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Call(group))));
        await Task.WhenAny(halfway.Task, Task.WhenAll(counts));
        await cluster.Stop(1);

        foreach (var ofGroup in await Task.WhenAll(counts))
            ofGroup.SelectMany(seen => seen).Order().ShouldBe(Enumerable.Range(1, callers * calls));

        async Task<List<int>> Call(RaftGroup group)
        {
            List<int> seen = [];
            while (seen.Count < calls)
            {
                seen.Add((int)await group.Propose<long>(new Increase(1), Patience));
                if (seen.Count == calls / 2) halfway.TrySetResult();
            }

            return seen;
        }
    }

    /// <returns>The groups of each system.</returns>
    static List<List<RaftGroup>> StartAll(LocalCluster cluster, ActorSystemSetup? setup)
    {
        var systems = Enumerable.Range(1, 3).Select(node => cluster.NewSystem(node, setup)).ToList();
        return systems.ConvertAll(StartGroups);
    }

    static List<RaftGroup> StartGroups(ActorSystem system) => [.. Enumerable.Range(1, Count).Select(number =>
        Raft.Get(system).Start(Props.Create(() => new Tally()), RaftSettings.Create(system, $"group-{number}")))];

    /// <summary>Observes which nodes of all systems are quiescent.</summary>
    sealed class QuiescentNodes : INodeObserver
    {
        readonly ConcurrentDictionary<RaftCore, bool> _isQuiescent = [];

        public int Quiescent => _isQuiescent.Values.Count(quiesces => quiesces);

        public void Joined(RaftCore core)
        {
        }

        public void Stored(AppendToLog stored)
        {
        }

        public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects) =>
            _isQuiescent[core] = core.State.Quiescence.IsQuiescent;

        public void Left()
        {
        }

        public void Applied(LogEntry entry, object? result)
        {
        }

        public void Restored(EntryId last)
        {
        }
    }
}
