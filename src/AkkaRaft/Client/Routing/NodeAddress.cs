using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>A node's address as the node writes it: Akka.Remote drops messages to any other spelling.</summary>
internal sealed record NodeAddress(string Host, int Port)
{
    /// <summary>Parses <c>host:port</c>; null for any other text.</summary>
    public static NodeAddress? OrNull(string? text)
    {
        if (!RaftMember.IsAddress(text)) return null;
        var colon = text!.LastIndexOf(':');
        return new(text[..colon], int.Parse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture));
    }

    public static NodeAddress Parse(string text) =>
        OrNull(text) ?? throw new FormatException($"\"{text}\" is not an address of the form host:port.");

    public bool IsOf(Address remote, string systemName) =>
        remote.Port == Port && remote.System == systemName
        && string.Equals(remote.Host, Host, StringComparison.OrdinalIgnoreCase);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
