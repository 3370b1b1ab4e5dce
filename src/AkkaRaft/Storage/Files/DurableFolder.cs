using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>
/// Creates folders, and creates and deletes files, so that the change survives a power failure. On Unix that takes an
/// fsync of the parent; without it a node could come back empty and vote twice.
/// </summary>
internal static class DurableFolder
{
    const int ReadOnly = 0;

    // errno.h: EINVAL and ENOTSUP, from a file system that cannot sync folders.
    static readonly int[] NotSupported = [22, OperatingSystem.IsLinux() ? 95 : 45];

    // The folders that cannot be synced, with the errno. Static: it depends only on mounts, and Sync has no logger.
    static readonly ConcurrentDictionary<string, int> Unsynced = new(StringComparer.Ordinal);

    /// <summary>Creates a folder durably. Syncs an existing one too: a crash may have preceded its sync.</summary>
    /// <exception cref="IOException">A folder cannot be made or synced.</exception>
    public static void Create(string fullPath)
    {
        var missing = new Stack<string>();
        for (var path = fullPath; path is not null && !Directory.Exists(path); path = Path.GetDirectoryName(path))
            missing.Push(path);

        foreach (var path in missing)
        {
            PrivateFiles.CreateFolder(path);
            Sync(Path.GetDirectoryName(path)!);
        }

        if (missing.Count == 0) Sync(Path.GetDirectoryName(fullPath)!);
    }

    /// <summary>Creates an empty file durably.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public static void CreateFile(string path)
    {
        PrivateFiles.Create(path).Dispose();
        Sync(Path.GetDirectoryName(path)!);
    }

    /// <summary>Deletes the file durably.</summary>
    /// <exception cref="IOException">It cannot be deleted.</exception>
    public static void DeleteFile(string path)
    {
        File.Delete(path);
        Sync(Path.GetDirectoryName(path)!);
    }

    /// <summary>Makes the folder's list of files durable, if its file system can: see <see cref="Warning"/>.</summary>
    /// <exception cref="IOException">The sync failed.</exception>
    public static void Sync(string folder)
    {
        // NTFS journals its folders; renames are written through (DurableRename).
        if (OperatingSystem.IsWindows()) return;

        using var handle = new SafeFileHandle(Open(folder, ReadOnly), ownsHandle: true);
        if (handle.IsInvalid)
        {
            var error = Marshal.GetLastPInvokeError();
            throw new IOException($"The folder {folder} cannot be made durable: {new Win32Exception(error).Message}.",
                error);
        }

        try
        {
            DurableFile.Sync(handle, folder);
        }
        catch (IOException refused) when (NotSupported.Contains(refused.HResult))
        {
            Unsynced[folder] = refused.HResult;
        }
    }

    /// <summary>A warning if the file system refused to sync this folder or one below it; else null.</summary>
    public static string? Warning(string folder)
    {
        if (Unsynced.IsEmpty) return null;
        folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        return Unsynced.Where(one => $"{one.Key}/".StartsWith($"{folder}/", StringComparison.Ordinal))
            .Select(one => $"The file system of {folder} cannot sync folders (fsync: "
                + $"{new Win32Exception(one.Value).Message}), as is usual for some network and FUSE mounts. The "
                + "contents of files are synced, but a power failure may undo their creation or renaming, and so lose "
                + "acknowledged data. Use a local file system, unless this one makes such changes durable by itself.")
            .FirstOrDefault();
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    internal static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);
}
