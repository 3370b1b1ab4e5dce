namespace AkkaRaft.Storage;

/// <summary>Locks a folder with an open file: the lock ends with the process, also in a crash (B94).</summary>
internal sealed class FolderLock : IDisposable
{
    const string FileName = "node.lock";

    readonly FileStream _held;

    FolderLock(FileStream held) => _held = held;

    /// <exception cref="RaftStorageException">Another node holds the lock, or locking fails.</exception>
    public static FolderLock Take(string folder,
        string remedy = "Stop the other node, or give this one a data folder of its own (akka.raft.data-dir).")
    {
        var path = Path.Combine(folder, FileName);
        var held = TryHold(path, folder, out var inUse) ?? throw new RaftStorageException(
            $"The data folder {folder} is in use: another node, in this process or another one, holds its lock "
            + $"file {FileName}. Two writers would destroy the log. Nothing was changed. {remedy}", inUse);
        try
        {
            RefuseWithoutLocks(path, folder);
        }
        catch
        {
            held.Dispose();
            throw;
        }

        return new FolderLock(held);
    }

    /// <summary>Unlocks, but keeps the file: deleting it could delete the next owner's lock.</summary>
    public void Dispose() => _held.Dispose();

    /// <summary>Opens the lock file exclusively; null if it is locked already.</summary>
    static FileStream? TryHold(string path, string folder, out Exception? failure)
    {
        FileStream? held = null;
        failure = FileErrors.Try(() =>
            held = PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 0));
        if (failure is null || (failure is IOException error && FileErrors.IsHeld(error))) return held;
        throw new RaftStorageException($"The data folder {folder} cannot be written: {FileErrors.MessageOf(failure)}. "
            + $"Nothing was changed. {FileErrors.Remedy(failure)}", failure);
    }

    // Some file systems, and DOTNET_SYSTEM_IO_DISABLEFILELOCKING, ignore locks: test that a second open fails.
    static void RefuseWithoutLocks(string path, string folder)
    {
        using var second = TryHold(path, folder, out _);
        if (second is null) return;
        throw new RaftStorageException(
            $"The data folder {folder} cannot be locked: the file system, or the setting "
            + "DOTNET_SYSTEM_IO_DISABLEFILELOCKING, ignores file locks, so a second process could write there too. "
            + "Nothing was changed. Put akka.raft.data-dir on a local disk.");
    }
}
