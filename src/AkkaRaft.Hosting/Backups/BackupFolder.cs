using AkkaRaft.Journals;

namespace AkkaRaft.Hosting.Backups;

/// <summary>
/// One group's scheduled backups, <c>CLUSTER+GROUP+TIME.backup</c>. No id has a plus sign, so clusters and groups can
/// share a folder. A file gets that name only when it is verified.
/// </summary>
internal sealed class BackupFolder(string path, ClusterId cluster, GroupId group)
{
    const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    const string Verified = ".backup";
    const string Unverified = ".unverified";

    /// <summary>A file from further in the future was written by a wrong clock, and must not hold up the schedule.</summary>
    static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(5);

    readonly string _prefix = $"{cluster}+{group}+";

    public DateTimeOffset? Newest(DateTimeOffset now) =>
        Files(now).Where(file => file.Ending == Verified).Max(file => (DateTimeOffset?)file.Time);

    /// <summary>Where the backup of this time is written.</summary>
    public string Begin(DateTimeOffset time)
    {
        Directory.CreateDirectory(path);
        return PathOf(time, Unverified);
    }

    /// <summary>Gives a verified backup its name, durably.</summary>
    public string Complete(DateTimeOffset time)
    {
        File.Move(PathOf(time, Unverified), PathOf(time, Verified));
        DurableFolder.Sync(path);
        return PathOf(time, Verified);
    }

    /// <summary>Deletes all but the newest backups, and what failed ones have left.</summary>
    public void Prune(int keep, DateTimeOffset now)
    {
        var files = Files(now).OrderByDescending(file => file.Time).ToList();
        var old = files.Where(file => file.Ending == Verified).Skip(keep)
            .Concat(files.Where(file => file.Ending.StartsWith(Unverified, StringComparison.Ordinal) && file.Time < now));
        foreach (var (time, ending) in old) File.Delete(PathOf(time, ending));
    }

    IEnumerable<(DateTimeOffset Time, string Ending)> Files(DateTimeOffset now)
    {
        foreach (var file in Directory.Exists(path) ? Directory.GetFiles(path) : [])
        {
            var name = Path.GetFileName(file);
            if (name.StartsWith(_prefix, StringComparison.Ordinal) && name[_prefix.Length..].Split('.', 2) is [var stamp, var ending]
                && DateTimeOffset.TryParseExact(stamp, TimeFormat, CultureInfo.InvariantCulture,
                    DateTimeStyles.AssumeUniversal, out var time) && time <= now + MaxSkew)
                yield return (time, $".{ending}");
        }
    }

    string PathOf(DateTimeOffset time, string ending) =>
        Path.Combine(path, _prefix + time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + ending);
}
