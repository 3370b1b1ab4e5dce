namespace AkkaRaft.Archive;

/// <summary>
/// A file that says that a history's folder has chains of different logs. Only the leader that begins the second chain
/// can tell, by comparing entries that are later compacted. The names alone do not show it: the chain of an idle
/// production cluster looks like one that has ended with a gap.
/// </summary>
internal static class ForkMarker
{
    /// <summary>It sorts after the segments, because retention in release 0.4 stops at any other file.</summary>
    public static string NameIn(string folder) => folder + "forked.txt";

    public static Task Write(IBackupStore store, string folder, CancellationToken cancellation) =>
        store.Write(NameIn(folder), file => file.WriteAsync(Encoding.UTF8.GetBytes(
            "Two copies of this cluster have written here, or its disks were rolled back.\n"
            + "While this file exists, each cluster deletes only the files of its own chain.\n"), cancellation)
            .AsTask(), cancellation);
}
