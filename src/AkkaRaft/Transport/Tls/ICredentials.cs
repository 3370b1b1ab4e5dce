namespace AkkaRaft.Transport;

/// <summary>Where a process gets its <see cref="Keyring"/>: a list of secrets, or certificate files.</summary>
internal interface ICredentials
{
    /// <summary>The keyring in use. Unlike <see cref="Current"/>, it never waits for the disk.</summary>
    Keyring InUse { get; }

    /// <summary>Reads the files again. If they are unusable, the previous keyring stays in use.</summary>
    Keyring Current { get; }

    /// <summary>When the certificates in use expire.</summary>
    IReadOnlyList<CertificateExpiry> Expiries { get; }

    /// <summary>Returns why a node cannot use these credentials. If null, changed files must also suit it.</summary>
    string? RequireForNode(bool hasPeers);

    /// <summary>What needs an operator. It reads no file.</summary>
    IEnumerable<TlsFinding> Findings(DateTimeOffset now);
}
