namespace AkkaRaft.Hosting;

/// <summary>
/// The settings of a node, in code or from an <c>IConfiguration</c>. A null property keeps the value of
/// <c>akka.raft</c> in HOCON, or its default.
/// </summary>
/// <remarks>hocon/raft.conf explains each setting. Set one that has no property here in HOCON.</remarks>
public sealed class RaftOptions : RaftRemotingOptions
{
    /// <inheritdoc cref="RaftSettings.ClusterId" />
    public string? ClusterId { get; set; }

    /// <inheritdoc cref="RaftSettings.GroupId" />
    public string? GroupId { get; set; }

    /// <inheritdoc cref="RaftSettings.NodeId" />
    public string? NodeId { get; set; }

    /// <summary>
    /// All initial members as <c>id=host:port</c>, identical on every node. Required unless <see cref="Join"/>.
    /// </summary>
    /// <remarks>Akka.Remote listens at this node's own address, unless it is configured otherwise.</remarks>
    public IList<string>? Members { get; set; }

    /// <inheritdoc cref="RaftSettings.Join" />
    public bool? Join { get; set; }

    /// <inheritdoc cref="RaftSettings.AutoJoin" />
    public bool? AutoJoin { get; set; }

    /// <inheritdoc cref="RaftSettings.ReplaceAfter" />
    public TimeSpan? ReplaceAfter { get; set; }

    /// <inheritdoc cref="RaftSettings.Discovery" />
    public string? Discovery { get; set; }

    /// <inheritdoc cref="RaftSettings.DataDir" />
    public string? DataDir { get; set; }

    /// <summary>Scheduled backups.</summary>
    public RaftBackupScheduleOptions Backup { get; } = new();

    /// <summary>
    /// The name of the ActorSystem, if it is not the cluster's id. <c>builder.AddRaft</c> and the tool <c>akkaraft</c>
    /// use it. With your own <c>AddAkka</c>, it must be the name that you pass there.
    /// </summary>
    public string? SystemName { get; set; }

    /// <summary>
    /// The timeout of this process's requests to the group, unless a call passes its own. The default is
    /// <c>akka.raft.client.request-timeout</c>, 5 s.
    /// </summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.HeartbeatInterval" />
    public TimeSpan? HeartbeatInterval { get; set; }

    /// <inheritdoc cref="RaftSettings.ElectionTimeoutMin" />
    public TimeSpan? ElectionTimeoutMin { get; set; }

    /// <inheritdoc cref="RaftSettings.ElectionTimeoutMax" />
    public TimeSpan? ElectionTimeoutMax { get; set; }

    /// <inheritdoc cref="RaftSettings.RestAfter" />
    public TimeSpan? RestAfter { get; set; }

    /// <inheritdoc cref="RaftSettings.Rebalance" />
    public bool? Rebalance { get; set; }

    /// <inheritdoc cref="RaftSettings.RebalanceAfter" />
    public TimeSpan? RebalanceAfter { get; set; }

    /// <inheritdoc cref="RaftSettings.ScrubInterval" />
    public TimeSpan? ScrubInterval { get; set; }

    /// <inheritdoc cref="RaftSettings.OnHandlerError" />
    public RaftHandlerError? OnHandlerError { get; set; }

    /// <inheritdoc cref="RaftSettings.TableStore" />
    public RaftTableStore? TableStore { get; set; }

    /// <inheritdoc cref="RaftSettings.StateCheck" />
    public RaftStateCheckMode? StateCheck { get; set; }

    /// <inheritdoc cref="RaftSettings.StallTimeout" />
    public TimeSpan? StallTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.MigrationTimeout" />
    public TimeSpan? MigrationTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.StateCheckInterval" />
    public TimeSpan? StateCheckInterval { get; set; }

    /// <inheritdoc cref="RaftSettings.IdempotencyRetention" />
    public TimeSpan? IdempotencyRetention { get; set; }

