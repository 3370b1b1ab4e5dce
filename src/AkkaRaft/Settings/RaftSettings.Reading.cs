using Akka.Configuration;
using Akka.Configuration.Hocon;
using AkkaRaft.Settings;

namespace AkkaRaft;

public sealed partial class RaftSettings
{
    /// <summary>All keys; a test compares them with reference.conf.</summary>
    internal static ImmutableArray<string> Keys => KeysOnce.Value;

    static readonly Lazy<ImmutableArray<string>> KeysOnce = new(() =>
    {
        var reader = new SettingsReader(Config.Empty, ReferenceConfig.GetConfig(Section), key => key);
        new RaftSettings().Fill(reader, null);
        return [.. reader.Keys];
    });

    static RaftSettings Read(Config section, string? group, GivenSettings? given = null)
    {
        var shared = section.IsEmpty ? Config.Empty : section;
        var settings = new RaftSettings();
        var named = group ?? (shared.GetString(SettingKeys.GroupId, "") is { Length: > 0 } own ? own : DefaultGroup);
        // Only a valid name may stand in a path; in quotes, because it may have dots.
        var ofGroup = IsGroupName(named) ? shared.GetConfig($"groups.\"{named}\"") : null;
        var config = ofGroup is null || ofGroup.IsEmpty ? shared : ofGroup.WithFallback(shared);

        var path = $"{Section}.groups.{named}";
        if (ofGroup is not null && !ofGroup.IsEmpty)
            settings._paths = Keys.Where(ofGroup.HasPath)
                .ToImmutableDictionary(key => key, key => $"{path}.{key}");
        if (given is not null)
        {
            config = given.Over(config);
            settings._paths = settings._paths.SetItems(given.Paths);
        }

        var reader = new SettingsReader(config, ReferenceConfig.GetConfig(Section), settings.PathOf);
        settings.Fill(reader, group);
        reader.RefuseUnknownKeys(shared, Section, "client", "groups", "tls", "cluster");
        reader.RefuseUnknownKeys(ofGroup, path);
        foreach (var (other, block) in Blocks(shared))
        {
            if (other != named) reader.WarnOfUnknownKeys(block, $"{Section}.groups.{other}");
        }

        if (ofGroup?.HasPath(SettingKeys.GroupId) == true && ofGroup.GetString(SettingKeys.GroupId, "") != named)
            reader.Add(SettingKeys.GroupId, $"the block of group \"{named}\" cannot name another group.");
        settings._unread = reader.Errors;
        settings._warnings = reader.Warnings;
        return settings;
    }

