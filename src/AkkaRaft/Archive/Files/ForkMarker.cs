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

    public static async Task<bool> Exists(IBackupStore store, string folder, CancellationToken cancellation)
    {
        await foreach (var name in store.List(NameIn(folder), "", cancellation).NoContext())
        {
            if (name == NameIn(folder)) return true;
        }

        return false;
    }

    /// <summary>Leaves an existing marker alone, since the store may be full, or may forbid overwriting.</summary>
    public static async Task Write(IBackupStore store, string folder, CancellationToken cancellation)
    {
        if (await Exists(store, folder, cancellation).NoContext()) return;
        var text = Encoding.UTF8.GetBytes("Two copies of this cluster have written here, or its disks were rolled "
            + "back.\nWhile this file exists, each cluster deletes only its own chain, and a restore needs --chain.\n");
        await store.Write(NameIn(folder), file => file.WriteAsync(text, cancellation).AsTask(), cancellation)
            .NoContext();
    }
}
