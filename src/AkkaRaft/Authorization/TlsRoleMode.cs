namespace AkkaRaft.Tls;

/// <summary>How a process treats the roles of its peers' certificates (docs/security.md).</summary>
public enum TlsRoleMode
{
    /// <summary>A certificate may do only what its role allows.</summary>
    Enforce,

    /// <summary>Everything is allowed. What <see cref="Enforce"/> would deny is logged and counted.</summary>
    Audit,
}
