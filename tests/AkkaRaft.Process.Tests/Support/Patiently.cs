using System.Net;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>
/// Retries operations, since a busy machine may have an election at any moment. A retry can also hide a spurious error
/// of the product, so each is written to the test's output, and <c>./build.sh test</c> counts them in its summary.
/// </summary>
internal static class Patiently
{
    static readonly AsyncLocal<ITestOutputHelper> s_output = new();

    /// <summary>For the rest of the calling test.</summary>
    public static ITestOutputHelper ReportsTo(ITestOutputHelper output) => s_output.Value = output;

    public static Task Put(ClusterClient client, string key, string json) =>
        Do($"a write of {key}", () => client.Put(key, json));

    /// <summary>Linearizable; null if there is no such key.</summary>
    public static Task<string?> Get(ClusterClient client, string key) => Do($"a read of {key}", () => client.Get(key));

    /// <summary>For a request that may be repeated. A cold service can need more than its timeout for it.</summary>
    public static Task<HttpResponseMessage> Post(HttpClient http, string url) =>
        Eventually.Holds($"an answer to {url}", () => http.PostAsync(url, null),
            answer => IsFinal(answer.StatusCode, url));

    /// <summary>Whether the service has given an answer that a retry would not change. Reports any other.</summary>
    public static bool IsFinal(HttpStatusCode status, string what)
    {
        if (status is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout)) return true;
        ReportRetry($"{status}", what);
        return false;
    }

    public static async Task ReplicasAreEqual(RaftClient client, TimeSpan timeout)
    {
        var check = await Eventually.ChecksAllReplicas(
            () => Do("a state check", () => client.Verify(timeout)), timeout);
        check.AreAllEqual.ShouldBeTrue($"{check}");
    }

    public static async Task<T> Do<T>(string what, Func<Task<T>> once)
    {
        var done = await Eventually.Holds(what, async () =>
        {
            try
            {
                return new Attempt<T>(await once(), null);
            }
            catch (RaftException failed)
            {
                ReportRetry(failed.GetType().Name, $"{what}: {failed.Message}");
                return new Attempt<T>(default, failed.Message);
            }
        }, attempt => attempt.Failure is null);
        return done.Result!;
    }

    static void ReportRetry(string cause, string what) =>
        (s_output.Value ?? throw new InvalidOperationException($"Only a {nameof(ClusterTest)} may retry {what}."))
            .WriteLine($"retry after {cause} of {what}");

    sealed record Attempt<T>(T? Result, string? Failure);
}
