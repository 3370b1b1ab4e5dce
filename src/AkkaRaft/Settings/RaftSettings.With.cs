using AkkaRaft.Settings;

namespace AkkaRaft;

/// <content>Each method gives a copy with one value changed.</content>
public sealed partial class RaftSettings
{
    /// <inheritdoc cref="ClusterId" />
    public RaftSettings WithClusterId(ClusterId value) => With(SettingKeys.ClusterId, copy => copy.ClusterId = value);

    /// <inheritdoc cref="GroupId" />
    public RaftSettings WithGroupId(GroupId value) => With(SettingKeys.GroupId, copy => copy.GroupId = value);

    /// <inheritdoc cref="NodeId" />
    public RaftSettings WithNodeId(NodeId value) => With(SettingKeys.NodeId, copy => copy.NodeId = value);

    /// <inheritdoc cref="Members" />
    public RaftSettings WithMembers(params IEnumerable<RaftMember> value) =>
        With(SettingKeys.Members, copy => copy.Members = value.ToList().AsReadOnly());

    /// <inheritdoc cref="Join" />
    public RaftSettings WithJoin(bool value) => With(SettingKeys.Join, copy => copy.Join = value);

    /// <inheritdoc cref="AutoJoin" />
    public RaftSettings WithAutoJoin(bool value) => With(SettingKeys.AutoJoin, copy => copy.AutoJoin = value);

    /// <inheritdoc cref="ReplaceAfter" />
    public RaftSettings WithReplaceAfter(TimeSpan value) =>
        With(SettingKeys.ReplaceAfter, copy => copy.ReplaceAfter = value);

    /// <inheritdoc cref="Discovery" />
    public RaftSettings WithDiscovery(string value) =>
        With(SettingKeys.Discovery, copy => copy.Discovery = value ?? "");

    /// <inheritdoc cref="DataDir" />
    public RaftSettings WithDataDir(string value) => With(SettingKeys.DataDir, copy => copy.DataDir = value);

    /// <inheritdoc cref="HeartbeatInterval" />
    public RaftSettings WithHeartbeatInterval(TimeSpan value) =>
        With(SettingKeys.HeartbeatInterval, copy => copy.HeartbeatInterval = value);

    /// <inheritdoc cref="ElectionTimeoutMin" />
    public RaftSettings WithElectionTimeoutMin(TimeSpan value) =>
        With(SettingKeys.ElectionTimeoutMin, copy => copy.ElectionTimeoutMin = value);

    /// <inheritdoc cref="ElectionTimeoutMax" />
    public RaftSettings WithElectionTimeoutMax(TimeSpan value) =>
        With(SettingKeys.ElectionTimeoutMax, copy => copy.ElectionTimeoutMax = value);

    /// <inheritdoc cref="TickInterval" />
    public RaftSettings WithTickInterval(TimeSpan value) =>
        With(SettingKeys.TickInterval, copy => copy.TickInterval = value);

    /// <inheritdoc cref="RestAfter" />
    public RaftSettings WithRestAfter(TimeSpan value) =>
        With(SettingKeys.RestAfter, copy => copy.RestAfter = value);

    /// <inheritdoc cref="ScrubInterval" />
    public RaftSettings WithScrubInterval(TimeSpan value) =>
        With(SettingKeys.ScrubInterval, copy => copy.ScrubInterval = value);

    /// <inheritdoc cref="OnHandlerError" />
    public RaftSettings WithOnHandlerError(RaftHandlerError value) =>
        With(SettingKeys.OnHandlerError, copy => copy.OnHandlerError = value);

    /// <inheritdoc cref="TableStore" />
    public RaftSettings WithTableStore(RaftTableStore value) =>
        With(SettingKeys.TableStore, copy => copy.TableStore = value);

    /// <inheritdoc cref="StateCheck" />
    public RaftSettings WithStateCheck(RaftStateCheckMode value) =>
        With(SettingKeys.StateCheck, copy => copy.StateCheck = value);

    /// <inheritdoc cref="StallTimeout" />
    public RaftSettings WithStallTimeout(TimeSpan value) =>
        With(SettingKeys.StallTimeout, copy => copy.StallTimeout = value);

    /// <inheritdoc cref="StateCheckInterval" />
    public RaftSettings WithStateCheckInterval(TimeSpan value) =>
        With(SettingKeys.StateCheckInterval, copy => copy.StateCheckInterval = value);

