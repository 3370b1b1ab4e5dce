using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Refuses invalid settings before the host starts the ActorSystem, which opens a port.</summary>
/// <remarks>An options type without values, since the host validates options before it starts any service.</remarks>
internal sealed class SettingsCheck
{
    public static void AddTo(IServiceCollection services) => services.AddOptions<SettingsCheck>()
        .Configure<IServiceProvider>((_, all) =>
        {
            if (all.GetService<AkkaConfigurationBuilder>() is { } akka) GroupStarts.Validate(akka);
        })
        .ValidateOnStart();
}
