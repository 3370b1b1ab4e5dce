using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;
using AkkaRaft.Tls;
using AkkaRaft.Transport;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Pdu = AkkaRaft.Transport.Pdu;

namespace AkkaRaft.Tests.Transport.Roles;

/// <summary>One connection's guard, without a socket. Its system runs node 1 of the group "default".</summary>
internal sealed class GuardedPeer : IGuardedConnection
{
    public const string Own = "akka.tls.tcp://orders@10.0.0.1:4051";
    public const string Peer = "akka.tls.tcp://shop@10.0.0.9:7000";
    public const string NodeActor = Own + "/system/raft-default/node";
    public const string ClientActor = Peer + "/user/client";

    public GuardedPeer(AccessControl control, string role, string name = "CN=shop") =>
        Guard = control.Guard(new PeerIdentity(name, "key", CertificateRole.Parse(role), null), null, this);

    public ConnectionGuard Guard { get; }

    public List<ByteString> Replies { get; } = [];

    /// <summary>The address that Akka.Remote gets.</summary>
    public Address KnownAs { get; private set; } = Address.AllSystems;

    public bool IsClosed { get; private set; }

    public static AccessControl NewControl(ILoggingAdapter? log = null)
    {
        log ??= NoLogger.Instance;
        var control = new AccessControl(
            new TlsSettings("", "", "", "", true, default, default) { Roles = TlsRoleMode.Enforce },
            new DenyListFile("", log), () => Address.Parse(Own), log, new FakeTimeProvider());
        control.AddNode(new GroupId("default"), new NodeId("1"));
        return control;
    }

    public static ByteString Handshake(string host = "10.0.0.9", uint port = 7000, string system = "shop") =>
        AkkaFrames.Write(Pdu.ControlKind.Associate, new Pdu.Greeting
            { Origin = new Pdu.Origin { Protocol = "tls.tcp", System = system, Host = host, Port = port } });

    public static RemoteMessage Message(object message, string to = NodeActor, string? from = ClientActor) =>
        new(to, from, RaftWireSerializer.Id, WireMessages.Of(message).Manifest,
            ByteString.CopyFrom(WireMessages.Of(message).Write(message)));

    public static RemoteMessage ProbeAnswer(int serializer = 17, string id = "akka-raft-1") => new(
        NodeActor, ClientActor, 16, "AID",
        new Pdu.ProbeAnswer { Id = new Pdu.Body { Serializer = serializer, Data = ByteString.CopyFromUtf8(id) } }
            .ToByteString());

    public GuardedPeer Connect(ByteString? handshake = null)
    {
        var origin = Pdu.Frame.Parser.ParseFrom(Guard.Inbound(handshake ?? Handshake())).Control.Greeting.Origin;
        KnownAs = new Address($"akka.{origin.Protocol}", origin.System, origin.Host, (int)origin.Port);
        return this;
    }

    public bool Admits(RemoteMessage message) => Guard.Inbound(AkkaFrames.Write(message)) is not null;

    public void Reply(ByteString frame) => Replies.Add(frame);

    public void Close(string why) => IsClosed = true;
}
