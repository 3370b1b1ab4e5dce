using Akka.Configuration;
using Akka.Configuration.Hocon;
using static AkkaRaft.RaftSettings;

namespace AkkaRaft.Settings;

/// <summary>The value of every setting for one group, and what was wrong with their source.</summary>
/// <param name="All">The values, by <see cref="SettingKey.Index"/>. An unreadable setting has its default.</param>
/// <param name="Unreadable">The errors of unreadable values and unknown keys, by key.</param>
/// <param name="Warnings">Probable mistakes, by key.</param>
/// <param name="Paths">Where the user sets a key, if not directly in <c>akka.raft</c>.</param>
internal readonly record struct SettingValues(
    ImmutableArray<object?> All, ImmutableDictionary<string, string> Unreadable,
    ImmutableDictionary<string, string> Warnings, ImmutableDictionary<string, string> Paths)
{
    public const string DefaultGroup = "default";

    /// <summary>Reads the given values first, then the group's block, then <c>akka.raft</c> itself.</summary>
    /// <param name="section">The <c>akka.raft</c> block.</param>
    /// <param name="group">Null for the group that the block names.</param>
    /// <param name="given">Values from outside HOCON, if any.</param>
    public static SettingValues Read(Config section, string? group, GivenSettings? given)
    {
        var shared = section.IsEmpty ? Config.Empty : section;
        var name = group ?? (shared.GetString(SettingKeys.GroupId, "") is { Length: > 0 } own ? own : DefaultGroup);
        // Only a valid name is safe in a path. It is quoted because it may contain dots.
        var ofGroup = IsGroupName(name) ? shared.GetConfig($"groups.\"{name}\"") : null;
        var groupPath = $"{Section}.groups.{name}";

        var (config, paths) = (shared, ImmutableDictionary<string, string>.Empty);
        if (ofGroup is { IsEmpty: false })
        {
            config = ofGroup.WithFallback(shared);
            paths = SettingKeys.All.Select(setting => setting.Key).Where(ofGroup.HasPath)
                .ToImmutableDictionary(key => key, key => $"{groupPath}.{key}");
        }

        if (given is not null) (config, paths) = (given.Over(config), paths.SetItems(given.Paths));

        var reader = new SettingsReader(config, ReferenceConfig.GetConfig(Section), key => PathOf(key, paths));
        var values = SettingKeys.All.Select(setting => setting.Read(reader)).ToArray();
        if (group is not null) values[SettingKeys.GroupId.Index] = new GroupId(group);

        reader.RefuseUnknownKeys(shared, Section, "client", "groups", "tls", "cluster");
        reader.RefuseUnknownKeys(ofGroup, groupPath);
        // Other groups' blocks only cause warnings: those groups may run on other nodes that share this file.
        foreach (var (other, block) in GroupBlocks(shared).Where(block => block.Group != name))
            reader.WarnOfUnknownKeys(block, $"{Section}.groups.{other}");
        if (ofGroup?.HasPath(SettingKeys.GroupId) == true && ofGroup.GetString(SettingKeys.GroupId, "") != name)
            reader.Add(SettingKeys.GroupId, $"the block of group \"{name}\" cannot name another group.");
        var errors = reader.Errors.SetItems(UnknownClientKeys(shared));
        return new SettingValues([.. values], errors, reader.Warnings, paths);
    }

    /// <summary>A copy with the values that a block sets.</summary>
    /// <exception cref="RaftSettingsException">A key is unknown, or a value is unreadable.</exception>
    public SettingValues With(Config block)
    {
        var reader = new SettingsReader(block, ReferenceConfig.GetConfig(Section), key => $"{Section}.{key}");
        var changed = this;
        foreach (var setting in SettingKeys.All.Where(setting => !block.IsEmpty && block.HasPath(setting)))
            changed = changed.With(setting, setting.Read(reader));
        reader.Know(SettingKeys.All.Select(setting => setting.Key));
        reader.RefuseUnknownKeys(block, Section);
        if (!reader.Errors.IsEmpty)
            throw new RaftSettingsException("The settings cannot be changed.",
                [.. reader.Errors.Values.Order(StringComparer.Ordinal)]);
        return changed with { Warnings = changed.Warnings.SetItems(reader.Warnings) };
    }

    /// <summary>A copy with one value replaced, and without the error or warning about the old value.</summary>
    public SettingValues With(SettingKey setting, object? value) =>
        new(All.SetItem(setting.Index, value), Unreadable.Remove(setting), Warnings.Remove(setting), Paths);

    public string PathOf(string key) => PathOf(key, Paths);

    static string PathOf(string key, ImmutableDictionary<string, string> paths) =>
        paths.GetValueOrDefault(key) ?? $"{Section}.{key}";

    // Each node has a client, which would refuse these keys only after the user has corrected the node's.
    static IEnumerable<KeyValuePair<string, string>> UnknownClientKeys(Config shared)
    {
        const string Path = $"{Section}.client";
        if (shared.IsEmpty || AkkaHocon.Loops(shared).Count > 0 || !shared.HasPath("client")
            || !shared.GetValue("client").IsObject()) return [];
        var (block, defaults) = (shared.GetConfig("client"), ReferenceConfig.GetConfig(Path));
        var reader = new SettingsReader(block, defaults, key => $"{Path}.{key}");
        reader.Know(defaults.AsEnumerable().Select(pair => pair.Key));
        reader.RefuseUnknownKeys(block, Path);
        return reader.Errors;
    }

    static IEnumerable<(string Group, HoconValue Block)> GroupBlocks(Config shared) =>
        shared.HasPath("groups") && shared.GetValue("groups") is { } groups && groups.IsObject()
            ? groups.GetObject().Items.Where(item => item.Value.IsObject())
                .Select(item => (item.Key.Trim('"'), item.Value))
            : [];

    static bool IsGroupName(string text)
    {
        try
        {
            return GroupId.Parse(text).Value == text;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
