using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Commands;

/// <summary>The settings of a command's ActorSystem: those of the service, without a cluster and extensions.</summary>
internal static class CommandSetup
{
    /// <summary>An extension may start actors or a server, as Akka.Management does.</summary>
    const string NoExtensions = "akka.extensions = []";

    /// <summary>A log would mix with the command's results.</summary>
    const string NoLog = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.log-config-on-start = off
        """;

    /// <summary>For a system that the application creates before the host's start. It opens no port.</summary>
    public static BootstrapSetup Inert => BootstrapSetup.Create().WithConfig(NoLog);

    public static BootstrapSetup Offline(AkkaConfigurationBuilder akka) =>
        Of(akka, ProviderSelection.Local.Instance, NoLog);

    public static BootstrapSetup Client(AkkaConfigurationBuilder akka) =>
        Of(akka, ProviderSelection.Remote.Instance, $"{NoLog}\n{OptionKeys.Tcp} {{\n{ClientAddress.NewHocon()}\n}}");

    public static BootstrapSetup Node(AkkaConfigurationBuilder akka) => Of(akka, ProviderSelection.Remote.Instance, "");

    /// <summary>
    /// Replaces the settings that Akka.Hosting would give the system. <c>AddHocon</c> would not do, because the
    /// extensions of <c>WithExtension</c> are put before all HOCON.
    /// </summary>
    public static void Use(AkkaConfigurationBuilder akka, BootstrapSetup setup)
    {
        foreach (var earlier in akka.Setups.OfType<BootstrapSetup>().ToList()) akka.Setups.Remove(earlier);
        akka.Setups.Add(setup);
    }

    static BootstrapSetup Of(AkkaConfigurationBuilder akka, ProviderSelection provider, string overrides)
    {
        var name = provider is ProviderSelection.Local ? "local" : "remote";
        var config = ConfigurationFactory.ParseString($"akka.actor.provider = {name}\n{NoExtensions}\n{overrides}")
            .WithFallback(RemotingDefaults.HoconOf(akka));
        if (provider is ProviderSelection.Remote && RemotingDefaults.IsClustered(akka))
            config = config.WithFallback(ClusterDefaults());
        return BootstrapSetup.Create().WithConfig(config).WithActorRefProvider(provider);
    }

    /// <summary>
    /// What the cluster's provider would add. It has the serializer of Akka.Delivery, whose queues are in the journal.
    /// </summary>
    static Config ClusterDefaults() =>
        ConfigurationFactory.FromResource("Akka.Cluster.Configuration.Cluster.conf", Assembly.Load("Akka.Cluster"));
}
