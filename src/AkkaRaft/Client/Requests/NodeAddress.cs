using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.Client;

/// <summary>A node's address as the node writes it: Akka.Remote drops messages to any other spelling.</summary>
internal sealed record NodeAddress(string Host, int Port)
{
    public static bool TryParse(string? text, [NotNullWhen(true)] out NodeAddress? address)
    {
        address = null;
        if (!RaftMember.IsAddress(text)) return false;

        var colon = text!.LastIndexOf(':');
        address = new NodeAddress(text[..colon],
            int.Parse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture));
        return true;
    }

    public static NodeAddress Parse(string text) =>
        TryParse(text, out var address)
        ? address
        : throw new FormatException($"\"{text}\" is no address; an address is host:port.");

    public bool IsOf(Address remote, string systemName) =>
        remote.Port == Port && remote.System == systemName
        && string.Equals(remote.Host, Host, StringComparison.OrdinalIgnoreCase);

    public string PathOf(string protocol, string systemName, GroupId group) =>
        NodePath.Of(protocol, systemName, ToString(), group);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
