using System.Globalization;
using AkkaRaft.Benchmarks.Bars;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Floors;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// Compares all contenders. All clusters stay up throughout, so that each is warm. One at a time is loaded while the
/// others are paused (SIGSTOP), in rotating order, so that other load on this machine affects all alike. <c>keep</c>
/// gets the results after each part, since a full run takes hours.
/// </summary>
internal sealed class Comparison(ComparisonPlan plan, Action<string> say, Func<ComparisonResult, Task> keep)
{
    public const string Floors = "floors";

    static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(1);

    readonly List<Measured> _results = [.. plan.Resumed?.Results ?? []];
    readonly List<MeasuredFloor> _floors = [.. plan.Resumed?.Floors ?? []];
    readonly List<NodeCost> _costs = [.. plan.Resumed?.Costs ?? []];
    readonly Dictionary<string, string> _missing = [];
    readonly List<BarResult> _ownBars = [.. plan.Resumed?.OwnBars ?? []];
    readonly Dictionary<string, string> _machines = plan.Resumed?.Machines.ToDictionary() ?? [];
    IReadOnlyList<FailOverResult> _failOvers = plan.Resumed?.FailOvers ?? [];
    double? _peakOfEtcd;

    public async Task<ComparisonResult> Run()
    {
        var begun = plan.Resumed?.Begun ?? DateTimeOffset.UtcNow;
        try
        {
            if (_results.Count == 0) await Rounds();
            if (!plan.Full) return SoFar();
            await keep(SoFar());
            if (_failOvers.Count == 0) _failOvers = await FailOvers();
            foreach (var failed in _failOvers.Where(one => one.Failure is not null))
                Miss($"the failover of {failed.Contender}", failed.Failure!);
            await keep(SoFar());
            await OwnBars(() => keep(SoFar()));
            return SoFar();
        }
        finally
        {
            if (Directory.Exists(plan.Folder)) Directory.Delete(plan.Folder, recursive: true);
        }

        ComparisonResult SoFar() =>
            new(begun, plan, _missing, _results, _floors, _costs, _failOvers, _ownBars, _machines);
    }

    async Task Rounds()
    {
        _machines[ComparisonResult.RoundsPart] = ComparisonResult.Machine();
        RoundFloors? floors = null;
        var running = new List<RunningContender>();
        try
        {
            floors = await StartFloors();
            foreach (var contender in plan.Contenders)
            {
                if (await Begin(contender) is { } one) running.Add(one);
            }

            for (var round = 1; round <= plan.Rounds; round++)
            {
                say($"round {round} of {plan.Rounds}");
                if (floors is not null) await Measure(floors, round);
                for (var turn = 0; turn < running.Count; turn++)
                    await Turn(running[(turn + round) % running.Count], round);
            }
        }
        finally
        {
            if (floors is not null) await floors.DisposeAsync();
            foreach (var one in running) await one.DisposeAsync();
        }
    }

    async Task<RoundFloors?> StartFloors()
    {
        RoundFloors? floors = null;
        try
        {
            say("starts and warms up the floors");
            floors = await RoundFloors.Start(Path.Combine(plan.Folder, "floors"));
            await floors.WarmUp(plan.WarmUp / 4);
            floors.Pause();
            return floors;
        }
        catch (Exception problem)
        {
            if (floors is not null) await floors.DisposeAsync();
            Miss(Floors, problem.Message);
            return null;
        }
    }

    async Task<RunningContender?> Begin(IContender contender)
    {
        RunningContender? one = null;
        try
        {
            if (await contender.WhyMissing() is { } why)
            {
                Miss(contender.Name, why);
                return null;
            }

            say($"starts and warms up {contender.Title}");
            one = await RunningContender.Start(contender, Path.Combine(plan.Folder, contender.Name));
            await one.WarmUp(plan.WarmUp);
            if (contender is EtcdContender)
                _peakOfEtcd = (await one.Client.Run(
                    new LoadRequest(LoadKind.Write, Work.Writes1000.InFlight, 0, s_warmUp, plan.Measured))).PerSecond;
            one.Pause();
            return one;
        }
        catch (Exception problem)
        {
            if (one is not null) await one.DisposeAsync();
            Miss(contender.Name, problem.Message);
            return null;
        }
    }

    // A failed turn is left out of the medians, and the others continue.
    async Task Turn(RunningContender one, int round)
    {
        if (_missing.ContainsKey(one.Contender.Name)) return;
        try
        {
            await one.Resume();
            await Measure(one, round);
            if (OurCluster(one) is { } ours) await MeasureInside(ours, round);
        }
        catch (Exception problem)
        {
            Miss(one.Contender.Name, $"failed in round {round}: {problem.Message}");
        }
        finally
        {
            one.Pause();
        }
    }

    Task Measure(RunningContender one, int round) =>
        Measure(one.Contender.Name, one.Client, plan.Full ? [.. Work.All, .. Work.Sweep] : Work.All, round,
            OurCluster(one));

