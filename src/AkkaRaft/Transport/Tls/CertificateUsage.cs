using System.Security.Cryptography;

namespace AkkaRaft.Transport;

/// <summary>The extended key usages that a handshake checks.</summary>
internal static class CertificateUsage
{
    /// <summary>The usage needed to accept a connection.</summary>
    public static readonly Oid Server = new("1.3.6.1.5.5.7.3.1", "serverAuth");

    /// <summary>The usage needed to open a connection.</summary>
    public static readonly Oid Client = new("1.3.6.1.5.5.7.3.2", "clientAuth");

    public const string Advice = "Opening a connection needs the extended key usage clientAuth, accepting one needs "
        + "serverAuth, and a node with peers does both. Request a certificate with extendedKeyUsage = "
        + "serverAuth,clientAuth, from an authority that allows both.";
}
