using AkkaRaft.Benchmarks.Comparing;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>The goals of the comparison of all contenders, judged by the medians of the per-round ratios.</summary>
internal static class ComparisonBars
{
    const string Etcd = "etcd";
    const string DotNextSync = "dotnext-sync";
    const string Kommander = "kommander";

    public static IReadOnlyList<BarResult> Of(ComparisonResult result) => [.. Peers(result), .. FailOver(result)];

    // Reads have no goal. dotNext's return a stored array over this program's own framing, without a client library,
    // a serializer or a deadline, so they are a floor and not a peer.
    static IEnumerable<BarResult> Peers(ComparisonResult result) =>
    [
        Faster(result, Work.Writes1000, 7, Etcd),
        Faster(result, Work.Writes1000, 2.2, DotNextSync),
        Faster(result, Work.Writes1000, PeerBars.KommanderGoal, Kommander),
        Faster(result, Work.Writes100, 5, Etcd),
        Faster(result, Work.Writes100, 3, DotNextSync),
        Faster(result, Work.Writes100, PeerBars.KommanderGoal, Kommander),
        Sooner(result, Work.Writes1, "p50", measured => measured.P50, 0.6, Etcd),
        Sooner(result, Work.Writes1, "p50", measured => measured.P50, 0.6, DotNextSync),
        Sooner(result, Work.HalfOfEtcd, "p99", measured => measured.P99, 0.7, Etcd),
    ];

    static BarResult Faster(ComparisonResult result, Work work, double times, string peer)
    {
        var ratio = result.RatioTo(peer, work, measured => measured.PerSecond);
        return new BarResult($"{work.Name}, per second", BarRun.Text($"at least {times} x {peer}"),
            Text(result, ratio, peer), ratio?.Median >= times);
    }

    static BarResult Sooner(ComparisonResult result, Work work, string what, Func<Measured, double> figure,
        double times, string peer)
    {
        var ratio = result.RatioTo(peer, work, figure);
        return new BarResult($"{work.Name}, {what}", BarRun.Text($"at most {times} x {peer}"),
            Text(result, ratio, peer), ratio?.Median <= times);
    }

    static IEnumerable<BarResult> FailOver(ComparisonResult result)
    {
        if (Of(result.Ours.Name) is not { } ours || Of(Etcd) is not { } etcds) return [];
        return [Goal("median", 0.33, of => of.Median), Goal("p90", 0.4, of => of.Percentile(90))];

        FailOverResult? Of(string contender) =>
            result.FailOvers.FirstOrDefault(one => one.Contender == contender && one.Milliseconds.Count > 0);

        BarResult Goal(string what, double times, Func<FailOverResult, double> figure) => new(
            $"kill -9 of the leader to the next acknowledged write, {what}", BarRun.Text($"at most {times} x {Etcd}"),
            BarRun.Text($"{figure(ours) / figure(etcds):0.00} x"), figure(ours) <= times * figure(etcds));
    }

    static string Text(ComparisonResult result, Spread? ratio, string other)
    {
        if (ratio is not null) return ratio.Times;
        return result.Missing.ContainsKey(other) ? $"{other} is missing" : result.Missing.ContainsKey(result.Ours.Name)
            ? $"{result.Ours.Name} is missing" : $"{other}: not asked for";
    }
}