    /// <inheritdoc cref="OutboxMaxMessages" />
    public RaftSettings WithOutboxMaxMessages(int value) =>
        With(SettingKeys.OutboxMaxMessages, copy => copy.OutboxMaxMessages = value);

    /// <inheritdoc cref="OutboxMaxBytes" />
    public RaftSettings WithOutboxMaxBytes(long value) =>
        With(SettingKeys.OutboxMaxBytes, copy => copy.OutboxMaxBytes = value);

    /// <inheritdoc cref="OutboxMaxConcurrent" />
    public RaftSettings WithOutboxMaxConcurrent(int value) =>
        With(SettingKeys.OutboxMaxConcurrent, copy => copy.OutboxMaxConcurrent = value);

    /// <inheritdoc cref="OutboxTimeout" />
    public RaftSettings WithOutboxTimeout(TimeSpan value) =>
        With(SettingKeys.OutboxTimeout, copy => copy.OutboxTimeout = value);

    /// <inheritdoc cref="OutboxMaxAttempts" />
    public RaftSettings WithOutboxMaxAttempts(int value) =>
        With(SettingKeys.OutboxMaxAttempts, copy => copy.OutboxMaxAttempts = value);

    /// <inheritdoc cref="OutboxBackoffMin" />
    public RaftSettings WithOutboxBackoffMin(TimeSpan value) =>
        With(SettingKeys.OutboxBackoffMin, copy => copy.OutboxBackoffMin = value);

    /// <inheritdoc cref="OutboxBackoffMax" />
    public RaftSettings WithOutboxBackoffMax(TimeSpan value) =>
        With(SettingKeys.OutboxBackoffMax, copy => copy.OutboxBackoffMax = value);

    /// <inheritdoc cref="FeedMaxChanges" />
    public RaftSettings WithFeedMaxChanges(int value) =>
        With(SettingKeys.FeedMaxChanges, copy => copy.FeedMaxChanges = value);

    /// <inheritdoc cref="FeedMaxBytes" />
    public RaftSettings WithFeedMaxBytes(long value) =>
        With(SettingKeys.FeedMaxBytes, copy => copy.FeedMaxBytes = value);

    /// <inheritdoc cref="FeedMaxAge" />
    public RaftSettings WithFeedMaxAge(TimeSpan value) =>
        With(SettingKeys.FeedMaxAge, copy => copy.FeedMaxAge = value);

    /// <inheritdoc cref="MaxPayloadSize" />
    public RaftSettings WithMaxPayloadSize(int value) =>
        With(SettingKeys.MaxPayloadSize, copy => copy.MaxPayloadSize = value);

    /// <inheritdoc cref="MaxCommandSize" />
    public RaftSettings WithMaxCommandSize(int value) =>
        With(SettingKeys.MaxCommandSize, copy => copy.MaxCommandSize = value);

    /// <inheritdoc cref="AppendMaxEntries" />
    public RaftSettings WithAppendMaxEntries(int value) =>
        With(SettingKeys.AppendMaxEntries, copy => copy.AppendMaxEntries = value);

    /// <inheritdoc cref="AppendMaxBytes" />
    public RaftSettings WithAppendMaxBytes(int value) =>
        With(SettingKeys.AppendMaxBytes, copy => copy.AppendMaxBytes = value);

    /// <inheritdoc cref="MaxInflightAppends" />
    public RaftSettings WithMaxInflightAppends(int value) =>
        With(SettingKeys.MaxInflightAppends, copy => copy.MaxInflightAppends = value);

    /// <inheritdoc cref="MaxInflightAppendBytes" />
    public RaftSettings WithMaxInflightAppendBytes(int value) =>
        With(SettingKeys.MaxInflightAppendBytes, copy => copy.MaxInflightAppendBytes = value);

    /// <inheritdoc cref="MaxPendingProposals" />
    public RaftSettings WithMaxPendingProposals(int value) =>
        With(SettingKeys.MaxPendingProposals, copy => copy.MaxPendingProposals = value);

    /// <inheritdoc cref="MaxPendingProposalBytes" />
    public RaftSettings WithMaxPendingProposalBytes(long value) =>
        With(SettingKeys.MaxPendingProposalBytes, copy => copy.MaxPendingProposalBytes = value);

    /// <inheritdoc cref="MaxPendingReads" />
    public RaftSettings WithMaxPendingReads(int value) =>
        With(SettingKeys.MaxPendingReads, copy => copy.MaxPendingReads = value);

    /// <inheritdoc cref="MaxInflightAnswerBytes" />
    public RaftSettings WithMaxInflightAnswerBytes(long value) =>
        With(SettingKeys.MaxInflightAnswerBytes, copy => copy.MaxInflightAnswerBytes = value);

