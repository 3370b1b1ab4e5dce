namespace AkkaRaft.Hosting;

/// <summary>The address and the secret of this process, which all its nodes and clients share.</summary>
public abstract class RaftRemotingOptions
{
    private protected RaftRemotingOptions()
    {
    }

    /// <summary>
    /// The host at which others reach this process. A node defaults to its member address, and a client needs none.
    /// </summary>
    public string? Host { get; set; }

    /// <summary>The port at which others reach this process. A node defaults to its member address.</summary>
    public int? Port { get; set; }

    /// <summary>Where the process listens, such as <c>0.0.0.0</c>. Default <see cref="Host"/>.</summary>
    public string? BindHost { get; set; }

    /// <summary>The port at which the process listens. Default <see cref="Port"/>.</summary>
    public int? BindPort { get; set; }

    /// <summary>Whether host names resolve to IPv6 addresses instead of IPv4 addresses. Default false.</summary>
    public bool? DnsUseIpv6 { get; set; }

    /// <summary>
    /// The cluster's secret or a token, a list of them, or the path of a file with such a list. A process that listens
    /// beyond loopback needs it. The entry none means no TLS. The variable AKKARAFT_SECRET overrides it.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>Mutual TLS with certificates of your own, in place of a secret.</summary>
    public RaftTlsOptions Tls { get; } = new();
}
