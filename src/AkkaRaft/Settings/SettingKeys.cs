using System.Runtime.CompilerServices;
using System.Text.Json;

namespace AkkaRaft.Settings;

/// <summary>Declares every setting of <c>akka.raft</c>: its key, type and bounds.</summary>
/// <remarks>
/// To add a setting, add a field here, and its default and description to hocon/raft.conf. It is then read from HOCON,
/// bound from appsettings.json under the field's name, set by <see cref="RaftSettings.With(string)"/>, checked against
/// its bounds, and available through <see cref="RaftSettings.Get"/>. Rules that relate several settings are in
/// <see cref="SettingsRules"/>.
/// </remarks>
internal static class SettingKeys
{
    // Safely within the limits of Akka's and .NET's timers.
    static readonly TimeSpan LongestDuration = TimeSpan.FromDays(1);

    // Must precede the declarations, which add themselves to it.
    static readonly List<SettingKey> Declared = [];

    public static readonly SettingKey<ClusterId> ClusterId = Parsed("cluster-id", AkkaRaft.ClusterId.Parse);
    public static readonly SettingKey<GroupId> GroupId =
        Parsed("group", AkkaRaft.GroupId.Parse, ifEmpty: new GroupId(SettingValues.DefaultGroup));
    public static readonly SettingKey<NodeId> NodeId = Parsed("node-id", AkkaRaft.NodeId.Parse);
    public static readonly SettingKey<IReadOnlyList<RaftMember>> Members = List("members", RaftMember.Parse);
    public static readonly SettingKey<bool> Join = Switch("join");
    public static readonly SettingKey<bool> AutoJoin = Switch("auto-join");
    public static readonly SettingKey<TimeSpan> ReplaceAfter = Duration("replace-after");
    public static readonly SettingKey<string> Discovery = Text("discovery");
    public static readonly SettingKey<string> DataDir = FilePath("data-dir");

    public static readonly SettingKey<TimeSpan> HeartbeatInterval = Duration("heartbeat-interval",
        min: TimeSpan.FromMilliseconds(20), why: "because Akka's scheduler cannot keep a shorter one");
    public static readonly SettingKey<TimeSpan> ElectionTimeoutMin = Duration("election-timeout-min");
    public static readonly SettingKey<TimeSpan> ElectionTimeoutMax = Duration("election-timeout-max");
    public static readonly SettingKey<TimeSpan> RestAfter = Duration("rest-after");
    public static readonly SettingKey<bool> Rebalance = Switch("rebalance");
    public static readonly SettingKey<TimeSpan> RebalanceAfter = Duration("rebalance-after");
    public static readonly SettingKey<TimeSpan?> RehearseAfter = Delay("rehearse-after");
    public static readonly SettingKey<TimeSpan> ScrubInterval = Duration("scrub-interval");

    public static readonly SettingKey<RaftHandlerError> OnHandlerError = Choice<RaftHandlerError>("on-handler-error");
    public static readonly SettingKey<bool> DropUnknownMembers = Switch("drop-unknown-members");
    public static readonly SettingKey<string> AcceptSchema = Text("accept-schema");
    public static readonly SettingKey<RaftTableStore> TableStore = Choice<RaftTableStore>("table-store");
    public static readonly SettingKey<RaftStateCheckMode> StateCheck = Choice<RaftStateCheckMode>("state-check");
    public static readonly SettingKey<TimeSpan> StallTimeout = Duration("stall-timeout");
    public static readonly SettingKey<TimeSpan> MigrationTimeout = Duration("migration-timeout");
    public static readonly SettingKey<TimeSpan> StateCheckInterval = Duration("state-check-interval");
    public static readonly SettingKey<bool> AcceptChangedReplay = Switch("accept-changed-replay");

    public static readonly SettingKey<TimeSpan> IdempotencyRetention = Age("idempotency.retention");
    public static readonly SettingKey<long> IdempotencyMaxBytes = LongBytes("idempotency.max-bytes", min: 0);

    public static readonly SettingKey<int> OutboxMaxMessages = Count("outbox.max-messages", min: 1);
    public static readonly SettingKey<long> OutboxMaxBytes = LongBytes("outbox.max-bytes", min: 1);
    public static readonly SettingKey<int?> OutboxMaxConcurrent = CountOrAuto("outbox.max-concurrent", min: 0);
    public static readonly SettingKey<TimeSpan> OutboxTimeout = Duration("outbox.timeout");
    public static readonly SettingKey<int> OutboxMaxAttempts = Count("outbox.max-attempts", min: 1);
    public static readonly SettingKey<TimeSpan> OutboxBackoffMin = Duration("outbox.backoff-min");
    public static readonly SettingKey<TimeSpan> OutboxBackoffMax = Duration("outbox.backoff-max");

