using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Adds the Akka.Remote settings that nodes and clients need, unless the application sets them.</summary>
internal static class RemotingDefaults
{
    const string Provider = "akka.actor.provider";
    const string Remoting = OptionKeys.Tcp;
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
        // The host stops Akka, after the web server. On its own, Akka would stop immediately at SIGTERM.
        defaults.Set("akka.coordinated-shutdown.run-by-clr-shutdown-hook", "off");
        defaults.Set("akka.coordinated-shutdown.exit-clr", "off");
        // Keep Akka's default, because the quarantine marker also keeps downed members out.
        if (isClustered) defaults.Set(RemotingChecks.QuarantineKey, "5d");
        akka.AddHocon(defaults.ToConfig().WithFallback(Raft.RemotingConfig()), HoconAddMode.Append);
    }

    /// <summary>Adds the address, the secret and TLS that the options of a node or client give.</summary>
    /// <returns>Their errors.</returns>
    public static IReadOnlyList<string> AddOptions(AkkaConfigurationBuilder akka, OptionSource options,
        RaftSettings? node)
    {
        var remoting = new RemotingOptions(options, HoconOf(akka), node);
        List<string> errors =
            [.. remoting.Errors(), .. HostedSecret.Add(akka, options.Secret, options.PathOf(OptionKeys.Secret))];
        if (errors.Count > 0) return errors;
        if (!remoting.Given.IsEmpty) akka.AddHocon(remoting.Given, HoconAddMode.Prepend);
        if (!remoting.Defaults.IsEmpty) akka.AddHocon(remoting.Defaults, HoconAddMode.Append);
        return errors;
    }

    /// <summary>Forces a free port on loopback without TLS, overriding the application.</summary>
    public static void AddInMemory(AkkaConfigurationBuilder akka)
    {
        var local = new HoconBlock();
        foreach (var key in (string[])[OptionKeys.BindHost, OptionKeys.Host]) local.Set(key, SingleNode.Host);
        foreach (var key in (string[])[OptionKeys.BindPort, OptionKeys.Port]) local.Set(key, "0");
        local.Set($"{Remoting}.applied-adapters", []);
        akka.AddHocon(local.ToConfig(), HoconAddMode.Prepend);
        akka.AddSetup(RaftSecretSetup.Ignored);
        // A test's first request meets a cold process, often on a busy build machine.
        akka.AddHocon("akka.raft.client.request-timeout = 30s", HoconAddMode.Append);
    }

    /// <summary>Warns where Akka.Cluster was set up too late for <see cref="Add"/> to see it.</summary>
    public static void Check(ActorSystem system)
    {
        var marker = system.Settings.Config.GetTimeSpan(RemotingChecks.QuarantineKey, TimeSpan.MaxValue);
        if (!system.Settings.ProviderClass.Contains("Cluster", StringComparison.Ordinal) || marker > LongestOfNodes)
            return;
        Logging.GetLogger(system, typeof(Raft)).Warning("{0}",
            $"{RemotingChecks.QuarantineKey} = {SettingText.Of(marker)}: a member that the cluster has downed may come "
            + "back after this time. Call WithClustering before you add a Raft group, or set it to 5d.");
    }

    /// <summary>The HOCON that the application has added until now.</summary>
    public static Config HoconOf(AkkaConfigurationBuilder akka) => akka.Configuration.GetOrElse(Config.Empty);

    /// <summary>Whether our transport would give peers no address at which they can reach it.</summary>
    public static bool AdvertisesNoHost(Config system) => IsOurTransport(system)
        && (system.GetString(OptionKeys.Host, "") is { Length: > 0 } host ? host
            : system.GetString(OptionKeys.BindHost, "")) is "" or "0.0.0.0" or "::";

    /// <summary>The <c>host:port</c> that the settings advertise. A part that they leave open is empty.</summary>
    public static string AddressIn(Config hocon)
    {
        return $"{FirstOf(OptionKeys.Host, OptionKeys.BindHost)}:{FirstOf(OptionKeys.Port, OptionKeys.BindPort)}";

        string? FirstOf(params string[] keys) =>
            keys.Select(key => hocon.GetString(key, "")).FirstOrDefault(value => value is not (null or "" or "0"));
    }

    /// <summary>Another transport may have its own kind of address.</summary>
    public static bool IsOurTransport(Config system) =>
        system.GetString(SocketSettings.TransportKey, "").Contains(nameof(HostedTransport), StringComparison.Ordinal);

    static bool HasOwnRemoting(AkkaConfigurationBuilder akka) =>
        akka.ActorRefProvider.HasValue || HoconOf(akka).HasPath(Provider);

    /// <summary>The silence after which Akka.Remote itself closes a connection.</summary>
    static TimeSpan RemotingTimeout(Config hocon) =>
        hocon.GetTimeSpan($"{Detector}.acceptable-heartbeat-pause", TimeSpan.FromSeconds(120))
        + hocon.GetTimeSpan($"{Detector}.heartbeat-interval", TimeSpan.FromSeconds(4));

    public static bool IsClustered(AkkaConfigurationBuilder akka) =>
        akka.ActorRefProvider.HasValue
            ? akka.ActorRefProvider.Value is ProviderSelection.Cluster
            : HoconOf(akka).GetString(Provider, "").Contains("cluster", StringComparison.OrdinalIgnoreCase);
}
