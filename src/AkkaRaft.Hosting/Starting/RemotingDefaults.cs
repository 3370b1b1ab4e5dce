using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Node;
using AkkaRaft.Settings;
using AkkaRaft.Sockets;

namespace AkkaRaft.Hosting.Starting;

/// <summary>What Akka.Remote needs, where the application says nothing else.</summary>
internal static class RemotingDefaults
{
    const string Provider = "akka.actor.provider";
    const string Remoting = "akka.remote.dot-netty.tcp";
    const string Detector = "akka.remote.transport-failure-detector";

    static readonly TimeSpan LongestOfNodes = TimeSpan.FromMinutes(1);

    /// <summary>Adds the settings of nodes and clients.</summary>
    public static void Add(AkkaConfigurationBuilder akka)
    {
        var defaults = new HoconBlock();
        var isClustered = IsClustered(akka);
        defaults.Set(Provider, isClustered ? "cluster" : "remote");
        defaults.Set(SocketSettings.TransportKey, $"{typeof(HostedTransport).FullName}, AkkaRaft.Hosting");
        // Closing a connection drops the messages queued for it. Raft retries its own; an application may not.
        if (HasOwnRemoting(akka))
            defaults.Set($"{Remoting}.{SocketSettings.StalledKey}", SettingText.Of(RemotingTimeout(HoconOf(akka))));
        // The host stops Akka, after the web server. By itself Akka would stop at once at a SIGTERM.
        defaults.Set("akka.coordinated-shutdown.run-by-clr-shutdown-hook", "off");
        defaults.Set("akka.coordinated-shutdown.exit-clr", "off");
        // Akka's default: the marker also keeps out what the cluster has downed.
        if (isClustered) defaults.Set(RemotingChecks.QuarantineKey, "5d");
        akka.AddHocon(defaults.ToConfig().WithFallback(Raft.RemotingConfig()), HoconAddMode.Append);
    }

    /// <summary>Lets a node listen at the address by which the first configuration knows it.</summary>
    public static void AddAddress(AkkaConfigurationBuilder akka, OptionSource options)
    {
        if (OwnAddress(options.Values, HoconOf(akka)) is not { } address) return;
        var colon = address.LastIndexOf(':');
        var defaults = new HoconBlock();
        defaults.Set($"{Remoting}.hostname", address[..colon]);
        defaults.Set($"{Remoting}.port", address[(colon + 1)..]);
        akka.AddHocon(defaults.ToConfig(), HoconAddMode.Append);
    }

    /// <summary>Warns where Akka.Cluster was set up too late for <see cref="Add"/> to see it.</summary>
    public static void Check(ActorSystem system)
    {
        var marker = system.Settings.Config.GetTimeSpan(RemotingChecks.QuarantineKey, TimeSpan.MaxValue);
        if (!system.Settings.ProviderClass.Contains("Cluster", StringComparison.Ordinal) || marker > LongestOfNodes)
            return;
        Logging.GetLogger(system, typeof(Raft)).Warning("{0}",
            $"{RemotingChecks.QuarantineKey} = {SettingText.Of(marker)}: a member that the cluster has downed may come "
            + "back after this time. Call WithRaft after WithClustering, or set it to 5d.");
    }

    /// <summary>The HOCON that the application has added until now.</summary>
    public static Config HoconOf(AkkaConfigurationBuilder akka) => akka.Configuration.GetOrElse(Config.Empty);

    static bool HasOwnRemoting(AkkaConfigurationBuilder akka) =>
        akka.ActorRefProvider.HasValue || HoconOf(akka).HasPath(Provider);

    /// <summary>The silence after which Akka.Remote itself closes a connection.</summary>
    static TimeSpan RemotingTimeout(Config hocon) =>
        hocon.GetTimeSpan($"{Detector}.acceptable-heartbeat-pause", TimeSpan.FromSeconds(120))
        + hocon.GetTimeSpan($"{Detector}.heartbeat-interval", TimeSpan.FromSeconds(4));

    static bool IsClustered(AkkaConfigurationBuilder akka) =>
        akka.ActorRefProvider.HasValue
            ? akka.ActorRefProvider.Value is ProviderSelection.Cluster
            : HoconOf(akka).GetString(Provider, "").Contains("cluster", StringComparison.OrdinalIgnoreCase);

    static string? OwnAddress(Config options, Config hocon)
    {
        var section = hocon.IsEmpty ? null : hocon.GetConfig("akka.raft");
        var all = new GivenSettings(options, ImmutableDictionary<string, string>.Empty).Over(section ?? Config.Empty);
        return all.IsEmpty || RaftSettings.Create(all).Self is not { } self || !RaftMember.IsAddress(self.Address)
            ? null
            : self.Address;
    }
}
