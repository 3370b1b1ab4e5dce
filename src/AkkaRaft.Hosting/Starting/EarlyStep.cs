using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace AkkaRaft.Hosting.Starting;

/// <summary>A step of the host's start that must precede the ActorSystem, which opens a port.</summary>
/// <remarks>
/// A step works in its constructor, because that of any later validator or service may create the ActorSystem. It is
/// both, since Microsoft.Extensions.Hosting 11 creates the validators first, and older versions the services.
/// Akka.Hosting.TestKit brings an older version.
/// </remarks>
internal abstract class EarlyStep : IAsyncStartupValidator, IHostedService
{
    /// <summary>Adds a step before all that were added so far.</summary>
    public static void Prepend<TStep>(IServiceCollection services, params object[] arguments) where TStep : EarlyStep
    {
        services.AddSingleton(all => ActivatorUtilities.CreateInstance<TStep>(all, arguments));
        services.Insert(0, ServiceDescriptor.Singleton<IAsyncStartupValidator>(all => all.GetRequiredService<TStep>()));
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(all => all.GetRequiredService<TStep>()));
    }

    public Task ValidateAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
