using AkkaRaft.Tls;

namespace AkkaRaft.Hosting;

/// <summary>Mutual TLS for all remoting of the process. hocon/tls.conf explains each setting.</summary>
public sealed class RaftTlsOptions
{
    /// <summary>The PEM file of this process's certificate, which names a node's host.</summary>
    public string? Certificate { get; set; }

    /// <summary>The PEM file of the certificate's private key.</summary>
    public string? PrivateKey { get; set; }

    /// <summary>The password of an encrypted private key.</summary>
    public string? PrivateKeyPassword { get; set; }

    /// <summary>The PEM file of the only trusted certificate authority (CA).</summary>
    public string? Authority { get; set; }

    /// <summary>Whether a peer's certificate must name the address that it connects from. Default true.</summary>
    public bool? CheckClientHost { get; set; }

    /// <summary>The timeout of a TLS handshake. Default 10 s.</summary>
    public TimeSpan? HandshakeTimeout { get; set; }

    /// <summary>How long before its expiry the certificate causes a warning. Default 14 days.</summary>
    public TimeSpan? WarnBeforeExpiry { get; set; }

    /// <summary>Whether a peer may do only what the role of its certificate allows. Default enforce.</summary>
    public TlsRoleMode? Roles { get; set; }

    /// <summary>The roles of certificates that carry none, each as <c>ROLE=SUBJECT</c>.</summary>
    public IList<string>? SubjectRoles { get; set; }

    /// <summary>A file of certificates that may not connect. It is read again every second.</summary>
    public string? DenyList { get; set; }
}
