using Akka.Actor;
using AkkaRaft.Authorization;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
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

    /// <summary>How long the polls of one request count as one action.</summary>
    static readonly TimeSpan PollWindow = TimeSpan.FromMinutes(1);

    readonly Dictionary<string, (string? From, string What, long At)> _lastActions = [];

    // Set by the peer's handshake. Inbound frames are read one at a time; outbound ones on other threads.
    volatile Link? _link;
    volatile bool _isClosed;

    public PeerIdentity Identity => identity;

    IGuardedConnection Connection => connection;

    bool Filters => control.IsEnforced && identity.IsRestricted;

    /// <returns>The frame for Akka.Remote; null if there is none.</returns>
    public ByteString? Inbound(ByteString frame)
    {
        if (_isClosed) return null;
        if (_link is not { } link) return Handshake(frame);
        if (!identity.IsRestricted && !IsOperatorRequest(AkkaFrames.PeekManifest(frame))) return frame;
        var read = AkkaFrames.TryRead<Pdu.Frame>(frame);
        var admitted = AkkaFrames.Filter(read, link.Own, message => Admit(message, link));
        return !Filters ? frame : admitted is { } allowed ? AkkaFrames.Write(allowed) : read?.Control?.Kind switch
        {
            Pdu.ControlKind.Heartbeat or Pdu.ControlKind.ShuttingDown => AkkaFrames.Write(read.Control.Kind),
            // Applications restart their system when it is quarantined, so only a node may say that.
            Pdu.ControlKind.Disassociate or Pdu.ControlKind.Quarantined =>
                AkkaFrames.Write(Pdu.ControlKind.Disassociate),
            _ => null,
        };
    }

    /// <returns>The frame for the peer; null if there is none.</returns>
    public ByteString? Outbound(ByteString frame)
    {
        if (_isClosed) return null;
        if (!identity.IsRestricted) return frame;
        var read = AkkaFrames.TryRead<Pdu.Frame>(frame);
        if (read?.Control is not null) return frame;
        if (_link is not { } link) return Filters ? null : frame;
        var admitted = AkkaFrames.Filter(read, link.Known,
            message => Passes(link.Filter.Outbound(message)) ? message : null);
        return !Filters ? frame
            : admitted is { } allowed && allowed.To.StartsWith(link.Known, StringComparison.Ordinal)
                ? AkkaFrames.Write(allowed with { To = link.Named + allowed.To[link.Known.Length..] })
                : null;
    }

    /// <summary>Ends the connection. Frames that were received already are dropped.</summary>
    public void Close(string why)
    {
        _isClosed = true;
        connection.Close(why);
    }

    public void OnEnded() => control.Remove(this);

    // Akka.Remote uses the first frame as the handshake, and ends the connection if it is none.
    ByteString? Handshake(ByteString frame)
    {
        if (control.OwnAddress is not { } own) return Refuse("remoting has not started yet");
        if (AkkaFrames.TryRead<Pdu.Frame>(frame)?.Control is not
            { Kind: Pdu.ControlKind.Associate, Greeting: { Origin: { } origin } greeting })
            return Filters ? Refuse("its first frame is not a handshake") : frame;

        var named = new Address(own.Protocol, origin.System, origin.Host, (int)origin.Port);
        var known = dialed?.WithProtocol(own.Protocol) ?? (Filters ? HolderAddress.Of(named, identity) : named);
        _link = new Link($"{own}", $"{named}", $"{known}",
            new MessageFilter(identity.Role ?? CertificateRole.Node, $"{own}", $"{named}"));
        if (!Filters) return frame;
        if (!HolderAddress.IsPlain(named))
        {
            control.Report(identity, "its handshake names no valid address");
            return Refuse("its address is invalid");
        }

        // A handshake has the protocol without Akka's own prefix.
        (origin.Protocol, origin.System) = (own.Protocol["akka.".Length..], known.System);
        return AkkaFrames.Write(Pdu.ControlKind.Associate, greeting);
    }

    ByteString? Refuse(string why)
    {
        Close(why);
        return null;
    }

    static bool IsOperatorRequest(ReadOnlySpan<byte> manifest)
    {
        foreach (var known in OperatorManifests)
        {
            if (manifest.SequenceEqual(known)) return true;
        }

        return false;
    }

    RemoteMessage? Admit(RemoteMessage message, Link link)
    {
        var denial = identity.IsRestricted ? link.Filter.Inbound(message) : null;
        if (!Passes(denial) && Filters)
        {
            if (denial!.Group is { } group && control.NodeOf(group) is { } node)
                TellSender(message, link, node, $"Access is denied to the certificate {identity}: {denial.What}.");
            return null;
        }

        if (message.Serializer == RaftWireSerializer.Id
            && AccessPolicy.Rules.GetValueOrDefault(message.Manifest)?.ToSend == Right.Operate)
            LogAction(message, link);
        return !Filters ? message : message with
        {
            From = message.From is { } from ? link.Known + from[link.Named.Length..] : null,
            Data = MessageFilter.DataOf(message),
        };
    }

    bool Passes(Denial? denial)
    {
        if (denial is not null) control.Report(identity, denial.What);
        return denial is null;
    }

    // Written to the connection itself: Akka.Remote would queue without limit for a peer that does not read. A batch
    // gets replies that clients of all releases understand. Its payloads are not deserialized.
    void TellSender(RemoteMessage denied, Link link, NodeId node, string why)
    {
        IRaftWireMessage reply = denied.Manifest is "PB" or "QB" or "ZQ" or "ZE"
            && WireMessages.Read(denied.Manifest, denied.Data.ToByteArray()) is IClientBatch batch
                ? ClientReplyBatch.Denial(node, batch, why)
                : new RequestDenied(node, denied.Manifest, QuotedError.Short(why));
        var kind = WireMessages.Of(reply);
        var frame = AkkaFrames.Write(new RemoteMessage(denied.From!, denied.To, RaftWireSerializer.Id, kind.Manifest,
            UnsafeByteOperations.UnsafeWrap(kind.Write(reply))));
        connection.Reply(frame);
        // If both sides have dialed, the peer reads only the connection that it has accepted.
        foreach (var other in control.Dialed.Where(other => other != this && other._link?.Known == link.Known))
            other.Connection.Reply(frame);
    }

    void LogAction(RemoteMessage message, Link link)
    {
        var request = WireMessages.Read(message.Manifest, message.Data.ToByteArray());
        if (OperatorActions.Describe(request) is not { } what) return;
        if (OperatorActions.IsPolled(request) && _lastActions.TryGetValue(message.Manifest, out var last)
            && (last.From, last.What) == (message.From, what) && control.Time.GetElapsedTime(last.At) < PollWindow)
            return;
        _lastActions[message.Manifest] = (message.From, what, control.Time.GetTimestamp());
        control.LogAction(identity, link.Named, what);
    }

    /// <param name="Own">This system's address.</param>
    /// <param name="Named">The address that the peer has for itself.</param>
    /// <param name="Known">The address under which Akka.Remote knows it (<see cref="HolderAddress"/>).</param>
    /// <param name="Filter">Its rights.</param>
    sealed record Link(string Own, string Named, string Known, MessageFilter Filter);
}
