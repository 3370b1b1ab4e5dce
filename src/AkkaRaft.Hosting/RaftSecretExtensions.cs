using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Transport;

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
        const string Refusal = "The process refuses to start:";
        GroupStarts.Refuse(Refusal, HostedSecret.Add(akka, secret, $"The secret of {nameof(WithRaftSecret)}"));
        // A changed list closes connections. Within Akka's default of 5 s, members would become unreachable.
        var gate = Raft.RemotingConfig().GetString(RemotingChecks.GateKey);
        return akka.AddHocon($"{RemotingChecks.GateKey} = {gate}", HoconAddMode.Append)
            // Later settings may have removed the adapter, or enabled another transport.
            .WithActors((system, _) =>
                GroupStarts.Refuse(Refusal, RemotingChecks.AccessErrors((ExtendedActorSystem)system)));
    }
}