    /// <inheritdoc cref="LeaseReads" />
    public RaftSettings WithLeaseReads(bool value) => With(SettingKeys.LeaseReads, copy => copy.LeaseReads = value);

    /// <inheritdoc cref="ClockDriftBound" />
    public RaftSettings WithClockDriftBound(double value) =>
        With(SettingKeys.ClockDriftBound, copy => copy.ClockDriftBound = value);

    /// <inheritdoc cref="ApplyMaxEntries" />
    public RaftSettings WithApplyMaxEntries(int value) =>
        With(SettingKeys.ApplyMaxEntries, copy => copy.ApplyMaxEntries = value);

    /// <inheritdoc cref="MaxDeferredMessages" />
    public RaftSettings WithMaxDeferredMessages(int value) =>
        With(SettingKeys.MaxDeferredMessages, copy => copy.MaxDeferredMessages = value);

    /// <inheritdoc cref="MaxFormat" />
    public RaftSettings WithMaxFormat(int value) => With(SettingKeys.MaxFormat, copy => copy.MaxFormat = value);

    /// <inheritdoc cref="MaxBufferedRequests" />
    public RaftSettings WithMaxBufferedRequests(int value) =>
        With(SettingKeys.MaxBufferedRequests, copy => copy.MaxBufferedRequests = value);

    /// <inheritdoc cref="PeerUnreachableWarningAfter" />
    public RaftSettings WithPeerUnreachableWarningAfter(TimeSpan value) =>
        With(SettingKeys.PeerUnreachableWarningAfter, copy => copy.PeerUnreachableWarningAfter = value);

    /// <inheritdoc cref="GreetingInterval" />
    public RaftSettings WithGreetingInterval(TimeSpan value) =>
        With(SettingKeys.GreetingInterval, copy => copy.GreetingInterval = value);

    /// <inheritdoc cref="ElectionPriority" />
    public RaftSettings WithElectionPriority(int value) =>
        With(SettingKeys.ElectionPriority, copy => copy.ElectionPriority = value);

    /// <inheritdoc cref="TransferOnStop" />
    public RaftSettings WithTransferOnStop(bool value) =>
        With(SettingKeys.TransferOnStop, copy => copy.TransferOnStop = value);

    /// <inheritdoc cref="TestingJournalBytesPerSecond" />
    public RaftSettings WithTestingJournalBytesPerSecond(long value) =>
        With(SettingKeys.TestingJournalBytesPerSecond, copy => copy.TestingJournalBytesPerSecond = value);

    /// <inheritdoc cref="StopTimeout" />
    public RaftSettings WithStopTimeout(TimeSpan value) =>
        With(SettingKeys.StopTimeout, copy => copy.StopTimeout = value);

    /// <inheritdoc cref="PayloadTypeNames" />
    public RaftSettings WithPayloadTypeNames(params IEnumerable<string> value) =>
        With(SettingKeys.PayloadTypeNames, copy => copy.PayloadTypeNames = value.ToList().AsReadOnly());

    /// <inheritdoc cref="RandomSeed" />
    public RaftSettings WithRandomSeed(ulong? value) => With(SettingKeys.RandomSeed, copy => copy.RandomSeed = value);

    /// <inheritdoc cref="TraceFile" />
    public RaftSettings WithTraceFile(string value) => With(SettingKeys.TraceFile, copy => copy.TraceFile = value);

    /// <inheritdoc cref="SessionTimeout" />
    public RaftSettings WithSessionTimeout(TimeSpan value) =>
        With(SettingKeys.SessionTimeout, copy => copy.SessionTimeout = value);

    /// <inheritdoc cref="MaxSessions" />
    public RaftSettings WithMaxSessions(int value) => With(SettingKeys.MaxSessions, copy => copy.MaxSessions = value);

    /// <inheritdoc cref="MaxSessionResults" />
    public RaftSettings WithMaxSessionResults(int value) =>
        With(SettingKeys.MaxSessionResults, copy => copy.MaxSessionResults = value);

    /// <inheritdoc cref="MaxSessionResultBytes" />
    public RaftSettings WithMaxSessionResultBytes(int value) =>
        With(SettingKeys.MaxSessionResultBytes, copy => copy.MaxSessionResultBytes = value);

    /// <inheritdoc cref="JournalPluginId" />
    public RaftSettings WithJournalPluginId(string value) =>
        With(SettingKeys.JournalPluginId, copy => copy.JournalPluginId = value);

