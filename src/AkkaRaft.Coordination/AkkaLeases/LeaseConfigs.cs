using Akka.Configuration;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>Loads hocon/lease*.conf. Each call parses again, since Akka's merges can modify a config.</summary>
internal static class LeaseConfigs
{
    public static Config Defaults => Read("lease");

    public static Config Users => Read("lease-cluster");

    public static Config FastFailover => Read("lease-fast-failover");

    static Config Read(string name) =>
        ConfigurationFactory.FromResource<RaftLease>($"AkkaRaft.Coordination.{name}.conf");
}
