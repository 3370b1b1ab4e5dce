using System.Net;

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

    /// <summary><c>host:port</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