    /// <inheritdoc cref="JournalStore" />
    public RaftSettings WithJournalStore(RaftJournalStore value) =>
        With(SettingKeys.JournalStore, copy => copy.JournalStore = value);

    /// <inheritdoc cref="AllowInMemoryJournal" />
    public RaftSettings WithAllowInMemoryJournal(bool value) =>
        With(SettingKeys.AllowInMemoryJournal, copy => copy.AllowInMemoryJournal = value);

    /// <inheritdoc cref="JournalMaxEventBytes" />
    public RaftSettings WithJournalMaxEventBytes(int value) =>
        With(SettingKeys.JournalMaxEventBytes, copy => copy.JournalMaxEventBytes = value);

    /// <inheritdoc cref="JournalRestartBackoffMin" />
    public RaftSettings WithJournalRestartBackoffMin(TimeSpan value) =>
        With(SettingKeys.JournalRestartBackoffMin, copy => copy.JournalRestartBackoffMin = value);

    /// <inheritdoc cref="JournalRestartBackoffMax" />
    public RaftSettings WithJournalRestartBackoffMax(TimeSpan value) =>
        With(SettingKeys.JournalRestartBackoffMax, copy => copy.JournalRestartBackoffMax = value);

    /// <inheritdoc cref="JournalMaxRestarts" />
    public RaftSettings WithJournalMaxRestarts(int value) =>
        With(SettingKeys.JournalMaxRestarts, copy => copy.JournalMaxRestarts = value);

    /// <inheritdoc cref="JournalHealthyAfter" />
    public RaftSettings WithJournalHealthyAfter(TimeSpan value) =>
        With(SettingKeys.JournalHealthyAfter, copy => copy.JournalHealthyAfter = value);

    /// <inheritdoc cref="SnapshotPluginId" />
    public RaftSettings WithSnapshotPluginId(string value) =>
        With(SettingKeys.SnapshotPluginId, copy => copy.SnapshotPluginId = value);

    /// <inheritdoc cref="SnapshotEntries" />
    public RaftSettings WithSnapshotEntries(int value) =>
        With(SettingKeys.SnapshotEntries, copy => copy.SnapshotEntries = value);

    /// <inheritdoc cref="SnapshotBytes" />
    public RaftSettings WithSnapshotBytes(long value) =>
        With(SettingKeys.SnapshotBytes, copy => copy.SnapshotBytes = value);

    /// <inheritdoc cref="SnapshotMaxIntervals" />
    public RaftSettings WithSnapshotMaxIntervals(int value) =>
        With(SettingKeys.SnapshotMaxIntervals, copy => copy.SnapshotMaxIntervals = value);

    /// <inheritdoc cref="SnapshotTrailingEntries" />
    public RaftSettings WithSnapshotTrailingEntries(int value) =>
        With(SettingKeys.SnapshotTrailingEntries, copy => copy.SnapshotTrailingEntries = value);

    /// <inheritdoc cref="SnapshotTrailingBytes" />
    public RaftSettings WithSnapshotTrailingBytes(long value) =>
        With(SettingKeys.SnapshotTrailingBytes, copy => copy.SnapshotTrailingBytes = value);

    /// <inheritdoc cref="SnapshotChunkBytes" />
    public RaftSettings WithSnapshotChunkBytes(int value) =>
        With(SettingKeys.SnapshotChunkBytes, copy => copy.SnapshotChunkBytes = value);

    /// <inheritdoc cref="SnapshotWindowBytes" />
    public RaftSettings WithSnapshotWindowBytes(int value) =>
        With(SettingKeys.SnapshotWindowBytes, copy => copy.SnapshotWindowBytes = value);

    /// <inheritdoc cref="SnapshotStoreChunkBytes" />
    public RaftSettings WithSnapshotStoreChunkBytes(int value) =>
        With(SettingKeys.SnapshotStoreChunkBytes, copy => copy.SnapshotStoreChunkBytes = value);

    /// <inheritdoc cref="SnapshotWriteRate" />
    public RaftSettings WithSnapshotWriteRate(long value) =>
        With(SettingKeys.SnapshotWriteRate, copy => copy.SnapshotWriteRate = value);

    // A new value replaces an unreadable one and its error.
    RaftSettings With(string key, Action<RaftSettings> change)
    {
        var copy = (RaftSettings)MemberwiseClone();
        change(copy);
        copy._unread = _unread.Remove(key);
        copy._warnings = _warnings.Remove(key);
        return copy;
    }
}
