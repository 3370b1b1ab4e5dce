namespace AkkaRaft.Tls;

/// <summary>How a process treats the roles of its peers' certificates (docs/security.md).</summary>
public enum TlsRoleMode
{
    /// <summary>Every certificate of the certificate authority (CA) may do everything.</summary>
    Off,

    /// <summary>Everything is allowed. What <see cref="Enforce"/> would deny is logged and counted.</summary>
    Audit,

    /// <summary>A certificate may do only what its role allows.</summary>
    Enforce,
}