    void Fill(SettingsReader reader, string? group)
    {
        ClusterId = reader.Parsed(SettingKeys.ClusterId, AkkaRaft.ClusterId.Parse, default);
        GroupId = reader.Parsed(SettingKeys.GroupId, AkkaRaft.GroupId.Parse, AkkaRaft.GroupId.Parse(DefaultGroup));
        if (group is not null) GroupId = IsGroupName(group) ? AkkaRaft.GroupId.Parse(group) : new GroupId(group);
        NodeId = reader.Parsed(SettingKeys.NodeId, AkkaRaft.NodeId.Parse, default);
        Members = reader.ParsedList(SettingKeys.Members, RaftMember.Parse);
        Join = reader.Switch(SettingKeys.Join);
        AutoJoin = reader.Switch(SettingKeys.AutoJoin);
        ReplaceAfter = reader.Time(SettingKeys.ReplaceAfter);
        Discovery = reader.Text(SettingKeys.Discovery);
        DataDir = reader.Place(SettingKeys.DataDir);
        HeartbeatInterval = reader.Time(SettingKeys.HeartbeatInterval);
        ElectionTimeoutMin = reader.Time(SettingKeys.ElectionTimeoutMin);
        ElectionTimeoutMax = reader.Time(SettingKeys.ElectionTimeoutMax);
        TickInterval = reader.Time(SettingKeys.TickInterval);
        RestAfter = reader.Time(SettingKeys.RestAfter);
        ScrubInterval = reader.Time(SettingKeys.ScrubInterval);
        OnHandlerError = reader.Parsed(SettingKeys.OnHandlerError, ParseWord<RaftHandlerError>, default);
        TableStore = reader.Parsed(SettingKeys.TableStore, ParseWord<RaftTableStore>, default);
        StateCheck = reader.Parsed(SettingKeys.StateCheck, ParseWord<RaftStateCheckMode>, default);
        StallTimeout = reader.Time(SettingKeys.StallTimeout);
        StateCheckInterval = reader.Time(SettingKeys.StateCheckInterval);
        OutboxMaxMessages = reader.Count(SettingKeys.OutboxMaxMessages);
        OutboxMaxBytes = reader.LongBytes(SettingKeys.OutboxMaxBytes);
        OutboxMaxConcurrent = reader.Count(SettingKeys.OutboxMaxConcurrent);
        OutboxTimeout = reader.Time(SettingKeys.OutboxTimeout);
        OutboxMaxAttempts = reader.Count(SettingKeys.OutboxMaxAttempts);
        OutboxBackoffMin = reader.Time(SettingKeys.OutboxBackoffMin);
        OutboxBackoffMax = reader.Time(SettingKeys.OutboxBackoffMax);
        FeedMaxChanges = reader.Count(SettingKeys.FeedMaxChanges);
        FeedMaxBytes = reader.LongBytes(SettingKeys.FeedMaxBytes);
        FeedMaxAge = reader.Time(SettingKeys.FeedMaxAge);
        MaxPayloadSize = reader.Bytes(SettingKeys.MaxPayloadSize);
        MaxCommandSize = reader.Bytes(SettingKeys.MaxCommandSize);
        AppendMaxEntries = reader.Count(SettingKeys.AppendMaxEntries);
        AppendMaxBytes = reader.Bytes(SettingKeys.AppendMaxBytes);
        MaxInflightAppends = reader.Count(SettingKeys.MaxInflightAppends);
        MaxInflightAppendBytes = reader.Bytes(SettingKeys.MaxInflightAppendBytes);
        MaxPendingProposals = reader.Count(SettingKeys.MaxPendingProposals);
        MaxPendingProposalBytes = reader.LongBytes(SettingKeys.MaxPendingProposalBytes);
        MaxPendingReads = reader.Count(SettingKeys.MaxPendingReads);
        MaxInflightAnswerBytes = reader.LongBytes(SettingKeys.MaxInflightAnswerBytes);
        LeaseReads = reader.Switch(SettingKeys.LeaseReads);
        ClockDriftBound = reader.Share(SettingKeys.ClockDriftBound);
        ApplyMaxEntries = reader.Count(SettingKeys.ApplyMaxEntries);
        MaxDeferredMessages = reader.Count(SettingKeys.MaxDeferredMessages);
        MaxFormat = reader.Count(SettingKeys.MaxFormat);
        MaxBufferedRequests = reader.Count(SettingKeys.MaxBufferedRequests);
        PeerUnreachableWarningAfter = reader.Time(SettingKeys.PeerUnreachableWarningAfter);
        GreetingInterval = reader.Time(SettingKeys.GreetingInterval);
        StopTimeout = reader.Time(SettingKeys.StopTimeout);
        PayloadTypeNames = reader.Texts(SettingKeys.PayloadTypeNames);
        RandomSeed = reader.Parsed<ulong?>(SettingKeys.RandomSeed, ParseSeed, null);
        TraceFile = reader.Place(SettingKeys.TraceFile);
        SessionTimeout = reader.Time(SettingKeys.SessionTimeout);
        MaxSessions = reader.Count(SettingKeys.MaxSessions);
        MaxSessionResults = reader.Count(SettingKeys.MaxSessionResults);
        MaxSessionResultBytes = reader.Bytes(SettingKeys.MaxSessionResultBytes);
        ElectionPriority = reader.Count(SettingKeys.ElectionPriority);
        TransferOnStop = reader.Switch(SettingKeys.TransferOnStop);
        TestingJournalBytesPerSecond = reader.LongBytes(SettingKeys.TestingJournalBytesPerSecond);
        JournalPluginId = reader.Text(SettingKeys.JournalPluginId);
        JournalStore = reader.Parsed(SettingKeys.JournalStore, ParseWord<RaftJournalStore>, RaftJournalStore.Log);
        AllowInMemoryJournal = reader.Switch(SettingKeys.AllowInMemoryJournal);
        JournalMaxEventBytes = reader.Bytes(SettingKeys.JournalMaxEventBytes);
        JournalRestartBackoffMin = reader.Time(SettingKeys.JournalRestartBackoffMin);
        JournalRestartBackoffMax = reader.Time(SettingKeys.JournalRestartBackoffMax);
        JournalMaxRestarts = reader.Limit(SettingKeys.JournalMaxRestarts);
        JournalHealthyAfter = reader.Time(SettingKeys.JournalHealthyAfter);
        SnapshotPluginId = reader.Text(SettingKeys.SnapshotPluginId);
        SnapshotEntries = reader.Count(SettingKeys.SnapshotEntries);
        SnapshotBytes = reader.LongBytes(SettingKeys.SnapshotBytes);
        SnapshotMaxIntervals = reader.Count(SettingKeys.SnapshotMaxIntervals);
        SnapshotTrailingEntries = reader.Count(SettingKeys.SnapshotTrailingEntries);
        SnapshotTrailingBytes = reader.LongBytes(SettingKeys.SnapshotTrailingBytes);
        SnapshotChunkBytes = reader.Bytes(SettingKeys.SnapshotChunkBytes);
        SnapshotWindowBytes = reader.Bytes(SettingKeys.SnapshotWindowBytes);
        SnapshotStoreChunkBytes = reader.Bytes(SettingKeys.SnapshotStoreChunkBytes);
        SnapshotWriteRate = reader.LongBytes(SettingKeys.SnapshotWriteRate);
    }

    // Other groups may run on other nodes with the same file; or a name is mistyped.
    static IEnumerable<(string Group, HoconValue Block)> Blocks(Config shared) =>
        shared.HasPath("groups") && shared.GetValue("groups") is { } groups && groups.IsObject()
            ? groups.GetObject().Items.Where(item => item.Value.IsObject())
            .Select(item => (item.Key.Trim('"'), item.Value))
            : [];

    const string DefaultGroup = "default";

    static bool IsGroupName(string text)
    {
        try
        {
            return AkkaRaft.GroupId.Parse(text).Value == text;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    // As in HOCON, fail-command, or as in .NET's configuration, FailCommand.
    static T ParseWord<T>(string text) where T : struct, Enum =>
        Enum.GetValues<T>().Cast<T?>().FirstOrDefault(value =>
            $"{value}".Equals(text.Replace("-", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase))
        ?? throw new FormatException($"it must be {string.Join(" or ",
            Enum.GetNames<T>().Select(System.Text.Json.JsonNamingPolicy.KebabCaseLower.ConvertName))}.");

    static ulong? ParseSeed(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw new FormatException("it must be empty or an integer from 0 to 18446744073709551615.");
}
