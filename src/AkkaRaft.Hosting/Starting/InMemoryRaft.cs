using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>A marker service: if it is registered, each group of the host is a single node in memory.</summary>
internal sealed class InMemoryRaft
{
    /// <exception cref="InvalidOperationException"><c>AddAkka</c> has not been called.</exception>
    public static void AddTo(IServiceCollection services)
    {
        if (services.LastOrDefault(service => service.ServiceType == typeof(AkkaConfigurationBuilder))
            is not { ImplementationFactory: { } configured } builder)
            throw new InvalidOperationException("UseInMemoryRaft has found no ActorSystem to change. Call it after "
                + "AddAkka.");
        services.Remove(builder);
        services.AddSingleton(new InMemoryRaft());
        services.AddSingleton(all =>
        {
            var akka = (AkkaConfigurationBuilder)configured(all);
            RemotingDefaults.AddInMemory(akka);
            return akka;
        });
    }
}
