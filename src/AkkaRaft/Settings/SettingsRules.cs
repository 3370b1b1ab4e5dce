using AkkaRaft.Storage;
using static AkkaRaft.Settings.SettingText;

namespace AkkaRaft.Settings;

internal sealed class SettingsRules(RaftSettings settings, ImmutableDictionary<string, string> unread)
{
    static readonly TimeSpan ShortestTick = TimeSpan.FromMilliseconds(10);

    static readonly TimeSpan ShortestSession = TimeSpan.FromSeconds(1);

    // The limit of Akka's and .NET's timers.
    static readonly TimeSpan LongestTime = TimeSpan.FromDays(1);

    const double LeastDrift = 0.001;
    const double MostDrift = 1;

    readonly List<string> _errors = [];

    public IReadOnlyList<string> Check()
    {
        _errors.AddRange(unread.OrderBy(pair => Order(pair.Key)).ThenBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => pair.Value));
        CheckIdentity();
        CheckMembers();
        CheckAutoJoin();
        CheckTimes();
        CheckSizes();
        CheckCounts();
        CheckJournal();
        CheckSnapshots();
        CheckPayloadTypes();
        CheckTraceFile();
        return _errors;
    }

    void CheckIdentity()
    {
        CheckName(SettingKeys.ClusterId, settings.ClusterId.Value, text => ClusterId.Parse(text));
        CheckName(SettingKeys.GroupId, settings.GroupId.Value, text => GroupId.Parse(text));
        CheckName(SettingKeys.NodeId, settings.NodeId.Value, text => NodeId.Parse(text));
    }

    void CheckName(string key, string? value, Action<string> parse)
    {
        if (!WasRead(key)) return;
        if (string.IsNullOrEmpty(value))
        {
            Error(key, Of(value), "it is required and has no default.");
            return;
        }

        try
        {
            parse(value);
        }
        catch (FormatException wrong)
        {
            Error(key, Of(value), wrong.Message);
        }
    }

    void CheckMembers()
    {
        if (!WasRead(SettingKeys.Members) || (settings.AutoJoin && (settings.Join || settings.Members.Count == 0)))
            return;
        if (settings.Join && settings.Members.Count > 0)
        {
            Error(SettingKeys.Join, "on",
                $"a node that joins learns the members from the others; {settings.PathOf(SettingKeys.Members)} must be "
                + "[] then.");
            return;
        }

        if (settings.Join) return;
        if (settings.Members.Count == 0)
        {
            Error(SettingKeys.Members, "[]",
                "it is required: every node of the first configuration as \"id=host:port\", this one included; or "
                + "join = on for a node that others will add.");
            return;
        }

        if (TooManyMembers(settings) is { } tooMany && !MayBeInUse()) _errors.Add(tooMany);
        var shown = $"[{string.Join(", ", settings.Members.Select(member => Of(member.ToString())))}]";
        foreach (var member in settings.Members)
        {
            CheckName(SettingKeys.Members, member.Id.Value, text => NodeId.Parse(text));
            if (!RaftMember.IsAddress(member.Address))
                Error(SettingKeys.Members, shown, $"\"{member.Address}\" is no host:port with a port from 1 to 65535.");
        }

        foreach (var id in Repeated(settings.Members.Select(member => member.Id.Value)))
            Error(SettingKeys.Members, shown, $"node \"{id}\" is named twice; each member has an id of its own.");
        foreach (var address in Repeated(settings.Members.Select(member => member.Address)))
            Error(SettingKeys.Members, shown,
                $"address \"{address}\" is named twice; each member has an address of its own.");

        if (settings.NodeId.Value is { Length: > 0 } node && settings is { Self: null, AutoJoin: false })
            Error(SettingKeys.Members, shown,
                $"it does not name this node, {settings.PathOf(SettingKeys.NodeId)} = {Of(node)}.");
    }

    void CheckAutoJoin()
    {
        if (!settings.AutoJoin) return;
        var key = settings.PathOf(SettingKeys.AutoJoin);
        if (settings.Join)
            Error(SettingKeys.Join, "on", $"with {key} = on a node joins by itself. Remove one of them.");
        else if (WasRead(SettingKeys.Members) && settings.Members.Count < 3)
            Error(SettingKeys.Members, $"[{settings.Members.Count} members]",
                $"with {key} = on it names at least three "
                + "initial members, as \"id=host:port\". With fewer, a lost disk could start a second cluster.");
        if (settings.MaxFormat is >= Formats.First and < Formats.AutoJoin)
            Error(SettingKeys.MaxFormat, Number(settings.MaxFormat), $"{key} = on needs format {Formats.AutoJoin}.");
    }

    /// <summary>The error for too many members in the first configuration, or null.</summary>
    /// <remarks>Groups founded before this limit may exceed it.</remarks>
    internal static string? TooManyMembers(RaftSettings settings) => settings.Members.Count <= Configuration.MaxMembers
        ? null
        : $"{settings.PathOf(SettingKeys.Members)} = [{settings.Members.Count} members]: a group has at most "
            + $"{Configuration.MaxMembers} members. Bootstrap it with three, five or seven, and add others as "
            + "learners.";

    // For an application's own journal this is unknown until it is open; the node's first start checks again.
    bool MayBeInUse()
    {
        if (settings.JournalPluginId is { Length: > 0 } || string.IsNullOrWhiteSpace(settings.DataDir)) return true;
        try
        {
            return NodeStorage.Exists(settings.DataDir, settings.GroupId);
        }
        catch (Exception unseen) when (unseen is RaftStorageException or IOException or ArgumentException)
        {
            return true;   // opening it gives the error
        }
    }

    void CheckTimes()
    {
        CheckTime(SettingKeys.HeartbeatInterval, settings.HeartbeatInterval);
        CheckTime(SettingKeys.ElectionTimeoutMin, settings.ElectionTimeoutMin);
        CheckTime(SettingKeys.ElectionTimeoutMax, settings.ElectionTimeoutMax);
        CheckTime(SettingKeys.TickInterval, settings.TickInterval);
        CheckTime(SettingKeys.ReplaceAfter, settings.ReplaceAfter);
        CheckTime(SettingKeys.RestAfter, settings.RestAfter);
        CheckTime(SettingKeys.ScrubInterval, settings.ScrubInterval);
        CheckTime(SettingKeys.StallTimeout, settings.StallTimeout);
        CheckTime(SettingKeys.StateCheckInterval, settings.StateCheckInterval);
        CheckTime(SettingKeys.OutboxTimeout, settings.OutboxTimeout);
        CheckTime(SettingKeys.OutboxBackoffMin, settings.OutboxBackoffMin);
        CheckTime(SettingKeys.OutboxBackoffMax, settings.OutboxBackoffMax);
        AtLeast(SettingKeys.OutboxBackoffMax, settings.OutboxBackoffMax, SettingKeys.OutboxBackoffMin,
            settings.OutboxBackoffMin, settings.OutboxBackoffMin, "");
        if (settings.FeedMaxAge <= TimeSpan.Zero)
            Error(SettingKeys.FeedMaxAge, Of(settings.FeedMaxAge), "it must be more than 0.");
        CheckTime(SettingKeys.PeerUnreachableWarningAfter, settings.PeerUnreachableWarningAfter);
        CheckTime(SettingKeys.GreetingInterval, settings.GreetingInterval);
        CheckTime(SettingKeys.StopTimeout, settings.StopTimeout);
        CheckTime(SettingKeys.JournalRestartBackoffMin, settings.JournalRestartBackoffMin);
        CheckTime(SettingKeys.JournalRestartBackoffMax, settings.JournalRestartBackoffMax);
        CheckTime(SettingKeys.JournalHealthyAfter, settings.JournalHealthyAfter);
        CheckTime(SettingKeys.SessionTimeout, settings.SessionTimeout);

        if (settings.SessionTimeout > TimeSpan.Zero && settings.SessionTimeout < ShortestSession)
            Error(SettingKeys.SessionTimeout, Of(settings.SessionTimeout),
                $"it must be at least {Of(ShortestSession)}, or sessions expire between two tries.");
        if (settings.TickInterval > TimeSpan.Zero && settings.TickInterval < ShortestTick)
            Error(SettingKeys.TickInterval, Of(settings.TickInterval),
                $"it must be at least {Of(ShortestTick)}, because Akka's scheduler has no finer resolution.");
        AtMost(
            SettingKeys.TickInterval, settings.TickInterval, SettingKeys.HeartbeatInterval, settings.HeartbeatInterval,
            settings.HeartbeatInterval / 2, "half of");
        AtLeast(
            SettingKeys.ElectionTimeoutMin, settings.ElectionTimeoutMin, SettingKeys.HeartbeatInterval,
            settings.HeartbeatInterval,
            Times(settings.HeartbeatInterval, 4), "four times");
        AtLeast(
            SettingKeys.ElectionTimeoutMax, settings.ElectionTimeoutMax, SettingKeys.ElectionTimeoutMin,
            settings.ElectionTimeoutMin,
            Times(settings.ElectionTimeoutMin, 1.5), "one and a half times");
        AtLeast(
            SettingKeys.JournalRestartBackoffMax, settings.JournalRestartBackoffMax,
            SettingKeys.JournalRestartBackoffMin, settings.JournalRestartBackoffMin,
            settings.JournalRestartBackoffMin, "");
    }

    void CheckSizes()
    {
        CheckCount(SettingKeys.MaxCommandSize, settings.MaxCommandSize, 1, OfBytes);
        CheckCount(SettingKeys.OutboxMaxMessages, settings.OutboxMaxMessages, 1, Number);
        CheckCount(SettingKeys.OutboxMaxBytes, settings.OutboxMaxBytes, 1, OfBytes);
        CheckCount(SettingKeys.OutboxMaxConcurrent, settings.OutboxMaxConcurrent, 0, Number);
        CheckCount(SettingKeys.OutboxMaxAttempts, settings.OutboxMaxAttempts, 1, Number);
        CheckCount(SettingKeys.FeedMaxChanges, settings.FeedMaxChanges, 1, Number);
        CheckCount(SettingKeys.FeedMaxBytes, settings.FeedMaxBytes, 1, OfBytes);
        if (settings.MaxPayloadSize is < 0 or > RaftSettings.LargestPayload)
            Error(SettingKeys.MaxPayloadSize, OfBytes(settings.MaxPayloadSize), "it must be from 0 to 16MiB.");
        CheckCount(SettingKeys.AppendMaxBytes, settings.AppendMaxBytes, 1, OfBytes);
        CheckCount(SettingKeys.MaxInflightAppendBytes, settings.MaxInflightAppendBytes, 1, OfBytes);
        CheckCount(SettingKeys.MaxPendingProposalBytes, settings.MaxPendingProposalBytes, 1, OfBytes);
        CheckCount(SettingKeys.MaxInflightAnswerBytes, settings.MaxInflightAnswerBytes, 1, OfBytes);
        CheckCount(SettingKeys.JournalMaxEventBytes, settings.JournalMaxEventBytes, 1, OfBytes);
        CheckCount(SettingKeys.MaxSessionResultBytes, settings.MaxSessionResultBytes, 1, OfBytes);

        Holds(
            SettingKeys.AppendMaxBytes, settings.AppendMaxBytes, SettingKeys.MaxCommandSize, settings.MaxCommandSize,
            RaftSettings.EntryOverhead,
            $"the largest command and {OfBytes(RaftSettings.EntryOverhead)} around it must fit into one AppendEntries");
        Holds(
            SettingKeys.MaxInflightAppendBytes, settings.MaxInflightAppendBytes, SettingKeys.AppendMaxBytes,
            settings.AppendMaxBytes, 0,
            "one AppendEntries of the largest size must be allowed in flight");
        Holds(
            SettingKeys.MaxPendingProposalBytes, settings.MaxPendingProposalBytes, SettingKeys.MaxCommandSize,
            settings.MaxCommandSize, RaftSettings.EntryOverhead,
            $"one command of the largest size and {OfBytes(RaftSettings.EntryOverhead)} around it must be allowed to "
            + "wait");
        Holds(
            SettingKeys.JournalMaxEventBytes, settings.JournalMaxEventBytes, SettingKeys.AppendMaxBytes,
            settings.AppendMaxBytes, 0,
            "what one AppendEntries brings must fit into one journal event");
    }

    void CheckCounts()
    {
        CheckCount(SettingKeys.AppendMaxEntries, settings.AppendMaxEntries, 1, Number);
        CheckCount(SettingKeys.MaxInflightAppends, settings.MaxInflightAppends, 1, Number);
        CheckCount(SettingKeys.MaxPendingProposals, settings.MaxPendingProposals, 1, Number);
        CheckCount(SettingKeys.MaxPendingReads, settings.MaxPendingReads, 1, Number);
        if (settings.ClockDriftBound is not (>= LeastDrift and <= MostDrift))
        {
            Error(SettingKeys.ClockDriftBound, settings.ClockDriftBound.ToString(CultureInfo.InvariantCulture),
                string.Create(CultureInfo.InvariantCulture, $"it must be from {LeastDrift} to {MostDrift}."));
        }

        CheckCount(SettingKeys.ApplyMaxEntries, settings.ApplyMaxEntries, 1, Number);
        CheckCount(SettingKeys.MaxDeferredMessages, settings.MaxDeferredMessages, 1, Number);
        if (settings.MaxFormat is < Consensus.Formats.First or > Consensus.Formats.Newest)
            Error(SettingKeys.MaxFormat, Number(settings.MaxFormat),
                $"it must lie between {Consensus.Formats.First} and {Consensus.Formats.Newest}, the newest that this "
                + "release knows.");
        CheckCount(SettingKeys.MaxBufferedRequests, settings.MaxBufferedRequests, 1, Number);
        CheckCount(SettingKeys.JournalMaxRestarts, settings.JournalMaxRestarts, 0, Number);
        CheckCount(SettingKeys.MaxSessions, settings.MaxSessions, 1, Number);
        CheckCount(SettingKeys.MaxSessionResults, settings.MaxSessionResults, 1, Number);
        if (settings.ElectionPriority is < Consensus.ElectionPriority.Lowest or > Consensus.ElectionPriority.Highest)
            Error(SettingKeys.ElectionPriority, Number(settings.ElectionPriority), "it must lie between 0 and 100.");
        CheckCount(SettingKeys.TestingJournalBytesPerSecond, settings.TestingJournalBytesPerSecond, 0, OfBytes);
    }

    void CheckJournal()
    {
        const string InMemory = "akka.persistence.journal.inmem";
        if (!WasRead(SettingKeys.DataDir) || !WasRead(SettingKeys.JournalPluginId)) return;

        if (string.IsNullOrWhiteSpace(settings.DataDir) && string.IsNullOrWhiteSpace(settings.JournalPluginId))
        {
            Error(
                SettingKeys.DataDir, Of(settings.DataDir),
                $"it is required while {settings.PathOf(SettingKeys.JournalPluginId)} = \"\": the node's "
                + "journals are kept there.");
        }

        if (settings.JournalPluginId == InMemory && !settings.AllowInMemoryJournal
            && WasRead(SettingKeys.AllowInMemoryJournal))
        {
            Error(
                SettingKeys.JournalPluginId, Of(InMemory),
                "it forgets everything when the process ends, and "
                + $"{settings.PathOf(SettingKeys.AllowInMemoryJournal)} = off. Name a durable journal.");
        }
    }

    void CheckSnapshots()
    {
        CheckCount(SettingKeys.SnapshotEntries, settings.SnapshotEntries, 1, Number);
        CheckCount(SettingKeys.SnapshotBytes, settings.SnapshotBytes, 1, OfBytes);
        CheckCount(SettingKeys.SnapshotMaxIntervals, settings.SnapshotMaxIntervals, 1, Number);
        CheckCount(SettingKeys.SnapshotTrailingEntries, settings.SnapshotTrailingEntries, 0, Number);
        CheckCount(SettingKeys.SnapshotTrailingBytes, settings.SnapshotTrailingBytes, 0, OfBytes);
        CheckCount(SettingKeys.SnapshotChunkBytes, settings.SnapshotChunkBytes, 1, OfBytes);
        CheckCount(SettingKeys.SnapshotWindowBytes, settings.SnapshotWindowBytes, 1, OfBytes);
        CheckCount(SettingKeys.SnapshotStoreChunkBytes, settings.SnapshotStoreChunkBytes, 1, OfBytes);
        CheckCount(SettingKeys.SnapshotWriteRate, settings.SnapshotWriteRate, 1, OfBytes);
        Holds(
            SettingKeys.SnapshotWindowBytes, settings.SnapshotWindowBytes, SettingKeys.SnapshotChunkBytes,
            settings.SnapshotChunkBytes, 0,
            "one message with a piece of a snapshot must be allowed in flight");
    }

    void CheckPayloadTypes()
    {
        foreach (var name in settings.PayloadTypeNames.Where(name => !Exists(name)))
        {
            Error(
                SettingKeys.PayloadTypeNames, Of(name),
                "there is no such type. Write Namespace.Type, Assembly; the assembly must be in the application's "
                + "folder.");
        }
    }

    // Only opening the file shows whether it can be written.
    void CheckTraceFile()
    {
        var path = settings.TraceFile;
        if (string.IsNullOrEmpty(path)) return;
        if (string.IsNullOrWhiteSpace(path) || path.Any(char.IsControl) || Path.EndsInDirectorySeparator(path))
            Error(SettingKeys.TraceFile, Of(path), "it must be the path of a file, or empty for no trace.");
    }

    void CheckTime(string key, TimeSpan value)
    {
        if (value <= TimeSpan.Zero || value > LongestTime)
            Error(key, Of(value), $"it must be more than 0 and at most {Of(LongestTime)}.");
    }

    void CheckCount(string key, long value, int least, Func<long, string> text)
    {
        if (value < least) Error(key, text(value), $"it must be at least {Number(least)}.");
    }

    void AtLeast(string key, TimeSpan value, string otherKey, TimeSpan other, TimeSpan least, string factor) =>
        Compare(value >= least, key, value, "at least", factor, otherKey, other);

    void AtMost(string key, TimeSpan value, string otherKey, TimeSpan other, TimeSpan most, string factor) =>
        Compare(value <= most, key, value, "at most", factor, otherKey, other);

    void Compare(bool holds, string key, TimeSpan value, string relation, string factor, string otherKey,
        TimeSpan other)
    {
        if (holds || value <= TimeSpan.Zero || other <= TimeSpan.Zero || !WasRead(key) || !WasRead(otherKey)) return;
        var bound = factor.Length == 0 ? relation : $"{relation} {factor}";
        Error(key, Of(value), $"it must be {bound} {settings.PathOf(otherKey)} = {Of(other)}.");
    }

    void Holds(string key, long room, string otherKey, long content, int around, string why)
    {
        if (room < 1 || content < 1 || room >= content + around || !WasRead(key) || !WasRead(otherKey)) return;
        Error(key, OfBytes(room), $"{why}, and {settings.PathOf(otherKey)} = {OfBytes(content)}.");
    }

    void Error(string key, string value, string message) => _errors.Add($"{settings.PathOf(key)} = {value}: {message}");

    static bool Exists(string? typeName)
    {
        try
        {
            return Type.GetType(typeName ?? "") is not null;
        }
        catch (Exception wrong) when (wrong is ArgumentException or TypeLoadException or IOException
            or BadImageFormatException)
        {
            return false;   // no valid name
        }
    }

    // An unreadable value is an error already, and has its default.
    bool WasRead(string key) => !unread.ContainsKey(key);

    static TimeSpan Times(TimeSpan time, double factor) => time > LongestTime ? TimeSpan.MaxValue : time * factor;

    static int Order(string key) => RaftSettings.Keys.IndexOf(key) is >= 0 and var place ? place : int.MaxValue;

    static IEnumerable<string> Repeated(IEnumerable<string> texts) =>
        texts.GroupBy(text => text, StringComparer.Ordinal).Where(same => same.Count() > 1).Select(same => same.Key);
}
