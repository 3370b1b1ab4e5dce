using System.Diagnostics;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

internal static class StatusWatch
{
    static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);
    static readonly TimeSpan s_answerTime = TimeSpan.FromSeconds(2);

    /// <exception cref="TimeoutException">The status was not as wanted in time.</exception>
    public static Task<RaftStatus> WaitFor(
        this ClusterClient client, string node, string what, Func<RaftStatus, bool> wanted, TimeSpan limit,
        CancellationToken cancellationToken) =>
        client.WaitFor(node, what, status => Task.FromResult(wanted(status)), limit, cancellationToken);

    /// <summary>
    /// Until the node's log has reached a recent commit index of the leader, and the node has applied that index. The
    /// goal stops moving in between: under full load even a follower that was never away can lag in applying.
    /// </summary>
    /// <exception cref="TimeoutException">It did not in time.</exception>
    public static Task<RaftStatus> WhenCaughtUp(
        this ClusterClient client, string node, Action<RaftStatus> seen, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var goal = LogIndex.Zero;
        return client.WaitFor(node, "to catch up", async status =>
        {
            seen(status);
            if (goal > LogIndex.Zero && status.LastEntry.Index >= goal) return status.AppliedIndex >= goal;
            var leader = (status.Leader ?? (await client.FindLeader(limit, cancellationToken)).Node).Value;
            goal = (await client.TryStatus(leader, s_answerTime, cancellationToken))?.CommitIndex ?? goal;
            return false;
        }, limit, cancellationToken);
    }

    static async Task<RaftStatus> WaitFor(
        this ClusterClient client, string node, string what, Func<RaftStatus, Task<bool>> wanted, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(s_interval);
        RaftStatus? last = null;
        while (clock.Elapsed < limit)
        {
            if (await client.TryStatus(node, s_answerTime, cancellationToken) is { } status)
            {
                if (await wanted(status)) return status;
                last = status;
            }

            await timer.WaitForNextTickAsync(cancellationToken);
        }

        throw new TimeoutException($"Waited {limit.TotalSeconds:0} s without success for node {node} {what}. Its last status: {last?.ToString() ?? "nothing"}.");
    }
}
