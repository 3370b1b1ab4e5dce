using System.Text.RegularExpressions;

namespace AkkaRaft.Archive;

/// <summary>
/// The name of a scheduled backup, <c>CLUSTER+GROUP+TIME+INDEX.backup</c>. No id has a plus sign, so clusters and
/// groups can share a store. The index is null for the remains of a failed backup.
/// </summary>
internal sealed partial record BackupName(string Name, ClusterId Cluster, GroupId Group, DateTimeOffset Time,
    long? Index)
{
    const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>How the names of a group's backups and archive folders begin.</summary>
    public static string PrefixOf(ClusterId cluster, GroupId group) => $"{cluster}+{group}+";

    public static string Of(ClusterId cluster, GroupId group, DateTimeOffset time, LogIndex last) =>
        PrefixOf(cluster, group) + time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)
        + $"+{last}.backup";

    /// <summary>The backups whose names begin with a prefix, oldest first.</summary>
    public static async Task<List<BackupName>> List(IBackupStore store, string prefix, CancellationToken cancellation)
    {
        List<BackupName> found = [];
        await foreach (var name in store.List(prefix, "", cancellation).NoContext())
        {
            if (Pattern().Match(name) is not { Success: true, Groups: var parts }
                || !DateTimeOffset.TryParseExact(parts["time"].Value, TimeFormat, CultureInfo.InvariantCulture,
                    DateTimeStyles.AssumeUniversal, out var time)) continue;
            found.Add(new BackupName(name, new ClusterId(parts["cluster"].Value), new GroupId(parts["group"].Value),
                time, parts["index"].Success ? long.Parse(parts["index"].Value, CultureInfo.InvariantCulture) : null));
        }

        return [.. found.OrderBy(file => file.Time).ThenBy(file => file.Index)];
    }

    // A store may still hold a TIME.unverified, the former name of an incomplete backup.
    [GeneratedRegex(@"^(?<cluster>[\w.-]+)\+(?<group>[\w.-]+)\+(?<time>\w+)"
        + @"(\+(?<index>[0-9]{1,18})\.backup|\+[0-9]+\.backup(\.\w+)?\.partial|\.unverified(\.partial)?)$")]
    private static partial Regex Pattern();
}
