namespace AkkaRaft.Archive;

/// <summary>
/// A file that says that a history's folder has chains of different logs. Only the leader that begins the second chain
/// can tell, by comparing entries that are later compacted. The names alone do not show it: the chain of an idle
/// production cluster looks like one that has ended with a gap.
/// </summary>
/// <param name="Name">It sorts after the segments.</param>
/// <param name="Time">When a leader has noticed the fork.</param>
internal sealed record ForkMarker(string Name, DateTimeOffset Time)
{
    const string Prefix = "forked-", Ending = ".txt", TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    /// <summary>Null for any other file.</summary>
    public static ForkMarker? Parse(string folder, string name) =>
        name.StartsWith(folder + Prefix, StringComparison.Ordinal) && name.EndsWith(Ending, StringComparison.Ordinal)
        && DateTimeOffset.TryParseExact(name[(folder.Length + Prefix.Length)..^Ending.Length], TimeFormat,
            CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new ForkMarker(name, time)
            : null;

    public static async Task<bool> Exists(IBackupStore store, string folder, CancellationToken cancellation)
    {
        await foreach (var name in store.List(folder + Prefix, "", cancellation).NoContext())
        {
            if (Parse(folder, name) is not null) return true;
        }

        return false;
    }

    /// <summary>Adds no second marker, since the store may be full.</summary>
    public static async Task Write(IBackupStore store, string folder, DateTimeOffset now,
        CancellationToken cancellation)
    {
        if (await Exists(store, folder, cancellation).NoContext()) return;
        var name = folder + Prefix + now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + Ending;
        var text = Encoding.UTF8.GetBytes("Two copies of this cluster have written here, or its disks were rolled "
            + "back.\nWhile this file exists, each cluster deletes only what its own chain has stored since then, "
            + "and a restore needs --chain.\n");
        await store.Write(name, file => file.WriteAsync(text, cancellation).AsTask(), cancellation).NoContext();
    }
}
