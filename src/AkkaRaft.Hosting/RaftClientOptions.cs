namespace AkkaRaft.Hosting;

/// <summary>
/// The settings of a client, in code or from an <c>IConfiguration</c>. A null property keeps the value of
/// <c>akka.raft.client</c> in HOCON, or its default.
/// </summary>
/// <remarks>hocon/raft.conf explains each setting. Set one that has no property here in HOCON.</remarks>
public sealed class RaftClientOptions : RaftRemotingOptions
{
    /// <inheritdoc cref="RaftClientSettings.ClusterId" />
    public string? ClusterId { get; set; }

    /// <inheritdoc cref="RaftClientSettings.GroupId" />
    public string? GroupId { get; set; }

    /// <summary>
    /// Some or, preferably, all nodes, as <c>id=host:port</c>. Required without <see cref="Discovery"/>.
    /// </summary>
    public IList<string>? ContactPoints { get; set; }

    /// <inheritdoc cref="RaftClientSettings.Discovery" />
    public string? Discovery { get; set; }

    /// <inheritdoc cref="RaftClientSettings.SystemName" />
    public string? SystemName { get; set; }

    /// <inheritdoc cref="RaftClientSettings.RequestTimeout" />
    public TimeSpan? RequestTimeout { get; set; }

    /// <inheritdoc cref="RaftClientSettings.MaxPendingRequests" />
    public int? MaxPendingRequests { get; set; }

    /// <inheritdoc cref="RaftClientSettings.MaxPendingBytes" />
    public long? MaxPendingBytes { get; set; }

    /// <inheritdoc cref="RaftClientSettings.MaxBatchRequests" />
    public int? MaxBatchRequests { get; set; }

    /// <inheritdoc cref="RaftClientSettings.MaxPayloadSize" />
    public int? MaxPayloadSize { get; set; }
}
