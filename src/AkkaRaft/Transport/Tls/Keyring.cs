namespace AkkaRaft.Transport;

/// <summary>The certificates with which a process connects, and those that it accepts.</summary>
/// <param name="Entries">One for each secret or token, or the one of the certificate files.</param>
internal sealed record Keyring(IReadOnlyList<TlsCertificates> Entries)
{
    public static readonly Keyring Plain = new([]) { DialsPlain = true, AcceptsPlain = true };

    /// <summary>Whether the process opens its connections without TLS, and not with the first entry.</summary>
    public bool DialsPlain { get; init; }

    /// <summary>Whether peers may connect without TLS.</summary>
    public bool AcceptsPlain { get; init; }

    /// <summary>The public keys of all trusted CAs.</summary>
    public ImmutableHashSet<string> AuthorityKeys => [.. Entries.SelectMany(entry => entry.AuthorityKeys)];

    /// <summary>
    /// The entry of a CA. If there is none, it is the first, so that the handshake gets far enough to say why it fails.
    /// </summary>
    public TlsCertificates Of(string? authorityName) =>
        Entries.FirstOrDefault(entry => entry.AuthorityName == authorityName) ?? Entries[0];
}
