using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.DataCare;
using AkkaRaft.OrderService;
using AkkaRaft.TestSupport;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>What <see cref="DataBar"/> measures.</summary>
internal sealed record DataPlan
{
    public IReadOnlyList<DataFeature> Features { get; init; } = DataFeature.All;

    public int[] Rows { get; init; } = [50_000, 500_000];

    public RaftTableStore[] Stores { get; init; } = Enum.GetValues<RaftTableStore>();

    /// <summary>The writes that begin in each second while a feature runs.</summary>
    public double WriteRate { get; init; } = 50;

    /// <summary>The order service of another build.</summary>
    public FileInfo? Other { get; init; }
}

/// <summary>Times each <see cref="DataFeature"/> at each size, on new clusters in each round.</summary>
internal sealed class DataBar(BarRun run, DataPlan plan)
{
    // ./build.sh compiles this copy ahead of time, as the tool's package and the template's published service are.
    static readonly string s_service = Path.Combine(AppContext.BaseDirectory, "AkkaRaft.OrderService.dll");

    readonly List<(Case Case, DataFeature Feature, Timing Timing)> _seen = [];

    public async Task<IReadOnlyList<BarResult>> Measure()
    {
        bool[] builds = plan.Other is null ? [false] : [false, true];
        var cases = from store in plan.Stores from rows in plan.Rows select new Case(store, rows, IsOther: false);
        foreach (var one in cases)
        {
            for (var round = 0; round < run.Rounds; round++)
            {
                foreach (var isOther in round % 2 == 0 ? builds : Enumerable.Reverse(builds))
                    await Round(one with { IsOther = isOther });
            }
        }

        return [.. cases.SelectMany(one => plan.Features.SelectMany(feature => Results(one, feature)))];
    }

    static string Summary(List<Timing> rounds)
    {
        var text = $"{Spread.Of([.. rounds.Select(timing => timing.Seconds)])} s";
        if (rounds[0].Announced is not null)
            text += $", announced {Spread.Of([.. rounds.Select(timing => timing.Announced!.Value)])} s";
        double[] writes = [.. rounds.SelectMany(timing => timing.Writes).Order()];
        if (writes.Length == 0) return text;
        // One stall weighs more in the percentile of shorter work, so the slowest write is named too.
        var p99 = writes[(int)Math.Ceiling(0.99 * writes.Length) - 1];
        return BarRun.Text($"{text}; p99 of {writes.Length} writes {p99:0} ms, the slowest {writes[^1]:0} ms");
    }

    async Task Round(Case one)
    {
        var shared = plan.Features.Where(feature => feature.OwnCluster is null).ToList();
        await OnCluster(one, Changes.None, shared.Prepend(DataFeature.Import).Distinct());
        foreach (var feature in plan.Features.Except(shared))
            await OnCluster(one, feature.OwnCluster!.Value, [feature]);
    }

    async Task OnCluster(Case one, Changes changes, IEnumerable<DataFeature> features)
    {
        var folder = Path.Combine(run.Folder, "orders");
        var service = one.IsOther ? plan.Other!.FullName : s_service;
        await using (var cluster = new OrderCluster(service, folder, one.Store) { Changes = changes })
        {
            var import = _seen.FindLast(seen => seen.Case == one && seen.Feature == DataFeature.Import).Timing;
            var work = new DataRun(cluster, new OrderTable(one.Rows), plan.WriteRate)
                { ImportTime = TimeSpan.FromSeconds(import?.Seconds ?? 0) };
            await cluster.StartAll();
            await work.Table.ImportBusyRows(cluster.Client);
            foreach (var feature in features)
            {
                await work.Time(() => Task.Delay(run.Measured));
                var timing = await feature.Measure(work);
                _seen.Add((one, feature, timing));
                run.Say($"{(one.IsOther ? "the other" : "this")} build, {one}, {feature.Name}: {Summary([timing])}");
            }
        }

        Directory.Delete(folder, recursive: true);
    }

    IEnumerable<BarResult> Results(Case one, DataFeature feature)
    {
        var (work, ours) = ($"{feature.Title}, {one}", Rounds(one));
        yield return new BarResult(work, "none", Summary(ours), null);
        if (plan.Other is null) yield break;
        var theirs = Rounds(one with { IsOther = true });
        var speed = Spread.Of([.. ours.Zip(theirs, (our, their) => their.Seconds / our.Seconds)])!;
        yield return new BarResult("the same in the other build", "none",
            $"{Summary(theirs)}; this build is {speed.Times} as fast", null);

        List<Timing> Rounds(Case of) =>
            [.. from seen in _seen where seen.Case == of && seen.Feature == feature select seen.Timing];
    }

    sealed record Case(RaftTableStore Store, int Rows, bool IsOther)
    {
        public override string ToString() =>
            BarRun.Text($"{Rows:n0} rows {(Store == RaftTableStore.Disk ? "on disk" : "in memory")}");
    }
}
