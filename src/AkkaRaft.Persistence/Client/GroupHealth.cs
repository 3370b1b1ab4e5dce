using Akka.Persistence;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Client;

/// <summary>The plug-ins' health check: whether a persistent actor could recover now.</summary>
internal static class GroupHealth
{
    /// <summary>Longer than an election, and shorter than Akka's wait for the answer.</summary>
    static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <param name="link">The connection to the group.</param>
    /// <param name="breaker">Akka's own check, of the circuit breaker.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<PersistenceHealthCheckResult> Check(GroupLink link,
        Task<PersistenceHealthCheckResult> breaker, CancellationToken cancel)
    {
        try
        {
            await link.Read(PageQuery.HeadOf(""), AnswerTimeout, cancel).NoContext();
            return await breaker.NoContext();
        }
        catch (RaftException error)
        {
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy,
                $"The persistence group does not answer: {error.Message}", error, (await breaker.NoContext()).Data);
        }
    }
}
