using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>Shows whether this process could acquire a lease, before a partition does.</summary>
internal sealed class LeaseHealthCheck : IAkkaHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context,
        CancellationToken cancellationToken) =>
        await SystemLeases.Of(context.ActorSystem).Configured().Trial.WhyNot(cancellationToken).NoContext() is { } why
            ? new HealthCheckResult(context.Registration.FailureStatus, why)
            : HealthCheckResult.Healthy();
}
