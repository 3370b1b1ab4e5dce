using Akka.Configuration;
using Akka.Persistence;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Client;

/// <summary>The plug-ins' health check: whether a persistent actor could recover now.</summary>
/// <remarks>Anonymous callers may see its description, so the error is only in the result's exception.</remarks>
internal static class GroupHealth
{
    /// <summary>Longer than an election, and shorter than Akka's wait for the answer.</summary>
    static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <param name="groups">The groups of the journal.</param>
    /// <param name="breaker">Akka's own check, of the circuit breaker.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<PersistenceHealthCheckResult> Check(IReadOnlyList<JournalGroup> groups,
        Task<PersistenceHealthCheckResult> breaker, CancellationToken cancel)
    {
        var faults = (await Task.WhenAll(groups.Select(group => FaultOf(group, cancel))).NoContext())
            .OfType<Fault>().ToList();
        if (faults.Count == 0) return await breaker.NoContext();
        // One group's outage must not take every process out of service, since the other groups' actors still work.
        var status = faults.Count < groups.Count && faults.TrueForAll(fault => fault.Error is RaftException)
            ? PersistenceHealthStatus.Degraded
            : PersistenceHealthStatus.Unhealthy;
        return new PersistenceHealthCheckResult(status, string.Join(' ', faults.Select(fault => fault.Text).Distinct()),
            faults[0].Error, (await breaker.NoContext()).Data);
    }

    static async Task<Fault?> FaultOf(JournalGroup group, CancellationToken cancel)
    {
        var name = group.IsPart ? $" \"{group.Name}\"" : "";
        try
        {
            await group.Link.Read(PageQuery.HeadOf(""), AnswerTimeout, cancel).NoContext();
            return null;
        }
        catch (RaftException error)
        {
            return new Fault($"The persistence group{name} does not answer. The host's log has the error.", error);
        }
        catch (ConfigurationException wrongSlices)
        {
            return new Fault($"The persistence group{name} does not fit this process's settings, such as its slices. "
                + "The host's log has the error.", wrongSlices);
        }
    }

    sealed record Fault(string Text, Exception Error);
}
