using System.Diagnostics.CodeAnalysis;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>Reports whether this process could acquire a lease, so that a fault shows before a partition.</summary>
/// <remarks>Anonymous callers may see its description, so the error is only in the result's exception.</remarks>
internal sealed class LeaseHealthCheck : IAkkaHealthCheck
{
    [SuppressMessage("Design", "CA1031", Justification = "Any failure is the check's result.")]
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context,
        CancellationToken cancellationToken)
    {
        try
        {
            await SystemLeases.Of(context.ActorSystem).Configured().Trial.Check(cancellationToken).NoContext();
            return HealthCheckResult.Healthy();
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new HealthCheckResult(context.Registration.FailureStatus,
                $"{LeaseTrial.Consequence} The host's log has the error.", error);
        }
    }
}
