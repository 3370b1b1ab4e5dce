using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Applies the Development environment, which <c>WithRaft</c> cannot see, to the nodes. It is the host's first service,
/// because the constructor of any other may create the ActorSystem, which opens its port.
/// </summary>
internal sealed class DevelopmentDefaults : IHostedService
{
    public DevelopmentDefaults(IServiceProvider services)
    {
        if (services.GetService<IHostEnvironment>() is { } environment && environment.IsDevelopment()
            && services.GetService<InMemoryRaft>() is null
            && services.GetService<AkkaConfigurationBuilder>() is { } akka)
            GroupStarts.UseDevelopment(akka, environment);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
