using Akka.Configuration;
using AkkaRaft.Hosting.Reading;
using AkkaRaft.Settings;
using Cronos;

namespace AkkaRaft.Hosting.Backups;

/// <summary>The checked settings of <see cref="RaftBackupScheduleOptions"/>.</summary>
internal sealed record BackupSchedule(string Folder, CronExpression Times, int Keep)
{
    const string FolderKey = "backup.folder";
    const string ScheduleKey = "backup.schedule";
    const string KeepKey = "backup.keep";

    /// <summary>Reads the schedule. Null if none is configured, or if errors were added to the list.</summary>
    public static BackupSchedule? Read(OptionSource options, RaftSettings node, List<string> errors)
    {
        var given = options.ValuesOf(OptionScope.Host);
        if (!given.HasPath("backup")) return null;
        var defaults = ConfigurationFactory.ParseString("""backup { folder = "", schedule = "@daily", keep = 7 }""");
        var reader = new SettingsReader(given, defaults, options.PathOf);
        var schedule = new BackupSchedule(reader.FilePath(FolderKey),
            reader.Parsed(ScheduleKey, Parse, CronExpression.Daily),
            reader.Count(KeepKey));
        if (schedule.Keep < 1) reader.Add(KeepKey, "it must be at least 1.");
        if (string.IsNullOrWhiteSpace(schedule.Folder)) reader.Add(FolderKey, "scheduled backups need a folder.");
        else if (reader.Errors.IsEmpty && node.DataDir.Length > 0 && IsWithin(schedule.Folder, node.DataDir))
            reader.Add(FolderKey, $"it is within {node.PathOf(SettingKeys.DataDir)}, and would be lost with it.");
        errors.AddRange(reader.Errors.Values.Order(StringComparer.Ordinal));
        return reader.Errors.IsEmpty ? schedule : null;
    }

    /// <summary>The first scheduled time after a backup.</summary>
    public DateTimeOffset After(DateTimeOffset backup) =>
        Times.GetNextOccurrence(backup, TimeZoneInfo.Utc) ?? DateTimeOffset.MaxValue;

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
