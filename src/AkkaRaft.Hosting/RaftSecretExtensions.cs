using Akka.Hosting;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Hosting;

/// <summary>The cluster's secret in a process without a Raft group.</summary>
public static class RaftSecretExtensions
{
    /// <summary>
    /// Protects this ActorSystem's port with the cluster's secret. Each member of an Akka.Cluster needs that, even a
    /// bare seed node. <c>WithRaft</c> and <c>WithRaftClient</c> do it themselves.
    /// </summary>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="secret">As <see cref="RaftRemotingOptions.Secret"/>. Null if <c>AKKARAFT_SECRET</c> has it, or the
    /// process listens on loopback.</param>
    /// <exception cref="RaftSettingsException">The process has another secret already.</exception>
    public static AkkaConfigurationBuilder WithRaftSecret(this AkkaConfigurationBuilder akka, string? secret = null)
    {
        ArgumentNullException.ThrowIfNull(akka);
        GroupStarts.Refuse("The process refuses to start:",
            HostedSecret.Add(akka, secret, $"The secret of {nameof(WithRaftSecret)}"));
        return akka;
    }
}
