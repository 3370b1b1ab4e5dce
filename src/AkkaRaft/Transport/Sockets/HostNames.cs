using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Transport;

/// <summary>Resolves names to addresses of one family, as Akka.Remote does.</summary>
internal static class HostNames
{
    /// <exception cref="OtherFamilyException">The name has addresses of the other family only.</exception>
    /// <exception cref="SocketException">It has none at all.</exception>
    public static async Task<IPAddress[]> Resolve(
        string name, AddressFamily family, Func<string, AddressFamily, Task<IPAddress[]>> lookUp)
    {
        if (await LookUp(family).ConfigureAwait(false) is [_, ..] wanted) return wanted;
        var other = family == AddressFamily.InterNetwork ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        throw await LookUp(other).ConfigureAwait(false) is [var address, ..]
            ? new OtherFamilyException(name, address)
            : new SocketException((int)SocketError.HostNotFound);

        async Task<IPAddress[]> LookUp(AddressFamily kind)
        {
            try
            {
                return await lookUp(name, kind).ConfigureAwait(false);
            }
            catch (SocketException failed) when (kind != family || failed.SocketErrorCode
                is SocketError.HostNotFound or SocketError.NoData or SocketError.AddressFamilyNotSupported)
            {
                return [];
            }
        }
    }
}

/// <summary>
/// A name resolves only to the other address family. As usual for socket errors, the message has no period.
/// </summary>
internal sealed class OtherFamilyException(string name, IPAddress address) : SocketException((int)SocketError.NoData,
    address.AddressFamily == AddressFamily.InterNetworkV6
        ? $"\"{name}\" resolves only to IPv6 ({address}), and names are resolved to IPv4. Set {Key} = on, on all "
            + "nodes and clients, or give the name an IPv4 address"
        : $"\"{name}\" resolves only to IPv4 ({address}), and names are resolved to IPv6. Set {Key} = off, or give "
            + "the name an IPv6 address")
{
    const string Key = SocketSettings.Section + ".dns-use-ipv6";
}
