using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;

namespace AkkaRaft.AspNetCore;

/// <summary>Adds all that a web service with a Raft group needs to its request pipeline.</summary>
public static class RaftEndpointExtensions
{
    /// <summary>
    /// Calls <see cref="RaftApplicationExtensions.UseRaft"/>, and serves the health checks with the tags <c>live</c>
    /// and <c>ready</c> at <c>/live</c> and <c>/ready</c>.
    /// </summary>
    /// <remarks>Probes do not sign in, so both endpoints allow anonymous callers. They print only the status.</remarks>
    /// <param name="app">The application. Call this after handlers of other errors.</param>
    /// <returns>For further conventions of the two endpoints.</returns>
    /// <inheritdoc cref="RaftApplicationExtensions.UseRaft" path="/exception" />
    public static IEndpointConventionBuilder MapRaft(this WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        app.UseRaft();
        var probes = app.MapGroup("");
        foreach (var tag in (string[])["live", "ready"])
            probes.MapHealthChecks($"/{tag}", new HealthCheckOptions { Predicate = check => check.Tags.Contains(tag) });
        return probes.AllowAnonymous();
    }
}
