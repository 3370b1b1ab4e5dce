using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>Reports whether this process could acquire a lease, so that a fault shows before a partition.</summary>
internal sealed class LeaseHealthCheck : IAkkaHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context,
        CancellationToken cancellationToken) =>
        await SystemLeases.Of(context.ActorSystem).Configured().Trial.WhyNot(cancellationToken).NoContext() is { } why
            ? new HealthCheckResult(context.Registration.FailureStatus, why)
            : HealthCheckResult.Healthy();
}
