using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaRaft.Hosting.Reading;

namespace AkkaRaft.Tool;

/// <summary>Finds an archive by a command line, or by the service's settings if that names no location.</summary>
internal static class ArchiveLocation
{
    /// <summary>For the help.</summary>
    public const string Default = " [default: Backup:Folder of the service's settings]";

    public static Option<FileInfo> ConfigOption() => ConfigFile.Option("The service's appsettings.json. Without a "
        + "location, it supplies the location, the cluster and the group. [default: ./appsettings.json and the "
        + "environment]");

    /// <summary>Adds an error to a command line without a location, unless the settings have one.</summary>
    public static void RequireInSettings(CommandResult result, Option groupOption)
    {
        var group = result.GetResult(groupOption)?.Tokens is [var name] ? name.Value : null;
        // The option has reported a file that does not exist.
        if (result.GetResult("--config") is not null && !FileOf(result).Exists) return;
        ApplicationFile.Complete(result, FileOf(result), _ => FolderIn(FileOf(result), group) is not null ? null
            : "Where is the archive? Name its folder, or its s3:// or azure:// location. Or run this beside a "
                + "service's appsettings.json, with its Raft:ClusterId and Raft:Backup:Folder.");
    }

    /// <exception cref="FormatException">The location or the settings are invalid.</exception>
    public static Task<RaftArchive> Open(ParseResult result, string? location, string? cluster, string? group)
    {
        if (location is null)
        {
            var file = FileOf(result.CommandResult);
            var settings = ApplicationFile.Client(file);
            location = FolderIn(file, group) ?? "";
            cluster ??= settings.ClusterId.Value;
            group ??= ApplicationFile.NamesGroup(file) ? settings.GroupId.Value : null;
        }

        return RaftArchive.Open(BackupStore.Open(location), cluster is null ? null : new ClusterId(cluster),
            group is null ? null : new GroupId(group));
    }

    // The settings are read even with --cluster: after a restore, that option names the old cluster in the same store.
    static FileInfo FileOf(CommandResult result) =>
        result.GetResult("--config")?.Tokens is [.., { Value.Length: > 0 } path] ? new(path.Value)
            : ServiceSettings.Here;

    // A group whose name is set in code has no section of that name, so it gets the main section's folder.
    static string? FolderIn(FileInfo file, string? group)
    {
        if (ConfigFile.ReadAny(file).GetConfig(AppSettings.BackupFolders) is not { IsEmpty: false } block) return null;
        var (folders, main) = (block.Root.GetObject().Items, ApplicationFile.Client(file).GroupId.Value);
        var folder = (folders.GetValueOrDefault(group ?? main) ?? folders.GetValueOrDefault(main))?.GetString();
        return string.IsNullOrWhiteSpace(folder) ? null
            : BackupStore.IsUrl(folder) ? folder : Path.Combine(file.DirectoryName!, folder);
    }
}
