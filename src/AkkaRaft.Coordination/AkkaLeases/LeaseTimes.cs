using Akka.Configuration;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>Rejects lease timeouts with which the first crash would down a healthy cluster.</summary>
internal static class LeaseTimes
{
    const string Resolver = "akka.cluster.split-brain-resolver";

    /// <summary>
    /// The nearest duration that the group grants. A lease's constructor must not throw: in Akka's split-brain resolver
    /// that terminates the ActorSystem, and the host fails without the reason.
    /// </summary>
    public static TimeSpan InRange(TimeSpan duration) =>
        new(Math.Clamp(duration.Ticks, TimeSpan.TicksPerSecond, CoordinationMachine.LongestLockLease.Ticks));

    public static void Check(Config system, TimeSpan duration)
    {
        if (duration != InRange(duration))
            throw new ConfigurationException($"{Named(duration)}: it must be from 1s to 1m.");
        CheckResolver(system, duration);
    }

    /// <summary>
    /// While the leader's resolver waits for a dead owner's lease, the resolvers of the other members measure how long
    /// the owner has been unreachable. When that reaches their limit, they down all members.
    /// </summary>
    static void CheckResolver(Config system, TimeSpan duration)
    {
        if (system.GetString($"{Resolver}.active-strategy", "") != "lease-majority"
            || system.GetString($"{Resolver}.lease-majority.lease-implementation", "") != RaftLease.ConfigPath
            || !system.HasPath($"{Resolver}.stable-after")) return;

        var stable = system.GetTimeSpan($"{Resolver}.stable-after");
        var limit = stable + system.GetString($"{Resolver}.down-all-when-unstable", "on").ToUpperInvariant() switch
        {
            "OFF" => (TimeSpan?)null,
            // As Akka.NET derives it.
            "ON" => TimeSpan.FromSeconds(Math.Max(4, stable.TotalSeconds * 0.75)),
            _ => system.GetTimeSpan($"{Resolver}.down-all-when-unstable"),
        };
        if (limit <= duration)
            throw new ConfigurationException($"{Named(duration)}: a resolver may wait so long for a dead owner's "
                + $"lease, but the whole cluster is downed after {Seconds(limit.Value)}. Shorten it, or increase "
                + $"stable-after or down-all-when-unstable in {Resolver}: their sum must be greater.");
    }

    static string Named(TimeSpan duration) => $"{RaftLease.ConfigPath}.heartbeat-timeout = {Seconds(duration)}";

    static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s");
}
