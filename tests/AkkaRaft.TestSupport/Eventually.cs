using System.Diagnostics;

namespace AkkaRaft.TestSupport;

internal static class Eventually
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>Polls with backoff. The <see cref="TimeoutException"/> contains the last answer.</summary>
    public static async Task<T> Holds<T>(string what, Func<Task<T>> ask, Func<T, bool> wanted,
        TimeSpan? patience = null)
    {
        var limit = patience ?? s_patience;
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var answer = await ask();
            if (wanted(answer)) return answer;
            var passed = Stopwatch.GetElapsedTime(started);
            if (passed > limit)
                throw new TimeoutException(
                    $"Waited {limit.TotalSeconds:0} s without success for: {what}. The last answer: "
                    + (answer is IEnumerable<object> items ? string.Join("; ", items) : $"{answer}"));
            await Task.Delay(Math.Clamp((int)passed.TotalMilliseconds / 10, 5, 50));
        }
    }

    public static Task Holds(string what, Func<Task<bool>> look, TimeSpan? patience = null) =>
        Holds(what, look, found => found, patience);

    public static Task Holds(string what, Func<bool> look, TimeSpan? patience = null) =>
        Holds(what, () => Task.FromResult(look()), patience);

    /// <summary>Repeats a state check that has skipped a slow replica. A divergence is returned at once.</summary>
    public static Task<RaftStateCheck> ChecksAllReplicas(Func<Task<RaftStateCheck>> verify,
        TimeSpan? patience = null) =>
        Holds("a check of all replicas", verify, one => one.Divergence is not null || one.Skipped.Count == 0, patience);
}
