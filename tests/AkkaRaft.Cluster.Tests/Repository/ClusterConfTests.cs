using Akka.Configuration.Hocon;

namespace AkkaRaft.Cluster.Tests.Repository;

public sealed class ClusterConfTests
{
    [Fact]
    public void Every_key_has_a_paragraph_above_it()
    {
        var lines = RepositoryRoot.Read("hocon", "cluster.conf").Split('\n').Select(line => line.Trim()).ToArray();
        var keys = Enumerable.Range(0, lines.Length).Where(i => lines[i].Contains('=') && !lines[i].StartsWith('#'))
            .ToList();

        keys.Count.ShouldBe(LeafKeys().Count(), "Each key stands on a line of its own.");
        keys.Where(i => !lines[i - 1].StartsWith("# ", StringComparison.Ordinal)).Select(i => lines[i]).ShouldBeEmpty();
        keys.Where(i => lines.Take(i).Reverse().TakeWhile(line => line.StartsWith('#')).Sum(line => line.Length) < 60)
            .Select(i => lines[i]).ShouldBeEmpty("A paragraph says what, unit, and what goes wrong.");
    }

    [Fact]
    public void Every_key_is_read_and_no_other() => RaftClusterSettings.Keys().Order(StringComparer.Ordinal)
        .ShouldBe(LeafKeys().Order(StringComparer.Ordinal));

    [Fact]
    public void The_public_reference_configuration_is_the_embedded_one() => RaftCluster.DefaultConfig()
        .GetConfig("akka.raft.cluster").GetString("role").ShouldBe("raft");

    static IEnumerable<string> LeafKeys() =>
        RaftCluster.DefaultConfig().GetConfig("akka.raft.cluster").AsEnumerable()
            .SelectMany(pair => Leaves(pair.Key, pair.Value));

    static IEnumerable<string> Leaves(string path, HoconValue value) =>
        value.IsObject() ? value.GetObject().Items.SelectMany(pair => Leaves($"{path}.{pair.Key}", pair.Value))
            : [path];
}
