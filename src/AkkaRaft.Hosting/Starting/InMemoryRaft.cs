using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>If this service is registered, each group of the host is a single node in memory.</summary>
internal sealed class InMemoryRaft
{
    bool _followsAddAkka;
    AkkaConfigurationBuilder? _applied;

    public static void AddTo(IServiceCollection services)
    {
        var inMemory = new InMemoryRaft();
        services.AddSingleton(inMemory);
        // AddAkka may still follow.
        EarlyStep.Prepend<AtStart>(services);
        if (services.LastOrDefault(service => service.ServiceType == typeof(AkkaConfigurationBuilder))
            is not { ImplementationFactory: { } configured } builder) return;
        inMemory._followsAddAkka = true;
        services.Remove(builder);
        services.AddSingleton(all => inMemory.ApplyTo((AkkaConfigurationBuilder)configured(all)));
    }

    /// <exception cref="InvalidOperationException">The ActorSystem has the application's own address.</exception>
    public void CheckApplied(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (_followsAddAkka
            || (config.GetString(OptionKeys.Host), config.GetInt(OptionKeys.Port)) == (SingleNode.Host, 0)) return;
        throw new InvalidOperationException("UseInMemoryRaft could not change the address of the ActorSystem, which "
            + "was created before the host's start. No node was started. Call UseInMemoryRaft after AddAkka.");
    }

    AkkaConfigurationBuilder ApplyTo(AkkaConfigurationBuilder akka)
    {
        if (_applied != akka) RemotingDefaults.AddInMemory(akka);
        return _applied = akka;
    }

    sealed class AtStart : EarlyStep
    {
        public AtStart(InMemoryRaft inMemory, IServiceProvider services) =>
            inMemory.ApplyTo(services.GetService<AkkaConfigurationBuilder>() ?? throw new InvalidOperationException(
                "UseInMemoryRaft has found no ActorSystem to change. Nothing was started. Call AddAkka."));
    }
}
