using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Discovery;
using Akka.Event;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>The addresses that a lookup has found, as <c>host:port</c>.</summary>
internal sealed record Discovered(IReadOnlyList<string> Addresses) : INoSerializationVerificationNeeded,
    IDeadLetterSuppression;

/// <summary>Finds the addresses of nodes through Akka.Discovery, for one actor.</summary>
internal sealed class ContactDiscovery(ActorSystem system, ServiceDiscovery method, string service)
{
    /// <summary>Selects the port, for discovery methods that know several ports of a service.</summary>
    const string PortName = "raft";

    /// <summary>Without a protocol, DNS is asked for addresses, not for the SRV records with the ports.</summary>
    const string ProtocolName = "tcp";

    const string MethodKey = "akka.discovery.method";
    const int MaxAddresses = 256;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    Task _last = Task.CompletedTask;
    TimeSpan _nextAt;

    /// <summary>Creates the lookup; null if the service is empty. Errors name the setting by its key.</summary>
    /// <exception cref="RaftSettingsException">The system has no usable discovery method.</exception>
    public static ContactDiscovery? Of(ActorSystem system, string service, string key)
    {
        if (service.Length == 0) return null;
        try
        {
            var discovery = Discovery.Get(system);
            // Akka.Discovery would only warn, and find nothing.
            if (system.Settings.Config.GetString(MethodKey, "") is "" or "<method>") throw Unusable("it is not set.");
            return new ContactDiscovery(system, discovery.Default, service);
        }
        catch (ArgumentException unusable)
        {
            throw Unusable(unusable.Message);
        }

        RaftSettingsException Unusable(string why) => new("Akka.Discovery cannot be used. Nothing was started.",
            [$"{key} = \"{service}\": it needs {MethodKey}, but {why}"]);
    }

    /// <summary>
    /// Sends <see cref="Discovered"/> to the actor, unless a lookup is in flight or was made just now.
    /// </summary>
    public void LookUp(IActorRef actor, TimeSpan now)
    {
        if (!_last.IsCompleted || now < _nextAt) return;
        _nextAt = now + Pause;
        _last = Find(actor);
    }

    [SuppressMessage("Design", "CA1031", Justification = "A plug-in may throw anything.")]
    async Task Find(IActorRef actor)
    {
        try
        {
            var found = await method.Lookup(new Lookup(service, PortName, ProtocolName), Timeout)
                .ConfigureAwait(false);
            // A node is reachable only under its canonical address, which may be the host name or the IP address.
            List<string> addresses = [.. found.Addresses
                .SelectMany(target => new[] { $"{target.Host}:{target.Port}", $"{target.Address}:{target.Port}" })
                .Where(RaftMember.IsAddress).Distinct().Take(MaxAddresses)];
            if (addresses.Count == 0) Warn("it has found no host with a port");
            else actor.Tell(new Discovered(addresses), ActorRefs.NoSender);
        }
        catch (Exception failure)
        {
            Warn(failure.Message.TrimEnd('.'));
        }
    }

    void Warn(string why) => Notices.WarnOnce(system,
        $"Akka.Discovery gives no node of service \"{service}\": {why}. The lookup is retried while no leader is "
        + "known. Check the service's name and akka.discovery.");
}