    public static readonly SettingKey<int> FeedMaxChanges = Count("feed.max-changes", min: 1);
    public static readonly SettingKey<long> FeedMaxBytes = LongBytes("feed.max-bytes", min: 1);
    public static readonly SettingKey<TimeSpan> FeedMaxAge = Age("feed.max-age");

    public static readonly SettingKey<int> MaxPayloadSize =
        Bytes("max-payload-size", min: 0, max: RaftSettings.LargestPayload);
    public static readonly SettingKey<int> MaxCommandSize = Bytes("max-command-size", min: 1);
    public static readonly SettingKey<int> AppendMaxEntries = Count("append-max-entries", min: 1);
    public static readonly SettingKey<int> MaxInflightAppends = Count("max-inflight-appends", min: 1);
    public static readonly SettingKey<int> MaxInflightAppendBytes = Bytes("max-inflight-append-bytes", min: 1);
    public static readonly SettingKey<int> MaxPendingProposals = Count("max-pending-proposals", min: 1);
    public static readonly SettingKey<long> MaxPendingProposalBytes = LongBytes("max-pending-proposal-bytes", min: 1);
    public static readonly SettingKey<int> MaxPendingReads = Count("max-pending-reads", min: 1);
    public static readonly SettingKey<long> MaxInflightAnswerBytes = LongBytes("max-inflight-answer-bytes", min: 1);
    public static readonly SettingKey<bool> LeaseReads = Switch("lease-reads");
    public static readonly SettingKey<double> ClockDriftBound = Fraction("clock-drift-bound", min: 0.001, max: 1);
    public static readonly SettingKey<int> ApplyMaxEntries = Count("apply-max-entries", min: 1);
    public static readonly SettingKey<int> MaxDeferredMessages = Count("max-deferred-messages", min: 1);
    public static readonly SettingKey<int> MaxFormat = Declare(nameof(MaxFormat), "max-format",
        reader => reader.Count("max-format"), CheckFormat);
    public static readonly SettingKey<int> MaxBufferedRequests = Count("max-buffered-requests", min: 1);

    public static readonly SettingKey<TimeSpan> StopTimeout = Duration("stop-timeout");
    public static readonly SettingKey<int> ElectionPriority = Count("election-priority",
        min: Consensus.ElectionPriority.Lowest, max: Consensus.ElectionPriority.Highest);
    public static readonly SettingKey<IReadOnlyList<string>> PayloadTypeNames = List("payload-types", name => name);
    public static readonly SettingKey<string> TraceFile = FilePath("trace-file");

    public static readonly SettingKey<TimeSpan> SessionTimeout = Duration("sessions.timeout",
        min: TimeSpan.FromSeconds(1), why: "or sessions expire between two retries");
    public static readonly SettingKey<int> MaxSessions = Count("sessions.max-sessions", min: 1);
    public static readonly SettingKey<int> MaxSessionResults = Count("sessions.max-results", min: 1);
    public static readonly SettingKey<int> MaxSessionResultBytes = Bytes("sessions.max-result-bytes", min: 1);

    public static readonly SettingKey<string> JournalPluginId = Text("journal.plugin-id");
    public static readonly SettingKey<TimeSpan> JournalRestartBackoffMin = Duration("journal.restart-backoff-min");
    public static readonly SettingKey<TimeSpan> JournalRestartBackoffMax = Duration("journal.restart-backoff-max");
    public static readonly SettingKey<int> JournalMaxRestarts = Limit("journal.max-restarts", min: 0);
    public static readonly SettingKey<TimeSpan> JournalHealthyAfter = Duration("journal.healthy-after");

    public static readonly SettingKey<string> SnapshotPluginId = Text("snapshot.plugin-id");
    public static readonly SettingKey<int> SnapshotEntries = Count("snapshot.entries", min: 1);
    public static readonly SettingKey<long> SnapshotBytes = LongBytes("snapshot.bytes", min: 1);
    public static readonly SettingKey<long> SnapshotMaxLogBytes = LongBytes("snapshot.max-log-bytes", min: 0);
    public static readonly SettingKey<int> SnapshotMaxIntervals = Count("snapshot.max-intervals", min: 1);
    public static readonly SettingKey<int> SnapshotTrailingEntries = Count("snapshot.trailing-entries", min: 0);
    public static readonly SettingKey<long> SnapshotTrailingBytes = LongBytes("snapshot.trailing-bytes", min: 0);
    public static readonly SettingKey<int> SnapshotWindowBytes = Bytes("snapshot.window-bytes", min: 1);
    public static readonly SettingKey<long> SnapshotWriteRate = LongBytes("snapshot.write-rate", min: 1);

    /// <summary>All settings, in the order of declaration.</summary>
    public static IReadOnlyList<SettingKey> All => Declared;

    static SettingKey<bool> Switch(string key, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Switch(key));

    static SettingKey<string> Text(string key, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Text(key));

