using System.ComponentModel;
using System.Runtime.InteropServices;

namespace AkkaRaft.Storage;

/// <summary>
/// Renames files. Windows cannot sync a folder, so there the rename itself is written through; and it fails while a
/// virus scanner or an indexer has the file open, so there it is retried.
/// </summary>
internal static class DurableRename
{
    // winbase.h
    const int ReplaceExisting = 0x1;
    const int WriteThrough = 0x8;

    // winerror.h. An open target gives the first, an open source the others.
    const int AccessDenied = 5;
    const int SharingViolation = 32;
    const int LockViolation = 33;
    const int Win32Facility = unchecked((int)0x80070000);

    // With doubling pauses, two seconds in all.
    const int Retries = 10;
    static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);

    /// <summary>Renames a file. On Unix that is durable only after <see cref="DurableFolder.Sync"/>.</summary>
    /// <exception cref="IOException">The file keeps its name.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Move(string from, string to, bool overwrite)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.Move(from, to, overwrite);
            return;
        }

#pragma warning disable RS0030 // A blocking call of the real file system, which the simulation replaces.
        MoveOnWindows(from, to, overwrite, flags =>
            MoveFileEx(Extended(from), Extended(to), flags) ? 0 : Marshal.GetLastPInvokeError(), Thread.Sleep);
#pragma warning restore RS0030
    }

    /// <summary><paramref name="move"/> takes the flags of MoveFileEx, and returns its error or 0.</summary>
    internal static void MoveOnWindows(string from, string to, bool overwrite, Func<int, int> move,
        Action<TimeSpan> pause)
    {
        for (var retry = 0; ; retry++)
        {
            var error = move(WriteThrough | (overwrite ? ReplaceExisting : 0));
            if (error == 0) return;
            var isTransient = error is AccessDenied or SharingViolation or LockViolation;
            if (!isTransient || retry == Retries)
            {
                throw new IOException(
                    $"The file {from} cannot be renamed to {to}: {new Win32Exception(error).Message.TrimEnd('.')}."
                    + (isTransient ? $" It was retried {Retries} times. Check the permissions, and exclude the folder "
                        + "from virus scanners and other programs that keep its files open." : ""),
                    Win32Facility | error);
            }

            pause(FirstPause * (1 << retry));
        }
    }

    // Without the prefix a path may have only 260 characters.
    static string Extended(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] device => device,
        ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
        var local => $@"\\?\{local}",
    };

    [DllImport("kernel32", EntryPoint = "MoveFileExW", CharSet = CharSet.Unicode, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    static extern bool MoveFileEx(string from, string to, int flags);
}
