using Akka.Configuration;
using AkkaRaft.Archive;
using AkkaRaft.Backups;
using AkkaRaft.Consensus;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Settings;
using Cronos;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Backups;

/// <summary>Reads and checks the settings of <see cref="RaftBackupScheduleOptions"/>.</summary>
internal static class BackupSchedule
{
    public const string FolderKey = "backup.folder";
    const string ScheduleKey = "backup.schedule";
    const string KeepKey = "backup.keep";
    const string ArchiveKey = "backup.archive";
    const string ArchiveBytesKey = "backup.archive-max-bytes";

    static readonly Config Defaults = ConfigurationFactory.ParseString(
        """backup { folder = "", schedule = "@daily", keep = 7, archive = off, archive-max-bytes = 128MiB }""");

    /// <summary>Null if no backups are configured, or if errors were added to the list.</summary>
    public static BackupPlan? Read(OptionSource options, RaftSettings node, Func<Type, object?> services,
        List<string> errors)
    {
        if (!options.ValuesOf(OptionScope.Host).HasPath("backup")) return null;
        var reader = ReaderOf(options);
        var (folder, times) = (reader.FilePath(FolderKey), reader.Parsed(ScheduleKey, Parse, CronExpression.Daily));
        var (keep, bytes) = (reader.Count(KeepKey), reader.LongBytes(ArchiveBytesKey));
        var archives = reader.Switch(ArchiveKey);
        if (keep < 1) reader.Add(KeepKey, "it must be at least 1.");
        if (bytes < 1) reader.Add(ArchiveBytesKey, "it must be at least 1.");
        if (string.IsNullOrWhiteSpace(folder)) reader.Add(FolderKey, "scheduled backups need a folder.");
        var store = reader.Errors.ContainsKey(FolderKey) ? null : TryOpen();
        if (store is FolderStore && node.DataDir.Length > 0 && IsWithin(folder, node.DataDir))
            reader.Add(FolderKey, $"it is within {node.PathOf(SettingKeys.DataDir)}, and would be lost with it.");
        errors.AddRange(reader.Errors.Values.Order(StringComparer.Ordinal));
        return store is null || !reader.Errors.IsEmpty ? null
            : PlanOf(store, times, keep) with { ArchiveBytes = archives ? bytes : 0 };

        IBackupStore? TryOpen()
        {
            try
            {
                return Open(folder, services);
            }
            catch (FormatException invalid)
            {
                // Without the value, in which a user may have put a secret.
                errors.Add($"{options.PathOf(FolderKey)}: {invalid.Message}");
                return null;
            }
        }
    }

    public static BackupPlan PlanOf(IBackupStore store, CronExpression times, int keep) =>
        new(store, backup => times.GetNextOccurrence(backup, TimeZoneInfo.Utc) ?? DateTimeOffset.MaxValue, keep);

    public static bool HasArchive(OptionSource options) => ReaderOf(options).Switch(ArchiveKey);

    /// <exception cref="FormatException">The location is invalid.</exception>
    public static IBackupStore Open(string location, Func<Type, object?> services) =>
        (services(typeof(IServiceProvider)) as IKeyedServiceProvider)?.GetKeyedService<IBackupStore>(location)
        ?? BackupStore.Open(location);

    static SettingsReader ReaderOf(OptionSource options) =>
        new(options.ValuesOf(OptionScope.Host), Defaults, options.PathOf);

    static CronExpression Parse(string text)
    {
        var hasSeconds = text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length == 6;
        var format = hasSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
        return CronExpression.TryParse(text, format, out var times)
            && times.GetNextOccurrence(DateTime.UnixEpoch) is not null
            ? times
            : throw new FormatException("it must be a cron expression that can occur, such as \"0 3 * * *\" or "
                + "@hourly.");
    }

    static bool IsWithin(string folder, string outer) =>
        Path.GetRelativePath(outer, folder) is var relative && !Path.IsPathRooted(relative)
        && relative.Split(Path.DirectorySeparatorChar)[0] != "..";
}
