using Akka.Configuration;
using AkkaRaft.Hosting.Backups;
using AkkaRaft.Settings;
using Microsoft.Extensions.Configuration;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Converts a service's configuration to HOCON for the command-line tool, which cannot run it.</summary>
internal static class AppSettings
{
    /// <summary>The block with each group's <c>Backup:Folder</c>, which <c>akka.raft</c> does not have.</summary>
    public const string BackupFolders = "akkaraft-backup-folders";

    const string UsualSection = "Raft";

    /// <summary>
    /// The section <c>Raft</c>, or else the first one with a cluster id, becomes <c>akka.raft</c>; further sections of
    /// nodes become its groups.
    /// </summary>
    /// <param name="configuration">The service's configuration.</param>
    /// <param name="developmentFolder">Its content root in the Development environment, the only one in which a
    /// section without nodes means a single node.</param>
    /// <returns>Empty if no section configures AkkaRaft.</returns>
    /// <exception cref="FormatException">A setting has an unknown name or the wrong form.</exception>
    public static Config ToHocon(IConfiguration configuration, string? developmentFolder = null)
    {
        var sections = SectionsOf(configuration)
            .OrderBy(section => !section.Path.Equals(UsualSection, StringComparison.OrdinalIgnoreCase)).ToList();
        if (sections is not [var first, ..]) return Config.Empty;
        if (IsOfClient(first)) return OfClient(Read(first, OptionKeys.OfClient));

        var hocon = OfNode(Read(first, OptionKeys.OfNode), developmentFolder);
        foreach (var other in sections.Skip(1).Where(section => !IsOfClient(section)))
        {
            var values = Read(other, OptionKeys.OfNode).Values;
            var block = new HoconBlock();
            block.Set(["akka", "raft", "groups", values.GetString(SettingKeys.GroupId, "default")], values.Root);
            if (other[nameof(RaftOptions.GroupId)] != first[nameof(RaftOptions.GroupId)])
                hocon = hocon.WithFallback(block.ToConfig());
        }

        return hocon.WithFallback(BackupFoldersOf(sections.Where(section => !IsOfClient(section))));
    }

    /// <summary>The service's secret, which must stay out of HOCON; null if it has none.</summary>
    public static string? SecretOf(IConfiguration configuration) => SectionsOf(configuration)
        .Select(section => OptionSource.Of(section, OptionKeys.OfClient).Secret).OfType<string>().FirstOrDefault();

    static Config BackupFoldersOf(IEnumerable<IConfigurationSection> nodes)
    {
        var block = new HoconBlock();
        // In reverse, so that the first section wins if several name no group.
        foreach (var options in nodes.Reverse().Select(section => Read(section, OptionKeys.OfNode)))
        {
            if (options.ValuesOf(OptionScope.Host) is var host && host.HasPath(BackupSchedule.FolderKey))
                block.Set([BackupFolders, options.Values.GetString(SettingKeys.GroupId, "default")],
                    host.GetValue(BackupSchedule.FolderKey));
        }

        return block.ToConfig();
    }

    static IEnumerable<IConfigurationSection> SectionsOf(IConfiguration parent) => parent.GetChildren()
        .SelectMany(child => IsOfRaft(child) ? [child] : SectionsOf(child));

    static bool IsOfRaft(IConfigurationSection section) => section[nameof(RaftOptions.ClusterId)] is not null
        && (section.Key.Equals(UsualSection, StringComparison.OrdinalIgnoreCase) || IsOfClient(section)
            || section.GetSection(nameof(RaftOptions.Members)).Exists());

    static bool IsOfClient(IConfigurationSection section) =>
        section.GetSection(nameof(RaftClientOptions.ContactPoints)).Exists();

    static OptionSource Read(IConfigurationSection section, IReadOnlyList<OptionKey> keys)
    {
        var options = OptionSource.Of(section, keys);
        // AkkaRaft.Persistence reads this setting itself.
        var errors = options.Errors
            .Where(error => !error.StartsWith($"{section.Path}:Slices:", StringComparison.OrdinalIgnoreCase)).ToList();
        return errors.Count == 0 ? options : throw new FormatException(string.Join(" ", errors));
    }

    static Config OfClient(OptionSource options)
    {
        var block = new HoconBlock();
        block.Set(["akka", "raft", "client"], options.Values.Root);
        return block.ToConfig().WithFallback(new RemotingOptions(options, Config.Empty, null).Given);
    }

    static Config OfNode(OptionSource options, string? developmentFolder)
    {
        var node = RaftSettings.Create(options.Values);
        var isSingle = developmentFolder is not null && SingleNode.IsWanted(node);
        var remoting = new RemotingOptions(options, Config.Empty, isSingle ? SingleNode.At(node) : node);
        var (block, defaults) = (new HoconBlock(), new HoconBlock());
        block.Set(["akka", "raft"], options.Values.Root);
        if (options.ValuesOf(OptionScope.Host).GetString(OptionKeys.SystemName, null) is { } system)
            defaults.Set($"akka.raft.client.{OptionKeys.SystemName}", system);
        if (isSingle)
        {
            defaults.Set($"akka.raft.{SettingKeys.NodeId}", SingleNode.Id);
            defaults.Set($"akka.raft.{SettingKeys.DataDir}", Path.Combine(developmentFolder!, SingleNode.DataDir));
            defaults.Set($"akka.raft.{SettingKeys.Members}",
                [$"{SingleNode.Id}={remoting.PublicHost}:{remoting.PublicPort}"]);
        }

        return block.ToConfig().WithFallback(remoting.Given).WithFallback(defaults.ToConfig());
    }
}
