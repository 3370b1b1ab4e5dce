namespace AkkaRaft;

/// <summary>A node of the first configuration.</summary>
/// <param name="Id">The node's id, which never changes.</param>
/// <param name="Address">Its <c>host:port</c>, exactly as its Akka.Remote has it (public-hostname,
/// public-port).</param>
public sealed record RaftMember(NodeId Id, string Address)
{
    // A DNS host name, a colon and a port, as in raft.proto.
    const int MaxAddressLength = 262;

    /// <summary>Reads <c>id=host:port</c>.</summary>
    /// <exception cref="FormatException">It has another form, the id has forbidden characters, or the port is not 1 to
    /// 65535.</exception>
    public static RaftMember Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var equals = text.IndexOf('=');
        if (equals < 0)
            throw new FormatException(
                $"\"{text}\" is not a member. A member is id=host:port, such as 1=10.0.0.1:4051.");

        var address = text[(equals + 1)..].Trim();
        if (!IsAddress(address))
            throw new FormatException(
                $"\"{address}\" is not an address of a member. An address is host:port with a port "
                + "from 1 to 65535, such as 10.0.0.1:4051.");
        return new RaftMember(NodeId.Parse(text[..equals].Trim()), address);
    }

    /// <summary><c>id=host:port</c>.</summary>
    public override string ToString() => $"{Id}={Address}";

    /// <summary>Whether Akka.Remote would write it exactly so: ASCII, no blanks, no "04051", no path.</summary>
    internal static bool IsAddress(string? text)
    {
        if (text is null) return false;
        var colon = text.LastIndexOf(':');
        if (colon <= 0) return false;
        var port = text[(colon + 1)..];
        return text.Length <= MaxAddressLength
            && text[..colon].All(c => c is > ' ' and < '\x7f' and not ('@' or '/' or '=' or ',' or '#' or '?'))
            && int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number is >= 1 and <= 65535
            && port[0] != '0';
    }
}
