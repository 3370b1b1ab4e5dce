using AkkaRaft.Benchmarks.Comparing;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary><c>Met</c> is null for a figure without a goal.</summary>
internal sealed record BarResult(string Work, string Bar, string Seen, bool? Met)
{
    /// <summary>The median of the ratios within each round, against a goal if there is one.</summary>
    public static BarResult Beside(string peer, string work, double? goal,
        IReadOnlyList<(double Ours, double Peer)> rounds, bool isLatency = false)
    {
        var ratio = Spread.Of([.. rounds.Select(one => one.Ours / one.Peer)])!;
        return new BarResult($"{work}, beside {peer}",
            goal is null ? "none" : BarRun.Text($"at {(isLatency ? "most" : "least")} {goal} x {peer}"),
            BarRun.Text($"{ratio.Times}: {Spread.MedianOf(rounds.Select(one => one.Ours)):0.#} and ")
            + BarRun.Text($"{Spread.MedianOf(rounds.Select(one => one.Peer)):0.#}"),
            goal is null ? null : isLatency ? ratio.Median <= goal : ratio.Median >= goal);
    }
}