    // Only the first contender is measured from inside, and has its costs counted.
    RaftCluster? OurCluster(RunningContender one) =>
        one.Contender == plan.Contenders[0] ? one.Cluster as RaftCluster : null;

    async Task Measure(string contender, WorkerProcess worker, IReadOnlyList<Work> works, int round,
        RaftCluster? costed)
    {
        var reached = new Dictionary<Work, double>();
        foreach (var work in works)
        {
            if (work == Work.HalfOfEtcd && _peakOfEtcd is null) continue;
            // A rate of 0 would be a closed loop.
            var rate = work.Peak is null ? 0
                : Math.Max(1, work.ShareOfPeak * (work == Work.HalfOfEtcd ? _peakOfEtcd!.Value : reached[work.Peak]));
            var load = new LoadRequest(work.Kind, work.InFlight, rate, s_warmUp, plan.Measured);
            reached[work] = await Measure(contender, worker, work, load, round,
                Work.Costed.Contains(work) ? costed : null);
        }
    }

    async Task MeasureInside(RaftCluster cluster, int round)
    {
        var leader = cluster.Nodes[await cluster.Leader()];
        // The client inside the leader has done nothing yet.
        if (round == 1) await leader.Run(new LoadRequest(LoadKind.Write, 1000, 0, plan.WarmUp / 4, TimeSpan.Zero));
        await Measure(ComparisonResult.Inside, leader, Work.Inside, round, costed: null);
    }

    // Two loads, so that the nodes' use can be read in between.
    async Task<double> Measure(string contender, WorkerProcess worker, Work work, LoadRequest load, int round,
        RaftCluster? costed)
    {
        await worker.Run(load with { Measured = TimeSpan.Zero });
        var before = costed is null ? null : await ClusterUse.Of(costed);
        var report = await worker.Run(load with { WarmUp = TimeSpan.Zero });
        // The nodes have also processed the closed loop's last writes in flight.
        if (before is not null)
            _costs.AddRange(await (await ClusterUse.Of(costed!))
                .Since(before, work, round, report.Done + load.InFlight));

        var result = Measured.Of(contender, work, round, load, report);
        _results.Add(result);
        say(string.Create(CultureInfo.InvariantCulture,
            $"  {contender}, {work.Name}: {result.PerSecond:0}/s, p50 {result.P50:0.00} ms, p99 {result.P99:0.00} ms{(result.Failed > 0 ? $", {result.Failed} failed: {report.FirstFailure}" : "")}{(result.Shed > 0 ? $", {result.Shed} shed" : "")}"));
        return result.PerSecond;
    }

    async Task Measure(RoundFloors floors, int round)
    {
        if (_missing.ContainsKey(Floors)) return;
        try
        {
            floors.Resume();
            foreach (var floor in await floors.Measure(round, new FloorTime(s_warmUp, plan.Measured)))
            {
                _floors.Add(floor);
                say(string.Create(CultureInfo.InvariantCulture, $"  {floor.Floor}: p50 {floor.P50:0.000} ms, p99 {floor.P99:0.000} ms, {floor.UnitsPerSecond:0} {floor.Unit}"));
            }
        }
        catch (Exception problem)
        {
            Miss(Floors, $"failed in round {round}: {problem.Message}");
        }
        finally
        {
            floors.Pause();
        }
    }

    async Task<IReadOnlyList<FailOverResult>> FailOvers()
    {
        _machines[ComparisonResult.FailOverPart] = ComparisonResult.Machine();
        IContender[] some = [.. plan.Contenders.Where(contender =>
            (contender == plan.Contenders[0] || contender is EtcdContender) && !_missing.ContainsKey(contender.Name))
            .Select(contender => FailOver.WithTimeout(contender, FailOver.DefaultTimeout))];
        try
        {
            return await new FailOver(some, Path.Combine(plan.Folder, "fail-over"), FailOver.DefaultTimeout, say)
                .Run(plan.Kills, plan.WarmUp);
        }
        catch (Exception problem)
        {
            Miss("fail-over", problem.Message);
            return [];
        }
    }

    async Task OwnBars(Func<Task> afterEach)
    {
        foreach (var bar in OwnBar.All.ExceptBy(_ownBars.Select(result => result.Source), bar => bar.Name))
        {
            try
            {
                say($"feature benchmark {bar.Name}");
                _machines[bar.Name] = ComparisonResult.Machine();
                var results = await bar.Run(Path.Combine(plan.Folder, bar.Name), say);
                _ownBars.AddRange(results);
                if (results.FirstOrDefault(result => result.IsMissing) is { } missing)
                    Miss($"a peer of feature benchmark {bar.Name}", missing.Work);
            }
            catch (Exception problem)
            {
                Miss($"feature benchmark {bar.Name}", problem.Message);
            }

            await afterEach();
        }
    }

    void Miss(string name, string why)
    {
        say($"{name} is missing: {why}");
        _missing[name] = why.Split('\n')[0].TrimEnd('\r', '.', ':');
    }
}
