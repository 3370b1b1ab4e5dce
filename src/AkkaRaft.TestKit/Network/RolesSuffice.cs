using Akka.Actor;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;
using AkkaRaft.Transport;
using Google.Protobuf;

namespace AkkaRaft.TestKit.Network;

/// <summary>
/// The invariant that roles break nothing: whatever a client and a node exchange, in any fault, passes the filter of a
/// TLS connection. Operator actions get the role operator, and all else that of a client of this one group.
/// </summary>
internal sealed class RolesSuffice(GroupId group, Action<string> fail)
{
    readonly CertificateRole _client = CertificateRole.Client([group.Value]);
    readonly HashSet<Address> _clients = [];
    readonly HashSet<(string Manifest, string? From)> _passed = [];

    public void AddClient(Address address) => _clients.Add(address);

    public void OnSent(Address sender, string? from, ActorPath to, object message)
    {
        var isRequest = _clients.Contains(sender);
        if (!isRequest && !_clients.Contains(to.Address)) return;
        if (message is not MessageBundle bundle) Check(from, to.ToSerializationFormat(), message);
        else foreach (var part in bundle.Messages) Check(part.From, $"{to.Address}{part.To}", part.Message);

        void Check(string? from, string path, object message)
        {
            // Probes are Akka's messages, and the filter's own tests cover them.
            if (message is not Protocol.IRaftWireMessage) return;
            var sent = new RemoteMessage(
                path, from, RaftWireSerializer.Id, WireMessages.Of(message).Manifest, ByteString.Empty);
            if (!_passed.Add((sent.Manifest, from))) return;
            var rule = AccessPolicy.Rules[sent.Manifest];
            var role = (isRequest ? rule.ToSend : rule.ToReceive) == Right.Operate ? CertificateRole.Operator : _client;
            var denial = isRequest
                ? new MessageFilter(role, $"{to.Address}", $"{sender}").Inbound(sent)
                : new MessageFilter(role, $"{sender}", $"{to.Address}").Outbound(sent);
            if (denial is not null) fail($"the role {role} would be denied a message from {from}: {denial.What}");
        }
    }
}
