using System.Net;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>Retries operations, since a busy machine may have an election at any moment.</summary>
internal static class Patiently
{
    public static Task Put(ClusterClient client, string key, string json) =>
        Do($"a write of {key}", () => client.Put(key, json));

    /// <summary>Linearizable; null if there is no such key.</summary>
    public static Task<string?> Get(ClusterClient client, string key) => Do($"a read of {key}", () => client.Get(key));

    /// <summary>For a request that may be repeated. A cold service can need more than its timeout for it.</summary>
    public static Task<HttpResponseMessage> Post(HttpClient http, string url) =>
        Eventually.Holds($"an answer to {url}", () => http.PostAsync(url, null),
            answer => IsFinal(answer.StatusCode));

    /// <summary>Whether the service has given an answer that a retry would not change.</summary>
    public static bool IsFinal(HttpStatusCode status) =>
        status is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout);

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
                return new Attempt<T>(default, failed.Message);
            }
        }, attempt => attempt.Failure is null);
        return done.Result!;
    }

    sealed record Attempt<T>(T? Result, string? Failure);
}
