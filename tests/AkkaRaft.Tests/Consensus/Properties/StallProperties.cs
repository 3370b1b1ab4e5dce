using static AkkaRaft.Tests.Consensus.Story;

namespace AkkaRaft.Tests.Consensus.Properties;

/// <summary>Processes that pause at different times (B91).</summary>
public sealed class StallProperties
{
    /// <summary>Time between two pauses of a node, in milliseconds.</summary>
    static readonly (int Least, int Most)[] Work = [(5, 6), (5, 30), (5, 100), (20, 300), (60, 61), (100, 1000)];

    /// <summary>A majority with the leader pauses at most the minimum election timeout less two heartbeats.</summary>
    [Theory, InlineData(3, 25), InlineData(3, 50), InlineData(5, 25), InlineData(5, 50)]
    [Trait("RaftBug", "B91"), Trait("Category", "Properties")]
    public void Short_pauses_bring_no_election(int nodes, int tick)
    {
        var options = new CoreOptions();
        var most = (int)(options.ElectionTimeoutMin - (2 * options.HeartbeatInterval)).TotalMilliseconds;
        foreach (var work in Work)
        {
            for (var seed = 0; seed < (int)PropertyHunt.Seeds(5, 20); seed++)
            {
                var cluster = Led(nodes, options: options);
                var changes = new List<RoleChange>();
                cluster.OnEffect = (_, effect) =>
                {
                    if (effect is RoleChange { From: var from, To: var to } change && from != to) changes.Add(change);
                };
                var pauses = new Pattern(seed, work, node => node <= (nodes / 2) + 1 ? most : 3000);

                new Stalls(cluster, TimeSpan.FromMilliseconds(tick), seed)
                    .Run(TimeSpan.FromSeconds(10), pauses.Works, () => changes.Count > 0);

                changes.ShouldBeEmpty($"seed {seed}, between pauses {work} ms of work");
            }
        }
    }

    [Theory, InlineData(3), InlineData(5)]
    [Trait("RaftBug", "B91")]
    public void A_dead_leader_is_replaced_however_its_followers_pause(int nodes)
    {
        foreach (var still in new[] { 250, 350, 500, 1000 })
        {
            foreach (var work in new[] { 10, 60, 100, 200, 400, 1000 })
            {
                for (var seed = 0; seed < 4; seed++)
                {
                    var cluster = Led(nodes);
                    cluster.Crash(cluster[1]);
                    var (random, period) = (new Random(seed), still + work);
                    var phases = cluster.Nodes.Select(_ => seed == 0 ? 0 : random.Next(period)).ToArray();
                    bool Works(int node, TimeSpan at) => (at.TotalMilliseconds + phases[node - 1]) % period >= still;

                    new Stalls(cluster, TimeSpan.FromMilliseconds(25), seed)
                        .Run(TimeSpan.FromSeconds(120), Works, () => cluster.Leader is not null)
                        .ShouldBeTrue($"seed {seed}: nobody leads after pauses of {still} ms and {work} ms of work");
                }
            }
        }
    }

    /// <summary>Two of three pauses have the longest allowed length.</summary>
    sealed class Pattern(int seed, (int Least, int Most) work, Func<int, int> longest)
    {
        readonly Dictionary<int, (Random Random, bool Works, double Until)> _nodes = [];

        public bool Works(int node, TimeSpan at)
        {
            if (!_nodes.TryGetValue(node, out var now))
            {
                var random = new Random((seed * 100) + node);
                now = (random, true, random.Next(500));
            }

            while (at.TotalMilliseconds >= now.Until)
            {
                var still = now.Random.Next(3) == 0 ? now.Random.Next(longest(node)) : longest(node);
                var length = now.Works ? still : now.Random.Next(work.Least, work.Most);
                now = (now.Random, !now.Works, now.Until + length);
            }

            _nodes[node] = now;
            return now.Works;
        }
    }
}