    static SettingKey<string> FilePath(string key, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.FilePath(key));

    static SettingKey<T> Parsed<T>(string key, Func<string, T> parse, T ifEmpty = default!,
        [CallerMemberName] string name = "") => Declare(name, key, reader => reader.Parsed(key, parse, ifEmpty));

    static SettingKey<IReadOnlyList<T>> List<T>(string key, Func<string, T> parse,
        [CallerMemberName] string name = "") => Declare(name, key, reader => reader.ParsedList(key, parse));

    static SettingKey<T> Choice<T>(string key, [CallerMemberName] string name = "") where T : struct, Enum =>
        Parsed(key, ParseEnum<T>, name: name);

    static SettingKey<int> Count(string key, int min, int? max = null, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Count(key), Bounds(min, max, value => SettingText.Number(value)));

    /// <summary>A count that is null for <c>auto</c>.</summary>
    static SettingKey<int?> CountOrAuto(string key, int min, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.CountOrAuto(key),
            value => value is { } count ? Bounds(min, null, each => SettingText.Number(each))(count) : null);

    /// <summary>A count that may be <c>unlimited</c>.</summary>
    static SettingKey<int> Limit(string key, int min, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Limit(key), Bounds(min, null, value => SettingText.Number(value)));

    static SettingKey<int> Bytes(string key, int min, int? max = null, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Bytes(key), Bounds(min, max, value => SettingText.OfBytes(value)));

    static SettingKey<long> LongBytes(string key, long min, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.LongBytes(key), Bounds(min, null, SettingText.OfBytes));

    static SettingKey<double> Fraction(string key, double min, double max, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Fraction(key),
            Bounds(min, max, value => value.ToString(CultureInfo.InvariantCulture)));

    /// <summary>A positive duration that a timer can wait for.</summary>
    static SettingKey<TimeSpan> Duration(string key, TimeSpan min = default, string? why = null,
        [CallerMemberName] string name = "") => Declare(name, key, reader => reader.Time(key),
            value => CheckDuration(value, min, why));

    /// <summary>A duration that may also be <c>off</c> (infinite) or <c>auto</c> (null).</summary>
    static SettingKey<TimeSpan?> Delay(string key, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Delay(key),
            value => value is { } time && time != Timeout.InfiniteTimeSpan ? CheckDuration(time) : null);

    /// <summary>A positive duration that no timer waits for, so it has no upper bound.</summary>
    static SettingKey<TimeSpan> Age(string key, [CallerMemberName] string name = "") =>
        Declare(name, key, reader => reader.Time(key),
            value => value > TimeSpan.Zero ? null : $"{SettingText.Of(value)}: it must be more than 0.");

    static SettingKey<T> Declare<T>(string name, string key, Func<SettingsReader, T> read,
        Func<T, string?>? check = null)
    {
        var setting = new SettingKey<T>(Declared.Count, name, key, read, check);
        Declared.Add(setting);
        return setting;
    }

    static string? CheckDuration(TimeSpan value, TimeSpan min = default, string? why = null) =>
        value <= TimeSpan.Zero || value > LongestDuration
            ? $"{SettingText.Of(value)}: it must be more than 0 and at most {SettingText.Of(LongestDuration)}."
            : value < min ? $"{SettingText.Of(value)}: it must be at least {SettingText.Of(min)}, {why}." : null;

    static string? CheckFormat(int format) => format switch
    {
        < Formats.Oldest => $"{SettingText.Number(format)}: it must be at least {Formats.Oldest}. Finish the upgrade "
            + "to release 0.6 first, or stop all nodes of the older release. Then remove the setting, or set it to "
            + $"{Formats.Oldest} to keep a rollback to 0.6 possible (docs/upgrades.md).",
        > Formats.Newest => $"{SettingText.Number(format)}: it must be at most {Formats.Newest}, the newest that this "
            + "release knows.",
        _ => null,
    };

    static Func<T, string?> Bounds<T>(T min, T? max, Func<T, string> format)
        where T : struct, IComparable<T> => value =>
    {
        if (value.CompareTo(min) >= 0 && value.CompareTo(max ?? value) <= 0) return null;
        var least = string.Create(CultureInfo.InvariantCulture, $"{min}");
        var range = max is { } most ? $"from {least} to {format(most)}" : $"at least {least}";
        return $"{format(value)}: it must be {range}.";
    };

    // Accepts HOCON's spelling, fail-command, and that of .NET's configuration, FailCommand.
    static T ParseEnum<T>(string text) where T : struct, Enum =>
        Enum.GetValues<T>().Cast<T?>().FirstOrDefault(value =>
            $"{value}".Equals(text.Replace("-", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase))
        ?? throw new FormatException($"it must be {string.Join(" or ",
            Enum.GetNames<T>().Select(JsonNamingPolicy.KebabCaseLower.ConvertName))}.");
}
