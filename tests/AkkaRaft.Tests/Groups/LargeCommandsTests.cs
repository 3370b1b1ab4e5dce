namespace AkkaRaft.Tests.Groups;

/// <summary>JSON is longer than release 0.1's format.</summary>
public sealed class LargeCommandsTests
{
    const int AlmostAllThatFits = 65_000;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task Bytes_up_to_the_limit_are_stored_and_given_back()
    {
        await using var cluster = new LocalCluster(2);
        foreach (var node in new[] { 1, 2 }) cluster.Start<Shelf>(node);
        var pages = new byte[AlmostAllThatFits];
        new Random(1).NextBytes(pages);
        await cluster.UsesNewestFormat(1);

        for (var i = 0; i < 3; i++)
            (await cluster.Groups[1].Propose<int>(new PutBook(pages), Patience)).ShouldBe(i + 1);

        (await cluster.Groups[2].Query<byte[]>(new LastBook(), timeout: Patience)).ShouldBe(pages);
    }

    sealed class Shelf : RaftStateMachine
    {
        readonly List<byte[]> _books = [];

        public Shelf()
        {
            Command<PutBook>(put =>
            {
                _books.Add(put.Pages);
                return _books.Count;
            });
            Query<LastBook>(_ => _books[^1]);
        }
    }

    sealed record PutBook(byte[] Pages);

    sealed record LastBook;
}
