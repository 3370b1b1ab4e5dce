using System.Security.Cryptography;
using Akka.Actor;
using AkkaRaft.Authorization;

namespace AkkaRaft.Transport;

/// <summary>
/// The address under which Akka.Remote knows a peer that is not a node: the one that the peer names, with a tag of its
/// certificate's holder added to the system's name.
/// </summary>
/// <remarks>
/// Akka.Remote sends all messages for an address over the newest connection that names it, or else dials it. A peer's
/// word for its address cannot be verified: certificates name no port, and clients are behind NAT. Refusing addresses
/// that are in use would not be enough. A client could name that of a peer that is not connected, send requests and
/// leave, and this system would deliver the replies to that peer, which trusts them. With the tag, no two holders share
/// an address, none has a member's, and a tagged address is dialed only to reach its holder.
/// </remarks>
internal static class HolderAddress
{
    const string Separator = "--holder-";
    const int TagBytes = 12;
    const int MaxSystemName = 255;

    public static Address Of(Address named, PeerIdentity holder) => named.WithSystem(named.System + TagOf(holder));

    /// <summary>Whether the peer may be at an address that this system has dialed.</summary>
    public static bool Suits(Address dialed, PeerIdentity peer) => peer.IsRestricted
        ? dialed.System.EndsWith(TagOf(peer), StringComparison.Ordinal)
        : !IsTagged(dialed);

    public static bool IsTagged(Address address) => address.System.Contains(Separator, StringComparison.Ordinal);

    /// <summary>The tag of an address that <see cref="IsTagged"/>.</summary>
    public static string TagIn(Address tagged) =>
        tagged.System[tagged.System.LastIndexOf(Separator, StringComparison.Ordinal)..];

    /// <summary>Whether each path below the address is parsed to it, and not to another that is hidden in it.</summary>
    public static bool IsPlain(Address address) =>
        address.System is { Length: > 0 and <= MaxSystemName } name
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
        && RaftMember.IsAddress($"{address.Host}:{address.Port}")
        && ActorPath.TryParse($"{address}/user", out var path) && address.Equals(path.Address);

    // Not of the key, so that a renewed certificate keeps its address.
    public static string TagOf(PeerIdentity holder) => Separator + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{holder.Role} {holder.Subject}")).AsSpan(0, TagBytes));
}
