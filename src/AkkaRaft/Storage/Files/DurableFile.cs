using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>Syncs files. On Unix, .NET's own flush ignores some errors.</summary>
internal static class DurableFile
{
    // errno.h, the same on Linux and macOS.
    const int Interrupted = 4;

    // fcntl.h of macOS, where fsync leaves the bytes in the disk's cache. Some file systems do not support it.
    const int FullSync = 51;

    // The errors of those file systems: EINVAL, ENOTTY, ENOTSUP, EOPNOTSUPP.
    static readonly int[] NoFullSync = [22, 25, 45, 102];

    /// <exception cref="IOException">Written bytes may be lost.</exception>
    public static void Sync(FileStream file)
    {
        file.Flush();
        Sync(file.SafeFileHandle, file.Name);
    }

    /// <summary>Syncs the content and the metadata, such as the size.</summary>
    /// <exception cref="IOException">Written bytes may be lost.</exception>
    public static void Sync(SafeFileHandle file, string name) => Sync(file, name, Fsync);

    /// <summary>Syncs the content, and only the metadata that is needed to read it.</summary>
    /// <exception cref="IOException">Written bytes may be lost.</exception>
    public static void SyncData(SafeFileHandle file, string name) =>
        Sync(file, name, OperatingSystem.IsLinux() ? Fdatasync : Fsync);

    /// <summary>
    /// Extends an empty file by blocks that read as zeros, without writing them. False if the disk is full, or the
    /// system cannot do that. .NET's own preallocation would silently leave a hole then.
    /// </summary>
    public static bool TryReserve(SafeFileHandle file, long length) =>
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && Repeated(() => Fallocate(file, 0, 0, length)) == 0;

    /// <summary>Replaces a small file, durably and atomically.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Replace(string path, ReadOnlySpan<byte> content)
    {
        var unfinished = $"{path}.partial";
        using (var file = PrivateFiles.Open(unfinished, FileMode.Create, FileAccess.Write, FileShare.Read, 0))
        {
            file.Write(content);
            Sync(file);
        }

        DurableRename.Move(unfinished, path, overwrite: true);
        DurableFolder.Sync(Path.GetDirectoryName(path)!);
    }

    static void Sync(SafeFileHandle file, string name, Func<SafeFileHandle, int> sync)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        var result = Repeated(() => OperatingSystem.IsMacOS() ? Fcntl(file, FullSync) : sync(file));
        // After any other failure a second sync could succeed, though the bytes are lost.
        if (result != 0 && OperatingSystem.IsMacOS() && NoFullSync.Contains(Marshal.GetLastPInvokeError()))
            result = Repeated(() => sync(file));
        if (result != 0)
            throw new IOException($"The file {name} cannot be made durable: "
                + $"{new Win32Exception(Marshal.GetLastPInvokeError()).Message}.", Marshal.GetLastPInvokeError());
    }

    /// <summary>Retries a call that a signal has interrupted.</summary>
    internal static int Repeated(Func<int> call)
    {
        while (true)
        {
            var result = call();
            if (result == 0 || Marshal.GetLastPInvokeError() != Interrupted) return result;
        }
    }

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    static extern int Fsync(SafeFileHandle handle);

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    static extern int Fdatasync(SafeFileHandle handle);

    [DllImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    static extern int Fallocate(SafeFileHandle handle, int mode, long offset, long length);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    static extern int Fcntl(SafeFileHandle handle, int command);
}
