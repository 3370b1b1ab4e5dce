using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Applies the Development environment, which <c>WithRaft</c> cannot see, to the nodes.</summary>
internal sealed class DevelopmentDefaults : EarlyStep
{
    public DevelopmentDefaults(IServiceProvider services)
    {
        if (services.GetService<IHostEnvironment>() is { } environment && environment.IsDevelopment()
            && services.GetService<InMemoryRaft>() is null
            && services.GetService<AkkaConfigurationBuilder>() is { } akka)
            GroupStarts.UseDevelopment(akka, environment);
    }
}
