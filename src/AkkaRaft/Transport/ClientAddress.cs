using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.Transport;

/// <summary>
/// The address of an ActorSystem that nobody dials: it listens on loopback, under a random name that no DNS resolves.
/// Nodes reply over its own connections.
/// </summary>
/// <remarks>
/// Without a host, Akka.Remote would listen on all interfaces and call itself <c>0.0.0.0:2552</c>. A node takes all
/// systems with one address for one peer.
/// </remarks>
internal static class ClientAddress
{
    const string Domain = ".client.invalid";
    const int RandomDigits = 16;

    public static bool Is(string? host) => host?.EndsWith(Domain, StringComparison.Ordinal) == true;

    /// <summary>The settings for a new address, within the block of a transport.</summary>
    public static string NewHocon() => $"""
        hostname = "127.0.0.1"
        port = 0
        public-hostname = "{RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true)}{Domain}"
        public-port = 0
        """;

    /// <summary>The block of a transport, with a new address if it names no host.</summary>
    /// <param name="transport">The block.</param>
    /// <param name="isClustered">The members of an Akka.Cluster must dial each other, so they never get one.</param>
    public static Config UnlessNamed(Config transport, bool isClustered) =>
        isClustered || transport.GetString("hostname", "").Length > 0
        || transport.GetString("public-hostname", "").Length > 0
            ? transport
            : ConfigurationFactory.ParseString(NewHocon()).WithFallback(transport);

    /// <inheritdoc cref="UnlessNamed(Config, bool)" path="/summary" />
    public static Config UnlessNamed(Config transport, ActorSystem system) =>
        UnlessNamed(transport, system.Settings.ProviderClass.Contains("Cluster", StringComparison.Ordinal));
}
