using System.Text.RegularExpressions;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>Why a message is denied.</summary>
/// <param name="What">The message and the reason, as a phrase.</param>
/// <param name="Group">The group whose node may tell the sender; null if the sender gets no reply.</param>
internal sealed record Denial(string What, string? Group = null);

/// <summary>
/// Applies the <see cref="AccessPolicy"/> to the messages of one peer that is not a node. It denies by default.
/// </summary>
/// <param name="role">The peer's role.</param>
/// <param name="own">This system's address.</param>
/// <param name="peer">The address in the peer's handshake.</param>
internal sealed partial class MessageFilter(CertificateRole role, string own, string peer)
{
    const int MiscSerializer = 16;
    const int PrimitiveSerializer = 17;
    const int MaxShown = 100;

    public Denial? Inbound(RemoteMessage message)
    {
        var rule = RuleOf(message);
        var asksForGroups = message.Manifest == "NQ" && message.To == $"{own}/system/{NodePath.DirectoryName}";
        if (rule is null || (asksForGroups ? "" : GroupAt(message.To, allowsChildren: false)) is not { } group)
            return new($"{Shown(message, rule)} to {Shown(message.To)} needs the role node");
        // Replies go to the sender, and a node trusts its own children. So a sender at another address, above all at
        // this one, would make this system act for the peer.
        if (message.From is { } from && !(IsBelow(from, peer) && ValidUid().IsMatch(from)))
            return new($"{rule.Title} names the sender {Shown(from)}, which is no actor at {peer}");
        return role.Has(rule.ToSend, group) ? null : new(Needs(rule, rule.ToSend, group),
            message is { From: not null, Serializer: RaftWireSerializer.Id } ? group : null);
    }

    /// <summary>The group is that of the sender, which need not be the node that the peer has asked.</summary>
    public Denial? Outbound(RemoteMessage message)
    {
        if (RuleOf(message) is not { } rule) return new($"receiving {Shown(message, null)} needs the role node");
        var group = GroupAt(message.From ?? "", allowsChildren: true);
        return role.Has(rule.ToReceive, group) ? null : new($"receiving {Needs(rule, rule.ToReceive, group)}");
    }

    /// <summary>The bytes of an admitted message. Those that Akka will parse are reduced to what was checked.</summary>
    public static ByteString DataOf(RemoteMessage admitted) => admitted.Serializer == MiscSerializer
        ? AkkaFrames.TryRead<Pdu.ProbeAnswer>(admitted.Data).ToByteString()
        : admitted.Data;

    static AccessRule? RuleOf(RemoteMessage message) => message switch
    {
        { IsSystemMessage: true } => null,
        { Serializer: RaftWireSerializer.Id } => AccessPolicy.Rules.GetValueOrDefault(message.Manifest),
        { Serializer: MiscSerializer, Manifest: "ID" } => AccessPolicy.Probe,
        // The id is a nested payload, which Akka would pass to any serializer that it names.
        { Serializer: MiscSerializer, Manifest: "AID" }
            when AkkaFrames.TryRead<Pdu.ProbeAnswer>(message.Data) is { Id: { Serializer: PrimitiveSerializer } id }
            && id.Data.ToStringUtf8().StartsWith(AccessPolicy.ProbePrefix, StringComparison.Ordinal)
            => AccessPolicy.ProbeAnswer,
        _ => null,
    };

    // Akka resolves "..", repeated slashes and more. Only the one spelling that clients use is accepted here.
    string? GroupAt(string path, bool allowsChildren)
    {
        if (!IsBelow(path, own)) return null;
        var local = path.AsSpan(own.Length);
        if (!(allowsChildren ? NodeOrChild() : NodeItself()).IsMatch(local)) return null;
        var rest = local[NodePath.GroupPrefix.Length..];
        return rest[..rest.IndexOf('/')].ToString();
    }

    static bool IsBelow(string path, string address) =>
        path.StartsWith(address, StringComparison.Ordinal) && path.AsSpan(address.Length) is ['/', ..];

    static string Needs(AccessRule rule, Right right, string? group) =>
        $"{rule.Title}{(group is null ? "" : $" in group \"{group}\"")} needs the role "
        + CertificateRole.NeededFor(right, group);

    static string Shown(RemoteMessage message, AccessRule? rule) => rule?.Title
        ?? $"a {(message.IsSystemMessage ? "system " : "")}message {Shown(message.Manifest)} (serializer "
        + $"{message.Serializer})";

    static string Shown(string text) => $"\"{UnreadableFormat.Printable(text, MaxShown)}\"";

    [GeneratedRegex($@"^{NodePath.GroupPrefix}[A-Za-z0-9_.-]{{1,64}}/{NodePath.NodeName}(#[0-9]{{1,19}})?\z")]
    private static partial Regex NodeItself();

    // Akka throws if it cannot parse a path's uid.
    [GeneratedRegex(@"^[^#]*(#[0-9]{1,19})?\z")]
    private static partial Regex ValidUid();

    [GeneratedRegex($"^{NodePath.GroupPrefix}[A-Za-z0-9_.-]{{1,64}}/{NodePath.NodeName}([#/]|$)")]
    private static partial Regex NodeOrChild();
}
