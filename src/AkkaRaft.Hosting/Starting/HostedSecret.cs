using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Gives the host's ActorSystem the adapter that protects its port, and the process's one secret.</summary>
internal static class HostedSecret
{
    const string AdaptersKey = OptionKeys.Tcp + ".applied-adapters";
    const string Adapter = "raft-tls";
    const string AdapterKey = "akka.remote.adapters." + Adapter;

    public static RaftSecretSetup? Of(AkkaConfigurationBuilder akka) =>
        akka.Setups.OfType<RaftSecretSetup>().LastOrDefault();

    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="secret">Null or empty if these options have none.</param>
    /// <param name="name">The user's name for the setting.</param>
    /// <returns>The errors.</returns>
    public static IReadOnlyList<string> Add(AkkaConfigurationBuilder akka, string? secret, string name)
    {
        AddAdapter(akka);
        if (string.IsNullOrWhiteSpace(secret)) return [];
        if (Of(akka) is { } other)
            return other.Secret == secret ? [] : [$"{name} differs from another secret of this process. All its groups "
                + "and clients share one port, so give them the same value, or set it in one place only."];
        akka.AddSetup(new RaftSecretSetup(secret));
        return [];
    }

    // Beside the application's own adapters, whose list would hide that of Raft.RemotingConfig().
    static void AddAdapter(AkkaConfigurationBuilder akka)
    {
        var hocon = RemotingDefaults.HoconOf(akka);
        if (OpenPorts.HasAdapter(hocon)) return;
        var adapters = new HoconBlock();
        adapters.Set(AdapterKey, Raft.RemotingConfig().GetString(AdapterKey));
        adapters.Set(AdaptersKey, hocon.GetStringList(AdaptersKey, []).Append(Adapter).Distinct());
        akka.AddHocon(adapters.ToConfig(), HoconAddMode.Prepend);
    }
}
