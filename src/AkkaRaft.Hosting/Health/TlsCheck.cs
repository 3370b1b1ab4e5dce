using Akka.Hosting;
using AkkaRaft.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Health;

/// <summary>
/// Is Degraded while the process accepts plain connections beside a secret, its certificate is about to expire, or a
/// file of TLS cannot be used.
/// </summary>
/// <remarks>
/// It is not part of readiness. The certificates of a cluster often expire together, and all nodes would then leave the
/// load balancer although they still work.
/// </remarks>
internal sealed class TlsCheck : IAkkaHealthCheck
{
    public static void Add(AkkaConfigurationBuilder akka) =>
        akka.WithHealthCheck("raft-tls", new TlsCheck(), HealthStatus.Degraded, ["raft", "tls"]);

    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context,
        CancellationToken cancellationToken) =>
        Task.FromResult(CertificateWatch.ProblemOf(context.ActorSystem) is { } problem
            ? HealthCheckResult.Degraded(problem)
            : HealthCheckResult.Healthy());
}
