using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

/// <summary>
/// Many writes to a bounded map, with a report of disk and memory use. A node must catch up from a snapshot under load,
/// once without any values, and once with stale ones.
/// </summary>
internal sealed partial class LongRun(long entries, long away)
{
    const string Late = "3";
    static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>
    /// A short run takes snapshots earlier; otherwise it would have to write until the default interval.
    /// </summary>
    public MeasuredCluster Cluster => new()
    {
        ConfigOf = _ => away < Raft.DefaultConfig().GetLong("akka.raft.snapshot.entries")
            ? $"akka.raft.snapshot {{ entries = {Math.Max(away, 1000)}, trailing-entries = {away / 10} }}"
            : "",
    };

    public async Task Run(HashmapCluster cluster, ClusterClient client, CancellationToken cancellationToken)
    {
        await client.WhenCaughtUp(Late, _ => { }, s_limit, cancellationToken);
        await cluster[Late].Stop();
        await using var writers = new CountingWriters(client);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        writers.Start();
        var account = Account(cluster, client, writers.Tally, end.Token);

        var leader = (await client.FindLeader(s_limit, cancellationToken)).Node.Value;
        var compacted = await client.WaitFor(leader, "to compact its log", status => status.BaseIndex > LogIndex.Zero,
            s_limit, cancellationToken);
        Say($"the leader, node {leader}, has compacted its log up to {compacted.BaseIndex}; node {Late} returns");
        cluster[Late].Start();
        await CatchUp(cluster, client, writers.Tally, LogIndex.Zero, cancellationToken);

        await cluster[Late].Kill();
        leader = (await client.FindLeader(s_limit, cancellationToken)).Node.Value;
        var had = (await client.WaitFor(leader, "to answer", _ => true, s_limit, cancellationToken)).LastEntry.Index;
        var killedAt = writers.Tally.Acknowledged;
        Say($"kill -9 node {Late}, after {killedAt} writes; {away} more are written");
        await writers.WhenAcknowledged(killedAt + away, cancellationToken);
        // The node may have stored every entry that the leader had at the kill. A short absence does not always get
        // these compacted.
        await client.WaitFor(leader, "to compact what the node had", status => status.BaseIndex > had, s_limit,
            cancellationToken);
        Say($"node {Late} is started again");
        cluster[Late].Start();
        await CatchUp(cluster, client, writers.Tally, had, cancellationToken);

        await writers.WhenAcknowledged(entries, cancellationToken);
        await writers.Stop();
        await end.CancelAsync();
        await account;
        Say($"the end: {writers.Tally.Acknowledged} acknowledged, {writers.Tally.NotApplied} refused, {writers.Tally.Unknown} unknown");
        await Show(cluster, client, cancellationToken);
        await Compare(cluster, client, writers.Tally, cancellationToken);
    }

    async Task CatchUp(HashmapCluster cluster, ClusterClient client, WriteTally tally, LogIndex had,
        CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        var before = tally.Acknowledged;
        await cluster[Late].WhenReady(s_limit, cancellationToken);
        var ready = clock.Elapsed;
        // Read from its log output, since the status shows the leader's snapshot only until the node takes its own.
        var installed = await cluster[Late].Process!.Errors.WaitFor($"node {Late} to install the leader's snapshot",
            line => InstalledIn(line) > had.Value, s_limit, cancellationToken);
        var status = await client.WhenCaughtUp(Late, _ => { }, s_limit, cancellationToken);
        var rate = (tally.Acknowledged - before) / clock.Elapsed.TotalSeconds;
        Say($"node {Late} has caught up {clock.Elapsed.TotalSeconds:0.0} s after its start (ready after {ready.TotalSeconds:0.0} s), at {status.AppliedIndex}, under {rate:0} writes/s");
        Say($"  it continued from the leader's snapshot at {InstalledIn(installed)}");
    }

    static long? InstalledIn(string line) => Installed().Match(line) is { Success: true } found
        ? long.Parse(found.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
        : null;

    [GeneratedRegex(@"snapshot at (\d+)/\d+ installed")]
    private static partial Regex Installed();

    async Task Account(HashmapCluster cluster, ClusterClient client, WriteTally tally,
        CancellationToken cancellationToken)
    {
        var step = Math.Clamp(entries / 10, 1, 1_000_000);
        var next = step;
        var since = _clock.Elapsed;
        var before = 0L;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                var count = tally.Acknowledged;
                if (count < next) continue;
                var now = _clock.Elapsed;
                Say($"{count} entries, {(count - before) / (now - since).TotalSeconds:0} per second; {tally.NotApplied} refused, {tally.Unknown} unknown");
                await Show(cluster, client, cancellationToken);
                (before, since, next) = (count, now, (count / step * step) + step);
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    static async Task Show(HashmapCluster cluster, ClusterClient client, CancellationToken cancellationToken)
    {
        foreach (var node in cluster.Nodes.Where(node => node.IsAlive))
        {
            var status = await client.TryStatus(node.Id, TimeSpan.FromSeconds(5), cancellationToken);
            var log = status is null ? "it does not answer"
                : $"{status.Role}, log {status.BaseIndex}..{status.LastEntry.Index}, applied {status.AppliedIndex}, snapshot {status.Snapshot.Last?.Index.ToString() ?? "none"}";
            Console.WriteLine($"  node {node.Id}: {NodeFootprint.Describe(node)}; {log}");
        }
    }

    // Each node answers from its own state.
    static async Task Compare(HashmapCluster cluster, ClusterClient client, WriteTally tally,
        CancellationToken cancellationToken)
    {
        var leader = (await client.FindLeader(s_limit, cancellationToken)).Node.Value;
        var goal = await client.WaitFor(leader, "to commit", status => status.CommitIndex == status.LastEntry.Index,
            s_limit, cancellationToken);
        var maps = new Dictionary<string, List<string?>>();
        foreach (var node in cluster.Nodes)
            maps[node.Id] = [.. await Task.WhenAll(Enumerable.Range(0, CountingWriters.Keys)
                .Select(n => client.GetLocal(node.Id, CountingWriters.KeyOf(n), goal.CommitIndex)))];

        var first = maps.First().Value;
        var sum = first.Sum(value => long.Parse(value ?? "0", CultureInfo.InvariantCulture));
        var most = tally.Acknowledged + tally.Unknown;
        if (maps.Values.Any(map => !map.SequenceEqual(first)))
            throw new InvalidOperationException($"The nodes' maps differ at {goal.CommitIndex}.");
        if (sum < tally.Acknowledged || sum > most)
            throw new InvalidOperationException(
                $"{tally.Acknowledged} to {most} writes were applied, and the keys' sum is {sum}.");
        Console.WriteLine($"all nodes have the same {CountingWriters.Keys} keys at {goal.CommitIndex}, their sum is {sum}: each write was applied exactly once");
    }

    void Say(FormattableString text) =>
        Console.WriteLine($"[{_clock.Elapsed.TotalSeconds,6:0.0} s] {text.ToString(CultureInfo.InvariantCulture)}");
}
