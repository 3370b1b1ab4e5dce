using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>The user and group that own a file on Linux. .NET can neither read nor change them.</summary>
internal readonly record struct FileOwner(uint User, uint Group)
{
    // AT_FDCWD, and STATX_UID | STATX_GID.
    const int WorkingFolder = -100;
    const uint UserAndGroup = 0x18;

    // Positions in struct statx, in 32-bit words. Unlike struct stat, it has one layout on all processors.
    const int UserAt = 5;
    const int GroupAt = 6;
    const int Words = 64;

    /// <summary>The owner of a file or folder; null if this system cannot tell.</summary>
    public static FileOwner? Of(string path)
    {
        if (!OperatingSystem.IsLinux()) return null;
        var status = new uint[Words];
        try
        {
            return Statx(WorkingFolder, path, 0, UserAndGroup, status) == 0
                ? new FileOwner(status[UserAt], status[GroupAt])
                : null;
        }
        catch (EntryPointNotFoundException)
        {
            // glibc before 2.28, or musl before 1.2.5.
            return null;
        }
    }

    /// <summary>Makes this the owner of an open file; false if the process or the file system cannot.</summary>
    public bool TryAssign(SafeFileHandle file) => Fchown(file, User, Group) == 0;

    [DllImport("libc", EntryPoint = "statx")]
    static extern int Statx(int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask,
        [Out] uint[] status);

    [DllImport("libc", EntryPoint = "fchown")]
    static extern int Fchown(SafeFileHandle file, uint user, uint group);
}
