using System.Text.Json.Serialization;
using AkkaRaft.Benchmarks.Comparing;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>One figure: its workload, goal (<c>Bar</c>) and result. <c>Met</c> is null without a goal.</summary>
internal sealed record BarResult(string Work, string Bar, string Seen, bool? Met)
{
    const string MissingMark = "missing: ";

    /// <summary>The name of the <see cref="OwnBar"/> that has measured it in a full run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Source { get; init; }

    /// <summary>Whether a peer could not be measured. That makes the run incomplete, unlike a missed goal.</summary>
    [JsonIgnore]
    public bool IsMissing => Seen.StartsWith(MissingMark, StringComparison.Ordinal);

    public static BarResult Missing(string peer, string work, string why) =>
        new($"{work}, versus {peer}", "", MissingMark + why, null);

    /// <summary>The median of the ratios within each round, against a goal if there is one.</summary>
    public static BarResult Beside(string peer, string work, double? goal,
        IReadOnlyList<(double Ours, double Peer)> rounds, bool isLatency = false)
    {
        var ratio = Spread.Of([.. rounds.Select(one => one.Ours / one.Peer)])!;
        return new BarResult($"{work}, versus {peer}",
            goal is null ? "none" : BarRun.Text($"at {(isLatency ? "most" : "least")} {goal} x {peer}"),
            BarRun.Text($"{Spread.MedianOf(rounds.Select(one => one.Ours)):0.##} versus ")
            + BarRun.Text($"{Spread.MedianOf(rounds.Select(one => one.Peer)):0.##}; {ratio.Times}"),
            goal is null ? null : isLatency ? ratio.Median <= goal : ratio.Median >= goal);
    }
}