    /// <inheritdoc cref="RaftSettings.IdempotencyMaxBytes" />
    public long? IdempotencyMaxBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxMaxMessages" />
    public int? OutboxMaxMessages { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxMaxBytes" />
    public long? OutboxMaxBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxMaxConcurrent" />
    public int? OutboxMaxConcurrent { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxTimeout" />
    public TimeSpan? OutboxTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxMaxAttempts" />
    public int? OutboxMaxAttempts { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxBackoffMin" />
    public TimeSpan? OutboxBackoffMin { get; set; }

    /// <inheritdoc cref="RaftSettings.OutboxBackoffMax" />
    public TimeSpan? OutboxBackoffMax { get; set; }

    /// <inheritdoc cref="RaftSettings.FeedMaxChanges" />
    public int? FeedMaxChanges { get; set; }

    /// <inheritdoc cref="RaftSettings.FeedMaxBytes" />
    public long? FeedMaxBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.FeedMaxAge" />
    public TimeSpan? FeedMaxAge { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxPayloadSize" />
    public int? MaxPayloadSize { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxCommandSize" />
    public int? MaxCommandSize { get; set; }

    /// <inheritdoc cref="RaftSettings.AppendMaxEntries" />
    public int? AppendMaxEntries { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxInflightAppends" />
    public int? MaxInflightAppends { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxInflightAppendBytes" />
    public int? MaxInflightAppendBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxPendingProposals" />
    public int? MaxPendingProposals { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxPendingProposalBytes" />
    public long? MaxPendingProposalBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxPendingReads" />
    public int? MaxPendingReads { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxInflightAnswerBytes" />
    public long? MaxInflightAnswerBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.LeaseReads" />
    public bool? LeaseReads { get; set; }

    /// <inheritdoc cref="RaftSettings.ClockDriftBound" />
    public double? ClockDriftBound { get; set; }

    /// <inheritdoc cref="RaftSettings.ApplyMaxEntries" />
    public int? ApplyMaxEntries { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxDeferredMessages" />
    public int? MaxDeferredMessages { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxFormat" />
    public int? MaxFormat { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxBufferedRequests" />
    public int? MaxBufferedRequests { get; set; }

    /// <inheritdoc cref="RaftSettings.StopTimeout" />
    public TimeSpan? StopTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.ElectionPriority" />
    public int? ElectionPriority { get; set; }

    /// <inheritdoc cref="RaftSettings.PayloadTypeNames" />
    public IList<string>? PayloadTypeNames { get; set; }

    /// <inheritdoc cref="RaftSettings.TraceFile" />
    public string? TraceFile { get; set; }

    /// <inheritdoc cref="RaftSettings.SessionTimeout" />
    public TimeSpan? SessionTimeout { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxSessions" />
    public int? MaxSessions { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxSessionResults" />
    public int? MaxSessionResults { get; set; }

    /// <inheritdoc cref="RaftSettings.MaxSessionResultBytes" />
    public int? MaxSessionResultBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.JournalPluginId" />
    public string? JournalPluginId { get; set; }

    /// <inheritdoc cref="RaftSettings.JournalRestartBackoffMin" />
    public TimeSpan? JournalRestartBackoffMin { get; set; }

    /// <inheritdoc cref="RaftSettings.JournalRestartBackoffMax" />
    public TimeSpan? JournalRestartBackoffMax { get; set; }

    /// <inheritdoc cref="RaftSettings.JournalMaxRestarts" />
    public int? JournalMaxRestarts { get; set; }

    /// <inheritdoc cref="RaftSettings.JournalHealthyAfter" />
    public TimeSpan? JournalHealthyAfter { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotPluginId" />
    public string? SnapshotPluginId { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotEntries" />
    public int? SnapshotEntries { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotBytes" />
    public long? SnapshotBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotMaxIntervals" />
    public int? SnapshotMaxIntervals { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotMaxLogBytes" />
    public long? SnapshotMaxLogBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotTrailingEntries" />
    public int? SnapshotTrailingEntries { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotTrailingBytes" />
    public long? SnapshotTrailingBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotWindowBytes" />
    public int? SnapshotWindowBytes { get; set; }

    /// <inheritdoc cref="RaftSettings.SnapshotWriteRate" />
    public long? SnapshotWriteRate { get; set; }
}
