using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace AkkaRaft.Transport;

/// <summary>Converts between Akka and socket addresses, as Akka.Remote's own transport does.</summary>
internal static class SocketAddresses
{
    public const string Scheme = "tcp";

    /// <summary>Returns at least one endpoint, with link-local ones last.</summary>
    /// <exception cref="SocketException">The name is not known, or has no address of the wanted kind.</exception>
    public static async Task<IReadOnlyList<IPEndPoint>> Resolve(
        string host, int port, Func<string, Task<IPAddress[]>> names)
    {
        if (IPAddress.TryParse(host, out var address)) return [new IPEndPoint(address, port)];
        var known = await names(host).ConfigureAwait(false);
        if (known.Length == 0) throw new SocketException((int)SocketError.HostNotFound);
        return [.. known.OrderBy(IsLinkLocal).Select(one => new IPEndPoint(one, port))];
    }

    /// <summary>Replaces a wildcard address by loopback.</summary>
    public static IPEndPoint ConnectTarget(IPEndPoint address) =>
        address.Address.Equals(IPAddress.Any) ? new IPEndPoint(IPAddress.Loopback, address.Port)
        : address.Address.Equals(IPAddress.IPv6Any) ? new IPEndPoint(IPAddress.IPv6Loopback, address.Port)
        : address;

    /// <summary>Puts an IPv6 address in brackets, and leaves names unchanged.</summary>
    public static Address ToAkka(string system, string host, int port) => new(Scheme, system,
        IPAddress.TryParse(host, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6
            ? $"[{address}]"
            : host, port);

    public static Address ToAkka(string system, EndPoint? socket)
    {
        var end = Required(socket);
        var address = end.Address.IsIPv4MappedToIPv6 ? end.Address.MapToIPv4() : end.Address;
        return ToAkka(system, address.ToString(), end.Port);
    }

    /// <exception cref="SocketException">The socket has no endpoint, because its peer has reset it.</exception>
    public static IPEndPoint Required(EndPoint? socket) =>
        socket as IPEndPoint ?? throw new SocketException((int)SocketError.ConnectionReset);

    static bool IsLinkLocal(IPAddress address) =>
        address.IsIPv6LinkLocal || (address.AddressFamily == AddressFamily.InterNetwork
            && address.GetAddressBytes() is [169, 254, ..]);
}
