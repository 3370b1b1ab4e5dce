namespace AkkaRaft.Tests.Groups;

public sealed class ComparersTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_comparer_comes_back_from_a_snapshot()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.snapshot { entries = 2, trailing-entries = 0 }");
        cluster.Start<NamesWithoutCase>(1);
        for (var i = 0; i < 10; i++) await cluster.Groups[1].Propose<int>(new CountName("Ann"), Patience);
        await Eventually.Holds("a snapshot",
            async () => (await cluster.Groups[1].GetStatus(Patience)).Snapshot.Last is not null, Patience);

        await cluster.Stop(1);
        cluster.Start<NamesWithoutCase>(1);

        (await cluster.Groups[1].Propose<int>(new CountName("ANN"), Patience)).ShouldBe(11);
    }

    [Fact]
    public async Task A_comparer_that_other_nodes_lack_is_refused_at_the_start()
    {
        await using var cluster = new LocalCluster(1);
        cluster.Start<NamesByLength>(1);

        (await Should.ThrowAsync<RaftNodeException>(() => cluster.Groups[1].WhenReady.WaitAsync(Patience))).Message
            .ShouldContain("cannot be stored in snapshots");
    }

    public class Names : RaftStateMachine
    {
        Dictionary<string, int> _counts;

        protected Names(IEqualityComparer<string> comparer)
        {
            _counts = new(comparer);
            Command<CountName>(count => _counts[count.Name] = _counts.GetValueOrDefault(count.Name) + 1);
            Snapshot(() => new Dictionary<string, int>(_counts, _counts.Comparer), counts => _counts = counts);
        }
    }

    public sealed class NamesWithoutCase() : Names(StringComparer.OrdinalIgnoreCase);

    public sealed class NamesByLength() : Names(new ByLength());

    public sealed record CountName(string Name);

    sealed class ByLength : IEqualityComparer<string>
    {
        public bool Equals(string? one, string? other) => one?.Length == other?.Length;

        public int GetHashCode(string text) => text.Length;
    }
}
