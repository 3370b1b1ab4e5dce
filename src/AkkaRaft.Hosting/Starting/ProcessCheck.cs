using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Tries the settings of the whole process against this machine, before the ActorSystem starts. Akka.Remote would find
/// the same faults, but it and the host would then log each fault several times, with stack traces.
/// </summary>
internal static class ProcessCheck
{
    /// <param name="akka">Has the settings.</param>
    /// <param name="options">Gives the settings their names in the errors.</param>
    /// <exception cref="RaftSettingsException">Lists the errors.</exception>
    public static void Run(AkkaConfigurationBuilder akka, OptionSource options)
    {
        var hocon = RemotingDefaults.HoconOf(akka);
        var time = akka.Setups.OfType<RaftSetup>().LastOrDefault()?.TimeProvider ?? TimeProvider.System;
        GroupStarts.Refuse("The process refuses to start:", AddressErrors(hocon, options),
            TlsErrors(akka, time).Select(options.WithOptionName),
            !OperatingSystem.IsWindows() && FilePermissions.SettingError is { } mode ? [mode] : []);
    }

    static IEnumerable<string> AddressErrors(Config hocon, OptionSource options)
    {
        var host = hocon.GetString(OptionKeys.BindHost, "");
        if (string.IsNullOrWhiteSpace(host) || !RemotingDefaults.IsOurTransport(hocon)) return [];
        try
        {
            // Port 0, because an ActorSystem that the application has created early already holds the real port.
            var at = SocketAddresses.Resolve(host, 0, name => HostNames.Resolve(name, SocketSettings.FamilyOf(hocon),
                (_, family) => Dns.GetHostAddressesAsync(name, family))).GetAwaiter().GetResult()[0];
            using var socket = new Socket(at.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(at);
            return [];
        }
        catch (OtherFamilyException other)
        {
            return [$"{other.Message}. That setting is also the option {options.PathOf(OptionKeys.DnsUseIpv6)}."];
        }
        catch (SocketException failed)
        {
            return [$"It cannot listen at {host}: {failed.Message.TrimEnd('.')}. Correct that address, or set "
                + $"{options.PathOf(OptionKeys.BindHost)} to an address of this machine."];
        }
    }

    static IEnumerable<string> TlsErrors(AkkaConfigurationBuilder akka, TimeProvider time)
    {
        var hocon = RemotingDefaults.HoconOf(akka);
        if (!OpenPorts.HasAdapter(hocon)) return [];
        try
        {
            var transport = hocon.GetConfig(OptionKeys.Tcp);
            if (RemotingDefaults.IsOurTransport(hocon))
                transport = ClientAddress.UnlessNamed(transport, RemotingDefaults.IsClustered(akka));
            var credentials = Protection
                .Open(hocon, transport, SecretSetting.Of(HostedSecret.Of(akka)), NoLogger.Instance, time).Credentials;
            var hasNode = GroupStarts.DeclaredNodes(akka).Count > 0;
            return hasNode && credentials?.RequireForNode(hasPeers: false) is { } unfit ? [unfit] : [];
        }
        catch (RaftSettingsException refused)
        {
            return refused.Errors;
        }
    }
}
