namespace AkkaRaft.Tests.Groups;

public sealed class LocalReadFormatTests
{
    [Fact]
    public async Task A_read_from_a_named_node_returns_a_type_of_the_newest_format()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.client.request-timeout = 60s");
        var group = cluster.Start<Bytes>(1);
        await group.Propose(3);

        var answer = await group.Query<Stored>("stored", ReadConsistency.Local);

        answer.Value.Length.ShouldBe(3);
    }

    public sealed record Stored(ReadOnlyMemory<byte> Value);

    public sealed class Bytes : TableStateMachine
    {
        public Bytes()
        {
            var length = Cell("length", 0);
            Command((int bytes) => { length.Value = bytes; });
            Query<string, Stored>(_ => new Stored(new byte[length.Value]));
        }
    }
}
