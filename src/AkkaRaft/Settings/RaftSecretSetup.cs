using Akka.Actor;
using Akka.Actor.Setup;

namespace AkkaRaft;

/// <summary>
/// Gives an ActorSystem without a host its cluster's secret, or a token (docs/security.md). It is no HOCON setting,
/// because Akka can log its configuration. The environment variable <c>AKKARAFT_SECRET</c> overrides it.
/// </summary>
/// <remarks>
/// <c>ActorSystem.Create("orders", BootstrapSetup.Create().WithConfig(config).And(new RaftSecretSetup(secret)))</c>
/// </remarks>
public sealed class RaftSecretSetup : Setup
{
    /// <summary>Creates the setup.</summary>
    /// <param name="secret">A list of secrets, tokens and <c>none</c>, or the path of a file with such a list.</param>
    public RaftSecretSetup(string secret)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(secret);
        Secret = secret;
    }

    /// <summary>Marks a test's system on loopback, which ignores the application's secret and certificates.</summary>
    internal static RaftSecretSetup Ignored { get; } = new("none");

    internal string Secret { get; }

    internal static RaftSecretSetup? Of(ActorSystem system) =>
        system.Settings.Setup.Get<RaftSecretSetup>() is { HasValue: true } given ? given.Value : null;
}
