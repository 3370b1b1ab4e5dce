using AkkaRaft.Hosting;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Hosting.Stopping;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AkkaRaft.AspNetCore;

/// <summary>Adds AkkaRaft to the request pipeline of an ASP.NET Core application.</summary>
public static class RaftApplicationExtensions
{
    /// <summary>Maps Raft failures to HTTP responses, and drains clients from a stopping host.</summary>
    /// <remarks>
    /// <para>An <see cref="IRaftFailure"/> that an endpoint does not catch becomes problem details: 503 with
    /// <c>Retry-After</c> where definitely nothing was changed, 504 where that is not known, and 500 where a retry
    /// would not help. Once a command of the request may be applied, a later failure is a 504. The member
    /// <c>outcome</c> is <c>not_applied</c>, <c>applied</c> or <c>unknown</c>.</para>
    /// <para>A handler's <see cref="RequestRefusedException"/> becomes 422 with its message. An idempotency key that is
    /// invalid gives 400, and one that came with another command 422.</para>
    /// <para>While the host drains, answers carry <c>Connection: close</c>. Then event streams and web sockets end:
    /// their <c>HttpContext.RequestAborted</c> is cancelled.</para>
    /// </remarks>
    /// <param name="app">The application. Call this before its endpoints, and after handlers of other errors.</param>
    /// <exception cref="InvalidOperationException"><c>AddRaft</c> was not called.</exception>
    /// <exception cref="RaftSettingsException">The drain time takes all the time that the host has to stop.</exception>
    public static IApplicationBuilder UseRaft(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var services = app.ApplicationServices;
        if (services.GetService<RaftHostingOptions>() is not { } options)
            throw new InvalidOperationException("MapRaft and UseRaft need the services of AddRaft. Call "
                + "builder.AddRaft<TMachine>() or builder.Services.AddRaft() before builder.Build().");
        Check(options.DrainTime, services.GetRequiredService<IOptions<HostOptions>>().Value,
            services.GetRequiredService<ILogger<HostDrain>>());
        return app.UseMiddleware<RaftMiddleware>();
    }

    static void Check(TimeSpan drain, HostOptions host, ILogger log)
    {
        if (host.ShutdownTimeout != Timeout.InfiniteTimeSpan && drain >= host.ShutdownTimeout)
            throw EarlyRefusal.Of($"DrainTime = {drain}: it must be shorter than HostOptions.ShutdownTimeout = "
                + $"{host.ShutdownTimeout}, or the node would have no time to stop.");
        if (host.ServicesStopConcurrently)
            log.LogWarning("HostOptions.ServicesStopConcurrently is on: the node does not wait for the web server, and "
                + "the last requests fail. Turn it off.");
    }
}
