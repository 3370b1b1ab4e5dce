using Akka.Event;
using AkkaRaft.Transport;
using Google.Protobuf;
using static AkkaRaft.Tests.Transport.Roles.GuardedPeer;
using Pdu = AkkaRaft.Transport.Pdu;

namespace AkkaRaft.Tests.Transport.Roles;

/// <summary>Frames that Akka.Remote itself would not send.</summary>
public sealed class ConnectionGuardTests
{
    static readonly StatusRequest Status = new(new ClusterId("orders"), new GroupId("default"));

    readonly CountingLog _log = new();
    readonly AccessControl _control;

    public ConnectionGuardTests() => _control = NewControl(_log);

    [Theory]
    [InlineData(NodeActor, true)]
    [InlineData(NodeActor + "#1234", true)]
    [InlineData(NodeActor + "/", false)]
    [InlineData(NodeActor + "/machine", false)]
    [InlineData(NodeActor + "/../../raft-other/node", false)]
    [InlineData(NodeActor + "#1/../../../user/app", false)]
    [InlineData(NodeActor + "\n", false)]
    [InlineData(Own + "/system/raft-default", false)]
    [InlineData(Own + "/system/raft-%64efault/node", false)]
    [InlineData(Own + "/user/system/raft-default/node", false)]
    [InlineData(Own + "0/system/raft-default/node", false)]
    [InlineData(Peer + "/system/raft-default/node", false)]
    public void Only_the_exact_path_of_a_node_is_a_recipient(string to, bool isAdmitted) =>
        Connected("operator").Admits(Message(Status, to)).ShouldBe(isAdmitted);

    [Theory]
    [InlineData(ClientActor, true)]
    [InlineData(null, true)]
    [InlineData("", false)]
    [InlineData(ClientActor + "#x", false)]
    [InlineData(NodeActor + "/log", false)]
    [InlineData("akka://orders/user/app", false)]
    [InlineData("/user/app", false)]
    [InlineData(Peer + "1/user/client", false)]
    [InlineData(Peer + "@10.0.0.1:4051/user/app", false)]
    public void A_sender_has_the_address_of_the_handshake(string? from, bool isAdmitted)
    {
        var peer = Connected("operator");
        var bundle = new MessageBundle([new("/system/raft-default/node", from ?? ClientActor, Status)]);

        peer.Admits(Message(Status, from: from)).ShouldBe(isAdmitted);
        peer.Admits(Message(bundle, Own + BundleReceiver.LocalPath, null)).ShouldBe(isAdmitted);
        peer.Replies.ShouldBeEmpty();
    }

    [Fact]
    public void An_allowed_message_is_denied_as_a_system_message_or_under_another_serializer()
    {
        var peer = Connected("operator");

        peer.Admits(Message(Status) with { IsSystemMessage = true }).ShouldBeFalse();
        peer.Admits(Message(Status) with { Serializer = 1 }).ShouldBeFalse();
    }

    [Fact]
    public void The_answer_to_a_probe_carries_nothing_but_its_id()
    {
        var peer = Connected("client:default:read-only");

        peer.Admits(ProbeAnswer()).ShouldBeTrue();
        // A field of no valid wire type, which a parser may skip or refuse.
        var odd = ProbeAnswer() with { Data = ByteString.CopyFrom([47, .. ProbeAnswer().Data]) };
        peer.Guard.Inbound(AkkaFrames.Write(odd)).ShouldBe(peer.Guard.Inbound(AkkaFrames.Write(ProbeAnswer())));
        peer.Admits(ProbeAnswer(serializer: 1)).ShouldBeFalse();
        peer.Admits(ProbeAnswer(id: "peer-2")).ShouldBeFalse();
        peer.Admits(ProbeAnswer() with { Manifest = "ID" }).ShouldBeFalse();
        var probe = new RemoteMessage(ClientActor, NodeActor, 16, "ID", ByteString.Empty);
        peer.Guard.Outbound(AkkaFrames.Write(probe with { To = $"{peer.KnownAs}/user/client" }))
            .ShouldBe(AkkaFrames.Write(probe));
    }

    [Theory]
    [InlineData("10.0.0.1:4051/user/x", 1, "orders")]
    [InlineData("x", 1, "orders@10.0.0.1:4051/user/x")]
    [InlineData("10.0.0.1", 65_536 + 4051, "orders")]
    [InlineData("", 0, "")]
    public void A_client_cannot_hide_another_address_in_its_own(string host, uint port, string system)
    {
        var peer = new GuardedPeer(_control, "operator");

        peer.Guard.Inbound(Handshake(host, port, system)).ShouldBeNull();

        peer.IsClosed.ShouldBeTrue();
    }

    [Fact]
    public void Holders_that_name_one_address_get_different_ones_and_only_a_node_gets_that_itself()
    {
        var first = Connected("client:default");

        GuardedPeer[] all = [first, Connected("client:default", "CN=other"), Connected("operator"), Connected("node")];

        all.Select(peer => peer.KnownAs).ShouldBeUnique();
        all[^1].KnownAs.ShouldBe(Address.Parse(Peer));
        Connected("client:default").KnownAs.ShouldBe(first.KnownAs);
        all.Select(peer => HolderAddress.Suits(first.KnownAs, peer.Guard.Identity))
            .ShouldBe([true, false, false, false]);
    }

    [Fact]
    public void A_client_cannot_declare_this_system_quarantined()
    {
        var notice = AkkaFrames.Write(Pdu.ControlKind.Quarantined);

        Connected("operator").Guard.Inbound(notice).ShouldBe(AkkaFrames.Write(Pdu.ControlKind.Disassociate));
        Connected("node").Guard.Inbound(notice).ShouldBe(notice);
    }

    [Fact]
    public void Denials_are_logged_at_a_bounded_rate_and_hide_no_operator_action()
    {
        var peer = Connected("operator");

        for (var i = 0; i < 1000; i++)
        {
            peer.Admits(Message(Status, $"{Own}/user/{i}"));
            peer.Admits(Message(new VerifyRequest(Status.Cluster, Status.Group, i / 2)));
            peer.Admits(Message(new TransferRequest(Status.Cluster, Status.Group, 1, null)));
        }

        (_log.Count(LogLevel.WarningLevel), _log.Count(LogLevel.InfoLevel)).ShouldBe((64, 1500));
    }

    [Fact]
    public void A_rewrite_or_a_mistake_in_the_deny_list_removes_no_entry_and_hides_none()
    {
        var (file, first, second) = (Path.GetTempFileName(), new string('a', 64), new string('B', 64));
        var list = new DenyListFile(file, _log);
        File.WriteAllText(file, $"\uFEFF# stolen\r\nkey      key-sha256:{first} # of the shop\r\n");
        list.Reload(mayRemove: true).Problem.ShouldBeNull();
        File.WriteAllText(file, "");
        list.Reload(mayRemove: true).Keys.Count.ShouldBe(1);

        File.WriteAllText(file, $"{first}\nkey-sha256:{second}");
        list.Reload(mayRemove: true).Problem.ShouldStartWith("Line 1 is neither");
        File.Delete(file);

        list.Reload(mayRemove: true);
        list.Reload(mayRemove: true).Keys
            .ShouldBe([$"key-sha256:{first}", $"key-sha256:{new string('b', 64)}"], ignoreOrder: true);
    }

    GuardedPeer Connected(string role, string name = "CN=shop") => new GuardedPeer(_control, role, name).Connect();

    sealed class CountingLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        readonly List<LogLevel> _levels = [];

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => true;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        public int Count(LogLevel level) => _levels.Count(one => one == level);

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            _levels.Add(logLevel);
    }
}
