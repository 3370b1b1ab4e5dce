using AkkaRaft.Node;

namespace AkkaRaft.Tests.Node;

/// <summary>Commands 3, 5 and 8 have thrown, and the node replays its log.</summary>
public sealed class ReplayHistoryTests
{
    static readonly LogIndex[] Thrown = [new(3), new(5), new(8)];

    [Theory]
    [InlineData(1, 2, new long[] { 3, 5, 8 }), InlineData(4, 4, new long[] { 3, 5, 8 })]
    [InlineData(4, 3, new long[] { 3, 5, 8 }), InlineData(4, 7, new long[] { 3 }), InlineData(1, 4, new long[0])]
    public void A_failure_that_is_not_repeated_is_forgotten_with_all_later_ones(long first, long last, long[] kept)
    {
        var history = new ReplayHistory();
        history.Add(Thrown[0], Thrown, compacted: LogIndex.Zero);

        history.OnPassed(new LogIndex(first), new LogIndex(last));

        Thrown.Where(history.HasFailed).ShouldBe(kept.Select(index => new LogIndex(index)));
    }
}
