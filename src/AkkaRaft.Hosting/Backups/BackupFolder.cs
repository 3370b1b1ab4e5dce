using System.Text.RegularExpressions;
using AkkaRaft.Storage;

namespace AkkaRaft.Hosting.Backups;

/// <summary>
/// The files of one group's scheduled backups, <c>CLUSTER+GROUP+TIME+INDEX.backup</c>. No id has a plus sign, so
/// clusters and groups can share a folder. A file gets that name only when it is verified.
/// </summary>
internal sealed partial class BackupFolder(string path, ClusterId cluster, GroupId group)
{
    const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>A file dated further ahead came from a wrong clock, and must not delay the schedule.</summary>
    static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(5);

    readonly string _prefix = $"{cluster}+{group}+";

    public DateTimeOffset? Newest(DateTimeOffset now) =>
        Files(now).Where(file => file.Index is not null).Max(file => (DateTimeOffset?)file.Time);

    /// <summary>Deletes the remains of failed backups, and returns the path for the new one.</summary>
    public string Begin(DateTimeOffset time)
    {
        Directory.CreateDirectory(path);
        foreach (var file in Files(time).Where(file => file.Index is null)) File.Delete(file.Path);
        return PathOf(time, ".unverified");
    }

    /// <summary>Gives a verified backup its name, durably.</summary>
    public string Complete(DateTimeOffset time, LogIndex last)
    {
        var name = PathOf(time, $"+{last}.backup");
        DurableRename.Move(PathOf(time, ".unverified"), name, overwrite: true);
        DurableFolder.Sync(path);
        return name;
    }

    /// <summary>
    /// Deletes all but the newest backups. A backup with more entries than its successor shows that the cluster has
    /// lost data, or was bootstrapped again under its old name. That backup and all earlier ones may be the only
    /// copies, so they are kept, and so is the successor, as the evidence.
    /// </summary>
    /// <returns>The newest backup with more entries than its successor, or null.</returns>
    public string? Prune(int keep, DateTimeOffset now)
    {
        var files = Files(now).Where(file => file.Index is not null).OrderByDescending(file => file.Time).ToList();
        var before = Enumerable.Range(1, Math.Max(0, files.Count - 1))
            .FirstOrDefault(i => files[i].Index > files[i - 1].Index, -1);
        foreach (var file in files.Take(before < 0 ? files.Count : before - 1).Skip(keep)) File.Delete(file.Path);
        return before < 0 ? null : files[before].Path;
    }

    // Lists this group's backup files. The index is null unless the file is verified.
    IEnumerable<(string Path, DateTimeOffset Time, long? Index)> Files(DateTimeOffset now)
    {
        foreach (var file in Directory.Exists(path) ? Directory.GetFiles(path) : [])
        {
            var name = Path.GetFileName(file);
            if (!name.StartsWith(_prefix, StringComparison.Ordinal)
                || Ending().Match(name[_prefix.Length..]) is not { Success: true, Groups: var parts }) continue;
            long? index = parts["index"].Success ? long.Parse(parts["index"].Value, CultureInfo.InvariantCulture)
                : null;
            if (DateTimeOffset.TryParseExact(parts["time"].Value, TimeFormat, CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal, out var time)
                    && time <= now + MaxSkew) yield return (file, time, index);
        }
    }

    string PathOf(DateTimeOffset time, string ending) =>
        Path.Combine(path, _prefix + time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + ending);

    [GeneratedRegex(@"^(?<time>\w+)(\+(?<index>[0-9]{1,18})\.backup|\.unverified(\.partial)?)$")]
    private static partial Regex Ending();
}
