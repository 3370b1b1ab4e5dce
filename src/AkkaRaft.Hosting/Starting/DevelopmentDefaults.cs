using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Tells the nodes of the Development environment, which <c>WithRaft</c> cannot see.</summary>
internal static class DevelopmentDefaults
{
    // The host reads its options when it is built: before any service can make the ActorSystem, which opens its port.
    public static void AddTo(IServiceCollection services) => services.AddOptions<HostOptions>()
        .Configure<IServiceProvider>((_, all) =>
        {
            if (all.GetService<IHostEnvironment>() is { } environment && environment.IsDevelopment()
                && all.GetService<InMemoryRaft>() is null && all.GetService<AkkaConfigurationBuilder>() is { } akka)
                GroupStarts.UseDevelopment(akka, environment);
        });
}
