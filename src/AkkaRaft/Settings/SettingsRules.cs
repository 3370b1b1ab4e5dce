using static AkkaRaft.Settings.SettingText;

namespace AkkaRaft.Settings;

/// <summary>Validates <see cref="RaftSettings"/>: the declared bounds, and the rules that relate settings.</summary>
/// <param name="settings">The settings to validate.</param>
/// <param name="unreadable">The errors of reading them, by key.</param>
internal sealed class SettingsRules(RaftSettings settings, ImmutableDictionary<string, string> unreadable)
{
    readonly List<string> _errors = [];

    public IReadOnlyList<string> Check()
    {
        _errors.AddRange(unreadable.OrderBy(pair => Order(pair.Key)).ThenBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => pair.Value));
        CheckName(SettingKeys.ClusterId, settings.ClusterId.Value, text => ClusterId.Parse(text));
        CheckName(SettingKeys.GroupId, settings.GroupId.Value, text => GroupId.Parse(text));
        CheckName(SettingKeys.NodeId, settings.NodeId.Value, text => NodeId.Parse(text));
        CheckMembers();
        CheckAutoJoin();
        CheckBounds();
        CheckDurations();
        CheckSizes();
        CheckJournal();
        CheckPayloadTypes();
        CheckTraceFile();
        return _errors;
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
        if (!WasRead(SettingKeys.Members) || settings.Join || (settings.AutoJoin && settings.Members.Count == 0))
            return;
        if (settings.Members.Count == 0)
        {
            Error(SettingKeys.Members, "[]",
                "it is required: every node of the first configuration as \"id=host:port\", this one included; or "
                + "join = on for a node that others will add.");
            return;
        }

        if (TooManyMembers(settings) is { } tooMany && !MayHaveData()) _errors.Add(tooMany);
        var shown = $"[{string.Join(", ", settings.Members.Select(member => Of(member.ToString())))}]";
        foreach (var member in settings.Members)
        {
            CheckName(SettingKeys.Members, member.Id.Value, text => NodeId.Parse(text));
            if (!RaftMember.IsAddress(member.Address))
                Error(SettingKeys.Members, shown,
                    $"\"{member.Address}\" is not a host:port with a port from 1 to 65535.");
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
    }

    /// <summary>The error for too many members in the first configuration, or null.</summary>
    /// <remarks>A group that an earlier release bootstrapped may exceed the limit, and must still start.</remarks>
    internal static string? TooManyMembers(RaftSettings settings) =>
        settings.Join || settings.Members.Count <= Configuration.MaxMembers ? null
        : $"{settings.PathOf(SettingKeys.Members)} = [{settings.Members.Count} members]: a group has at most "
            + $"{Configuration.MaxMembers} members. Bootstrap it with three, five or seven, and add others as "
            + "learners.";

    // A journal plug-in cannot be inspected until it is open, so the node's first start repeats the check.
    bool MayHaveData() => settings.JournalPluginId is { Length: > 0 } || string.IsNullOrWhiteSpace(settings.DataDir)
        || DataDirLayout.MayHaveData(settings.DataDir, settings.GroupId);

    void CheckBounds()
    {
        foreach (var setting in SettingKeys.All)
        {
            if (setting.Check(settings.ValueOf(setting)) is { } error)
                _errors.Add($"{settings.PathOf(setting)} = {error}");
        }
    }

    void CheckDurations()
    {
        AtLeast(SettingKeys.OutboxBackoffMax, SettingKeys.OutboxBackoffMin);
        AtLeast(SettingKeys.ElectionTimeoutMin, SettingKeys.HeartbeatInterval, 4, "at least four times");
        AtLeast(SettingKeys.ElectionTimeoutMax, SettingKeys.ElectionTimeoutMin, 1.5, "at least one and a half times");
        AtLeast(SettingKeys.JournalRestartBackoffMax, SettingKeys.JournalRestartBackoffMin);
    }

    void CheckSizes()
    {
        HoldsCommand(SettingKeys.MaxInflightAppendBytes, settings.MaxInflightAppendBytes, "in flight");
        HoldsCommand(SettingKeys.MaxPendingProposalBytes, settings.MaxPendingProposalBytes, "to wait");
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

        if (settings.JournalPluginId == InMemory && !settings.AllowInMemoryJournal)
        {
            Error(
                SettingKeys.JournalPluginId, Of(InMemory),
                "it forgets everything when the process ends. Name a durable journal. In a test, use a temporary "
                + "data-dir, or UseInMemoryRaft of AkkaRaft.Hosting.");
        }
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

    // Like HoldsCommand, it skips values that already have an error of their own.
    void AtLeast(SettingKey<TimeSpan> key, SettingKey<TimeSpan> otherKey, double factor = 1, string words = "at least")
    {
        var (value, other) = (settings.Get(key), settings.Get(otherKey));
        if (value > TimeSpan.Zero && other > TimeSpan.Zero && WasRead(key) && WasRead(otherKey)
            && value.Ticks < other.Ticks * factor)
            Error(key, Of(value), $"it must be {words} {settings.PathOf(otherKey)} = {Of(other)}.");
    }

    void HoldsCommand(string key, long capacity, string allowed)
    {
        const int Overhead = RaftSettings.EntryOverhead;
        var (commandKey, command) = (SettingKeys.MaxCommandSize, (long)settings.MaxCommandSize);
        if (capacity > 0 && command > 0 && WasRead(key) && WasRead(commandKey) && capacity < command + Overhead)
            Error(key, OfBytes(capacity), $"the largest command plus {OfBytes(Overhead)} of overhead must be allowed "
                + $"{allowed}, and {settings.PathOf(commandKey)} = {OfBytes(command)}.");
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
            return false;   // not a valid type name
        }
    }

    // An unreadable value has already been reported, and was replaced by its default.
    bool WasRead(string key) => !unreadable.ContainsKey(key);

    static int Order(string key) =>
        SettingKeys.All.FirstOrDefault(setting => setting.Key == key)?.Index ?? int.MaxValue;

    static IEnumerable<string> Repeated(IEnumerable<string> texts) =>
        texts.GroupBy(text => text, StringComparer.Ordinal).Where(same => same.Count() > 1).Select(same => same.Key);
}
