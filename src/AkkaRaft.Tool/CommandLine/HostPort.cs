using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Tool;

/// <summary>A network address.</summary>
/// <param name="Host">Host name or IP address.</param>
/// <param name="Port">1 to 65535.</param>
public sealed record HostPort(string Host, int Port)
{
    /// <summary>Reads <c>host:port</c>.</summary>
    /// <exception cref="FormatException">The text has another form.</exception>
    public static HostPort Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var colon = text.LastIndexOf(':');
        if (colon <= 0
            || text.AsSpan(0, colon).ContainsAny(" \t@/=,\"")
            || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is < 1 or > IPEndPoint.MaxPort)
            throw new FormatException($"\"{text}\" is not an address. Write host:port, with a port from 1 to "
                + $"{IPEndPoint.MaxPort}, such as 0.0.0.0:4051.");
        return new HostPort(text[..colon], port);
    }

    /// <summary>The local address from which this machine would reach the node. Sends nothing.</summary>
    public static string LocalTowards(HostPort node)
    {
        try
        {
            using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(node.Host, node.Port);
            var address = ((IPEndPoint)socket.LocalEndPoint!).Address;
            return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
        }
        catch (SocketException)
        {
            // There is no route yet. Any address will do, because replies use the client's own connection.
            return IPAddress.Loopback.ToString();
        }
    }

    /// <summary><c>host:port</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
