using System.Diagnostics;
using System.Globalization;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Etcd;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// Measures the time from a kill -9 of the leader to the next acknowledged write. Contenders take turns, so that other
/// load on this machine affects all alike. <c>lowerTimeout</c> is their lower election timeout, in milliseconds.
/// </summary>
internal sealed class FailOver(IReadOnlyList<IContender> contenders, string folder, int lowerTimeout,
    Action<string> say)
{
    public const int DefaultTimeout = 600;

    const int Heartbeat = 100;

    static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(400);
    static readonly TimeSpan s_before = TimeSpan.FromSeconds(2);
    static readonly TimeSpan s_after = TimeSpan.FromSeconds(4);
    static readonly TimeSpan s_latest = TimeSpan.FromMilliseconds(2 * Heartbeat);
    static readonly TimeSpan s_slice = TimeSpan.FromMilliseconds(100);

    /// <summary>With many groups, one write for each: the slowest one then shows when the last group serves.</summary>
    public int InFlight { get; init; } = 1;

    public bool HasTimeline { get; init; } = true;

    /// <summary>How long writes go on after the killed node is back.</summary>
    public TimeSpan Recovery { get; init; } = s_before;

    /// <summary>The upper timeout is twice the lower one.</summary>
    public static IContender WithTimeout(IContender contender, int lower) => contender switch
    {
        RaftContender => new RaftContender(contender.Name, string.Create(CultureInfo.InvariantCulture,
            $"akka.raft {{ heartbeat-interval = {Heartbeat}ms, election-timeout-min = {lower}ms, election-timeout-max = {2 * lower}ms }}")),
        EtcdContender => new EtcdContender(Heartbeat, lower),
        DotNextContender { FollowersFlush: var flush } => new DotNextContender(flush, lower, 2 * lower),
        _ => contender,
    };

    public async Task<IReadOnlyList<FailOverResult>> Run(int kills, TimeSpan warmUp)
    {
        List<Victim> victims = [.. contenders.Select(contender => new Victim(contender))];
        try
        {
            foreach (var victim in victims)
            {
                say($"starts and warms up {victim.Contender.Title}, to kill its leader");
                await Try(victim, async () =>
                {
                    victim.Running = await RunningContender.Start(victim.Contender,
                        Path.Combine(folder, victim.Contender.Name));
                    await victim.Running.WarmUp(warmUp, inFlight: 100);
                });
            }

            for (var kill = 1; kill <= kills; kill++)
            {
                foreach (var victim in victims) await Try(victim, () => Kill(victim, $"{kill} of {kills}"));
            }

            foreach (var victim in victims.Where(_ => HasTimeline))
                await Try(victim, async () => victim.Timeline = await Timeline(victim.Running!));
            return [.. victims.Select(victim =>
                new FailOverResult(victim.Contender.Name, lowerTimeout, victim.Times, victim.Timeline)
                { Failure = victim.Failure })];
        }
        finally
        {
            foreach (var victim in victims) await (victim.Running?.DisposeAsync() ?? ValueTask.CompletedTask);
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        }
    }

    // A contender that fails keeps its results.
    async Task Try(Victim victim, Func<Task> what)
    {
        if (victim.Failure is not null) return;
        try
        {
            await what();
        }
        catch (Exception problem)
        {
            victim.Failure = problem.Message.Split('\n')[0];
            say($"{victim.Contender.Title}: {problem.Message}");
        }
    }

    async Task Kill(Victim victim, string number)
    {
        victim.Times.Add(await Gap(victim.Running!));
        say(string.Create(CultureInfo.InvariantCulture,
            $"{victim.Contender.Title}, kill {number}: {victim.Times[^1]:0} ms"));
    }

    // The slowest write is the one that waited for the next leader. The first answer after the kill may be a late one
    // of the old leader. No run is discarded for being short.
    async Task<double> Gap(RunningContender contender)
    {
        while (true)
        {
            var (killed, report) = await KillUnderLoad(contender, InFlight, s_short, 2 * s_short);
            if (report.Failed > 0) return double.PositiveInfinity;
            if (report.SlowestEndedAt > killed) return (report.SlowestEndedAt - killed) / 1000d;
            say($"{contender.Contender.Title} stalled before the kill for longer than after it. Once more");
        }
    }

    async Task<IReadOnlyList<TimelinePoint>> Timeline(RunningContender contender)
    {
        var (killed, report) = await KillUnderLoad(contender, inFlight: 100, s_before, s_after);
        var slice = (long)s_slice.TotalMicroseconds;
        var first = -(long)(s_before / s_slice);
        var counts = new int[(int)((s_before + s_after - s_latest) / s_slice)];
        foreach (var at in report.AcknowledgedAt)
        {
            var place = (long)Math.Floor((double)(at - killed) / slice) - first;
            if (place >= 0 && place < counts.Length) counts[place]++;
        }

        return [.. counts.Select((count, place) =>
            new TimelinePoint((first + place) * s_slice.TotalSeconds, count / s_slice.TotalSeconds))];
    }

    // In microseconds of the machine's clock, which the client reads too.
    async Task<(long Killed, LoadReport Report)> KillUnderLoad(RunningContender contender, int inFlight,
        TimeSpan before, TimeSpan after)
    {
        var writes = contender.Client.Run(
            new LoadRequest(LoadKind.Write, inFlight, 0, TimeSpan.Zero, before + after) { KeepTimes = true });
        // Kill at a random phase of the heartbeat interval.
        await Task.Delay(before + Random.Shared.NextDouble() * s_latest);
        var leader = await contender.Cluster.Leader();
        var killed = LoadRunner.Microseconds(Stopwatch.GetTimestamp());
        contender.Cluster.Kill(leader);
        var report = await writes;
        await contender.Cluster.Restart(leader);
        await contender.Client.Run(new LoadRequest(LoadKind.Write, 1, 0, Recovery, TimeSpan.Zero));
        return (killed, report);
    }

    sealed class Victim(IContender contender)
    {
        public IContender Contender => contender;

        public RunningContender? Running { get; set; }

        public List<double> Times { get; } = [];

        public IReadOnlyList<TimelinePoint> Timeline { get; set; } = [];

        public string? Failure { get; set; }
    }
}
