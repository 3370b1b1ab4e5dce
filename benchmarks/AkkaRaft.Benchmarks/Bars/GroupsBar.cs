using System.Globalization;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Floors;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// Compares three processes with many groups and three with one group: startup, threads, idle CPU, and writes over all
/// groups. Both clusters stay up; one is paused while the other writes.
/// </summary>
internal static class GroupsBar
{
    const double WantedStartSeconds = 3;
    const int WantedThreads = 60;
    const double WantedIdle = 3;
    const double WantedShare = 0.5;
    const int InFlight = 1000;

    // The groups are idle only once their leaders have spread over the processes, which begins after 30 s.
    static readonly TimeSpan s_idleWarmUp = TimeSpan.FromSeconds(60);
    static readonly TimeSpan s_firstWarmUp = TimeSpan.FromSeconds(15);
    static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(1);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, int groups, string settings)
    {
        await using var one = await GroupsCluster.Start(run, 1, settings);
        await using var many = await GroupsCluster.Start(run, groups, settings);
        run.Say($"CPU until ready: {Shown(one.StartSeconds, "0.0")} s with one group, {Shown(many.StartSeconds, "0.0")} s with {groups}; threads {Shown(one.Threads, "0")} and {Shown(many.Threads, "0")}");

        var (idle, remote) = await Idle(run, many);
        await one.WarmUp(s_firstWarmUp);
        one.Pause();
        await many.WarmUp(s_firstWarmUp);
        many.Pause();
        var ratios = new List<double>();
        for (var round = 1; round <= run.Rounds; round++)
        {
            GroupsCluster[] turns = round % 2 == 0 ? [one, many] : [many, one];
            foreach (var cluster in turns) cluster.Rates.Add(await cluster.Writes(s_warmUp, run.Measured));
            ratios.Add(many.Rates[^1] / one.Rates[^1]);
            run.Say($"round {round} of {run.Rounds}: {one.Rates[^1]:0} writes/s to one group, {many.Rates[^1]:0} to {groups}");
        }

        var (start, threads, ratio) = (many.StartSeconds.Max() - one.StartSeconds.Average(), many.Threads.Max(),
            Spread.MedianOf(ratios));
        var (rate, rateOfOne) = (Spread.MedianOf(many.Rates), Spread.MedianOf(one.Rates));
        return
        [
            new BarResult($"startup of {groups} groups in one process",
                BarRun.Text($"at most {WantedStartSeconds:0} s of CPU more than one group"),
                BarRun.Text($"{start:0.0} s of CPU more than one group"), start <= WantedStartSeconds),
            new BarResult($"threads of a process with {groups} groups", $"under {WantedThreads}",
                $"{threads}; {one.Threads.Max()} with one group", threads < WantedThreads),
            new BarResult($"CPU of a process with {groups} idle groups",
                BarRun.Text($"under {WantedIdle:0} % of a core in each process"),
                BarRun.Text($"{idle.Max():0.00} % of a core; Akka.Remote alone uses {remote:0.00} %"),
                idle.Max() < WantedIdle),
            new BarResult($"writes to {groups} groups, {InFlight} in flight in total",
                BarRun.Text($"at least {WantedShare:0.0} x those to one group"),
                BarRun.Text($"{rate:#,0}/s; {Spread.Of(ratios)!.Times} the rate of one group ({rateOfOne:#,0}/s)"),
                ratio >= WantedShare),
        ];
    }

    static async Task<(double[] Nodes, double Remote)> Idle(BarRun run, GroupsCluster many)
    {
        var address = RemotePeer.FreeAddress();
        await using var first = await FloorProcesses.Start(run.Folder, RemoteFloor.Peer, address);
        await using var second = await FloorProcesses.Start(run.Folder, RemoteFloor.Peer, RemotePeer.FreeAddress(),
            address);
        WorkerProcess[] all = [.. many.Nodes, first, second];
        await IdleBar.Points(all, s_idleWarmUp);
        var points = await IdleBar.Points(all, run.Measured * 4);
        run.Say($"idle: {Shown(points[..3], "0.00")} % of a core, Akka.Remote alone {Shown(points[3..], "0.00")} %");
        return (points[..3], points[3..].Average());
    }

    static string Shown<T>(IEnumerable<T> figures, string format) where T : IFormattable =>
        string.Join(", ", figures.Select(figure => figure.ToString(format, CultureInfo.InvariantCulture)));

    sealed class GroupsCluster(WorkerProcess[] nodes, WorkerProcess client) : IAsyncDisposable
    {
        public IReadOnlyList<WorkerProcess> Nodes => nodes;

        public double[] StartSeconds { get; private set; } = [];

        public int[] Threads { get; private set; } = [];

        public List<double> Rates { get; } = [];

        public static async Task<GroupsCluster> Start(BarRun run, int groups, string settings)
        {
            var folder = Path.Combine(run.Folder, BarRun.Text($"groups-{groups}"));
            Directory.CreateDirectory(folder);
            var port = FreePorts.InARow(3);
            var endpoints = string.Join(',',
                Enumerable.Range(1, 3).Select(id => BarRun.Text($"{id}=127.0.0.1:{port + id - 1}")));
            settings += $"\nbench.groups = {groups}";
            var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(id => Process(folder, $"node-{id}",
                "node", $"{id}", endpoints, Path.Combine(folder, $"node-{id}"), settings)));
            var started = await Task.WhenAll(nodes.Select(node => node.Cost()));
            var client = await Process(folder, "client", "client", "akkaraft", endpoints, settings);
            return new GroupsCluster(nodes, client)
                { StartSeconds = [.. started.Select(cost => cost.CpuSeconds)], Threads = [.. nodes.Select(ThreadsOf)] };
        }

        static Task<WorkerProcess> Process(string folder, string name, params IEnumerable<string> arguments) =>
            WorkerProcess.Start(Path.Combine(folder, name + ".log"), arguments);

        static int ThreadsOf(WorkerProcess node)
        {
            using var process = System.Diagnostics.Process.GetProcessById(node.Id);
            return process.Threads.Count;
        }

        public Task WarmUp(TimeSpan time) =>
            client.Run(new LoadRequest(LoadKind.Write, InFlight, Rate: 0, time, TimeSpan.FromMilliseconds(100)));

        public async Task<double> Writes(TimeSpan warmUp, TimeSpan measured)
        {
            foreach (var node in nodes) node.Resume();
            var report = await client.Run(new LoadRequest(LoadKind.Write, InFlight, Rate: 0, warmUp, measured));
            Pause();
            return report.PerSecond;
        }

        public void Pause()
        {
            foreach (var node in nodes) node.Pause();
        }

        public async ValueTask DisposeAsync()
        {
            await client.DisposeAsync();
            foreach (var node in nodes) await node.DisposeAsync();
        }
    }
}
