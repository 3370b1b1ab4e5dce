using Akka.Actor;
using AkkaRaft.Authorization;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
using AkkaRaft.Tls;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>The connection below a <see cref="ConnectionGuard"/>.</summary>
internal interface IGuardedConnection
{
    /// <summary>Sends a frame past the guard, or drops it if the peer does not read.</summary>
    void Reply(ByteString frame);

    void Close(string why);
}

/// <summary>
/// Sees every frame of one connection before Akka.Remote or the peer does, and passes on what the peer's role allows.
/// </summary>
/// <param name="control">The system's access control.</param>
/// <param name="identity">The peer's certificate.</param>
/// <param name="dialed">The address that this system called; null for an inbound connection.</param>
/// <param name="connection">The connection.</param>
internal sealed class ConnectionGuard(
    AccessControl control, PeerIdentity identity, Address? dialed, IGuardedConnection connection)
{
    static readonly byte[][] OperatorManifests = [.. AccessPolicy.Rules
        .Where(row => row.Value.ToSend == Right.Operate).Select(row => Encoding.UTF8.GetBytes(row.Key))];

    // The last logged action of each manifest, since a request is repeated until it is answered.
    readonly Dictionary<string, (string? From, string What)> _lastActions = [];

    // Set by the peer's handshake. Inbound frames are read one at a time; outbound ones on other threads.
    volatile MessageFilter? _filter;
    volatile bool _isClosed;

    public PeerIdentity Identity => identity;

    /// <summary>The <c>host:port</c> under which Akka.Remote knows the peer; null before its handshake.</summary>
    public string? Claimed { get; set; }

    /// <returns>The frame for Akka.Remote; null if there is none.</returns>
    public ByteString? Inbound(ByteString frame)
    {
        if (_isClosed) return null;
        if (control.Mode == TlsRoleMode.Off) return frame;
        if (_filter is not { } filter) return Handshake(frame);
        if (!identity.IsRestricted && !IsOperatorRequest(AkkaFrames.PeekManifest(frame))) return frame;
        var read = AkkaFrames.TryRead<Pdu.Frame>(frame) ?? new Pdu.Frame();
        // Applications restart their system when it is quarantined, so only a node may say that.
        var admitted = read.Control is { } signal
            ? signal.Kind == Pdu.ControlKind.Quarantined ? AkkaFrames.Disassociate : frame
            : AkkaFrames.Filter(frame, read.Container, filter.Own, message => Admits(message, filter));
        return control.IsEnforced && identity.IsRestricted ? admitted : frame;
    }

    /// <returns>The frame for the peer; null if there is none.</returns>
    public ByteString? Outbound(ByteString frame)
    {
        if (_isClosed) return null;
        if (control.Mode == TlsRoleMode.Off || !identity.IsRestricted) return frame;
        var read = AkkaFrames.TryRead<Pdu.Frame>(frame) ?? new Pdu.Frame();
        if (read.Control is not null) return frame;
        var admitted = _filter is not { } filter ? null : AkkaFrames.Filter(frame, read.Container, filter.Peer,
            message => Passes(filter.Outbound(message)));
        return control.IsEnforced ? admitted : frame;
    }

    /// <summary>Ends the connection. Frames that were received already are dropped.</summary>
    public void Close(string why)
    {
        _isClosed = true;
        connection.Close(why);
    }

    /// <summary>Reports that the peer may not have its address, and with <c>enforce</c> disconnects it.</summary>
    public void DenyAddress(string why)
    {
        control.Report(identity, $"{why}. Give it an address of its own");
        if (control.IsEnforced) Close(why);
    }

    public void OnEnded() => control.Connections.Remove(this);

    // Akka.Remote uses the first frame as the handshake, and ends the connection if it is none.
    ByteString? Handshake(ByteString frame)
    {
        var first = AkkaFrames.TryRead<Pdu.Frame>(frame)?.Control;
        var origin = first?.Kind == Pdu.ControlKind.Associate ? first.Greeting?.Origin : null;
        if (origin is null && !identity.IsRestricted) return frame;
        if (origin is null || control.OwnAddress is not { } own)
        {
            Close("its first frame is not a handshake, or remoting has not started yet");
            return null;
        }

        var address = dialed?.WithProtocol(own.Protocol)
            ?? new Address(origin.Protocol, origin.System, origin.Host, (int)origin.Port);
        _filter = new MessageFilter(identity.Role ?? CertificateRole.Node, $"{own}", $"{address}");
        if (identity.IsRestricted && !IsPlain(address, own)) DenyAddress("its handshake names no valid address");
        else control.Connections.Claim(this, $"{address.Host}:{address.Port}", $"{own.Host}:{own.Port}");
        return _isClosed ? null : frame;
    }

    // Each path that begins with such an address is parsed to that address, and not to another that is hidden in it.
    static bool IsPlain(Address address, Address own) => address.Protocol == own.Protocol
        && RaftMember.IsAddress($"{address.Host}:{address.Port}")
        && ActorPath.TryParse($"{address}/user", out var path) && address.Equals(path.Address)
        && address.System.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    static bool IsOperatorRequest(ReadOnlySpan<byte> manifest)
    {
        foreach (var known in OperatorManifests)
        {
            if (manifest.SequenceEqual(known)) return true;
        }

        return false;
    }

    bool Admits(RemoteMessage message, MessageFilter filter)
    {
        var denial = identity.IsRestricted ? filter.Inbound(message) : null;
        if (!Passes(denial) && control.IsEnforced)
        {
            if (denial!.Group is { } group && control.Connections.NodeOf(group) is { } node)
                TellSender(message, node, $"Access is denied to the certificate {identity}: {denial.What}.");
            return false;
        }

        if (message.Serializer == RaftWireSerializer.Id
            && AccessPolicy.Rules.GetValueOrDefault(message.Manifest)?.ToSend == Right.Operate) LogAction(message);
        return true;
    }

    bool Passes(Denial? denial)
    {
        if (denial is not null) control.Report(identity, denial.What);
        return denial is null;
    }

    // Written to the connection itself: Akka.Remote would queue without limit for a peer that does not read. A batch
    // gets replies that clients of all releases understand. Its payloads are not deserialized.
    void TellSender(RemoteMessage denied, NodeId node, string why)
    {
        IRaftWireMessage reply = denied.Manifest is "PB" or "QB"
            && WireMessages.Read(denied.Manifest, denied.Data.ToByteArray()) is IClientBatch batch
                ? ClientReplyBatch.Denial(node, batch, why)
                : new RequestDenied(node, denied.Manifest, QuotedError.Short(why));
        var kind = WireMessages.Of(reply);
        connection.Reply(AkkaFrames.Write(new RemoteMessage(denied.From!, denied.To, RaftWireSerializer.Id,
            kind.Manifest, UnsafeByteOperations.UnsafeWrap(kind.Write(reply)))));
    }

    void LogAction(RemoteMessage message)
    {
        if (OperatorActions.Describe(WireMessages.Read(message.Manifest, message.Data.ToByteArray())) is not { } what
            || _lastActions.GetValueOrDefault(message.Manifest) == (message.From, what)) return;
        _lastActions[message.Manifest] = (message.From, what);
        control.LogAction(identity, Claimed, what);
    }
}
