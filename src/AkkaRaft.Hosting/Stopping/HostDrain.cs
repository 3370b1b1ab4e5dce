using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Hosting.Stopping;

/// <summary>
/// Delays shutdown while load balancers move away. Then the web server, the node and Akka stop in turn.
/// </summary>
internal sealed class HostDrain(RaftHostingOptions options, IServiceProvider services, ILogger<HostDrain> log,
    TimeProvider? time = null) : IHostedLifecycleService, IDisposable
{
    readonly CancellationTokenSource _over = new();

    volatile bool _isDraining;

    /// <summary>In an HTTP request, returns the token that ends a change feed with the drain; otherwise null.</summary>
    public static AsyncLocal<Func<CancellationToken>?> BeginFeed { get; } = new();

    /// <summary>Whether the host has been asked to stop.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>Cancelled when the drain time is over, and the web server is about to stop.</summary>
    public CancellationToken Over => _over.Token;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        // Services stop in the opposite order. The web server's type is internal to ASP.NET Core.
        var started = services.GetServices<IHostedService>().ToList();
        var web = started.FindIndex(service => service.GetType().Name == "GenericWebHostService");
        if (web >= 0 && web < started.FindIndex(service => service is AkkaHostedService))
            log.LogWarning("AddAkka was called after the web server was registered: the node stops first, and the last "
                + "requests fail. Use WebApplication.CreateBuilder, or call AddAkka before ConfigureWebHostDefaults.");
        return Task.CompletedTask;
    }

    /// <summary>Waits for the drain time. The host calls this before any service stops.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        _isDraining = true;
        if (options.DrainTime > TimeSpan.Zero)
            log.LogInformation("The host is not ready any more. It answers for another {DrainTime}.",
                options.DrainTime);
        await Task.Delay(options.DrainTime, time ?? TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // the shutdown timeout may expire first
        await _over.CancelAsync().NoContext();
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _over.Dispose();
}
