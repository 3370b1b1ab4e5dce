using AkkaRaft.Settings;

namespace AkkaRaft.TestSupport;

/// <summary>Typed setters for the settings that tests often change, and for values that have no key.</summary>
/// <remarks>A new setting needs none: write <c>settings.With("key = value")</c>.</remarks>
internal static class SettingChanges
{
    public static RaftSettings WithHeartbeatInterval(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.HeartbeatInterval, value);

    public static RaftSettings WithElectionTimeoutMin(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.ElectionTimeoutMin, value);

    public static RaftSettings WithElectionTimeoutMax(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.ElectionTimeoutMax, value);

    public static RaftSettings WithRestAfter(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.RestAfter, value);

    public static RaftSettings WithRebalance(this RaftSettings settings, bool value) =>
        settings.With(SettingKeys.Rebalance, value);

    public static RaftSettings WithRebalanceAfter(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.RebalanceAfter, value);

    public static RaftSettings WithScrubInterval(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.ScrubInterval, value);

    public static RaftSettings WithTableStore(this RaftSettings settings, RaftTableStore value) =>
        settings.With(SettingKeys.TableStore, value);

    public static RaftSettings WithStallTimeout(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.StallTimeout, value);

    public static RaftSettings WithMigrationTimeout(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.MigrationTimeout, value);

    public static RaftSettings WithStateCheckInterval(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.StateCheckInterval, value);

    public static RaftSettings WithOutboxMaxMessages(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.OutboxMaxMessages, value);

    public static RaftSettings WithIdempotencyMaxBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.IdempotencyMaxBytes, value);

    public static RaftSettings WithOutboxMaxConcurrent(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.OutboxMaxConcurrent, value);

    public static RaftSettings WithOutboxTimeout(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.OutboxTimeout, value);

    public static RaftSettings WithOutboxMaxAttempts(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.OutboxMaxAttempts, value);

    public static RaftSettings WithOutboxBackoffMin(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.OutboxBackoffMin, value);

    public static RaftSettings WithMaxPayloadSize(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxPayloadSize, value);

    public static RaftSettings WithMaxCommandSize(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxCommandSize, value);

    public static RaftSettings WithAppendMaxEntries(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.AppendMaxEntries, value);

    public static RaftSettings WithMaxPendingProposals(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxPendingProposals, value);

    public static RaftSettings WithMaxPendingProposalBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.MaxPendingProposalBytes, value);

    public static RaftSettings WithMaxPendingReads(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxPendingReads, value);

    public static RaftSettings WithMaxInflightAnswerBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.MaxInflightAnswerBytes, value);

    public static RaftSettings WithLeaseReads(this RaftSettings settings, bool value) =>
        settings.With(SettingKeys.LeaseReads, value);

    public static RaftSettings WithApplyMaxEntries(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.ApplyMaxEntries, value);

    public static RaftSettings WithMaxFormat(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxFormat, value);

    public static RaftSettings WithElectionPriority(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.ElectionPriority, value);

    public static RaftSettings WithStopTimeout(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.StopTimeout, value);

    public static RaftSettings WithTraceFile(this RaftSettings settings, string value) =>
        settings.With(SettingKeys.TraceFile, value);

    public static RaftSettings WithSessionTimeout(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.SessionTimeout, value);

    public static RaftSettings WithMaxSessions(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxSessions, value);

    public static RaftSettings WithMaxSessionResults(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxSessionResults, value);

    public static RaftSettings WithMaxSessionResultBytes(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.MaxSessionResultBytes, value);

    public static RaftSettings WithJournalRestartBackoffMax(this RaftSettings settings, TimeSpan value) =>
        settings.With(SettingKeys.JournalRestartBackoffMax, value);

    public static RaftSettings WithJournalMaxRestarts(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.JournalMaxRestarts, value);

    public static RaftSettings WithSnapshotEntries(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.SnapshotEntries, value);

    public static RaftSettings WithSnapshotBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.SnapshotBytes, value);

    public static RaftSettings WithSnapshotMaxLogBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.SnapshotMaxLogBytes, value);

    public static RaftSettings WithSnapshotTrailingEntries(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.SnapshotTrailingEntries, value);

    public static RaftSettings WithSnapshotTrailingBytes(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.SnapshotTrailingBytes, value);

    public static RaftSettings WithSnapshotWindowBytes(this RaftSettings settings, int value) =>
        settings.With(SettingKeys.SnapshotWindowBytes, value);

    public static RaftSettings WithSnapshotWriteRate(this RaftSettings settings, long value) =>
        settings.With(SettingKeys.SnapshotWriteRate, value);

    public static RaftSettings WithTickInterval(this RaftSettings settings, TimeSpan value) =>
        settings.WithInternal(old => old with { TickInterval = value });

    public static RaftSettings WithAllowInMemoryJournal(this RaftSettings settings, bool value) =>
        settings.WithInternal(old => old with { AllowInMemoryJournal = value });

    public static RaftSettings WithSnapshotChunkBytes(this RaftSettings settings, int value) =>
        settings.WithInternal(old => old with { SnapshotChunkBytes = value });

    public static RaftSettings WithSnapshotStoreChunkBytes(this RaftSettings settings, int value) =>
        settings.WithInternal(old => old with { SnapshotStoreChunkBytes = value });

    public static RaftClientSettings WithRequestTimeout(this RaftClientSettings settings, TimeSpan value) =>
        settings with { RequestTimeout = value };

    public static RaftClientSettings WithSessions(this RaftClientSettings settings, bool value) =>
        settings with { Sessions = value };

    public static RaftClientSettings WithRetryInterval(this RaftClientSettings settings, TimeSpan value) =>
        settings with { RetryInterval = value };

    public static RaftClientSettings WithMaxPendingRequests(this RaftClientSettings settings, int value) =>
        settings with { MaxPendingRequests = value };

    public static RaftClientSettings WithMaxPendingBytes(this RaftClientSettings settings, long value) =>
        settings with { MaxPendingBytes = value };

    public static RaftClientSettings WithMaxBatchRequests(this RaftClientSettings settings, int value) =>
        settings with { MaxBatchRequests = value };

    public static RaftClientSettings WithMaxPayloadSize(this RaftClientSettings settings, int value) =>
        settings with { MaxPayloadSize = value };

    public static RaftClientSettings WithMaxCommandSize(this RaftClientSettings settings, int value) =>
        settings with { Nodes = settings.Nodes.WithMaxCommandSize(value) };

    public static RaftClientSettings WithMaxBatchBytes(this RaftClientSettings settings, int value) =>
        settings with { Nodes = settings.Nodes.WithInternal(old => old with { AppendMaxBytes = value }) };
}
