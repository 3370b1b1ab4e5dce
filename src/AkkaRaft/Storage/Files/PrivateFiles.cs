using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>
/// Creates every file and folder that holds user data. On Unix they get their <see cref="FilePermissions"/>, and on
/// Windows they inherit the ACL of their folder.
/// </summary>
internal static class PrivateFiles
{
    // fcntl.h: O_DIRECTORY | O_NOFOLLOW.
    static readonly int FolderButNoLink = OperatingSystem.IsMacOS() ? 0x100100
        : !OperatingSystem.IsLinux() ? 0x20100
        : RuntimeInformation.ProcessArchitecture is Architecture.Arm or Architecture.Arm64 or Architecture.Ppc64le
            ? 0xC000
            : 0x30000;

    /// <summary>Opens a file with a mode that may create it.</summary>
    public static FileStream Open(string path, FileMode mode, FileAccess access, FileShare share, int bufferBytes)
    {
        if (OperatingSystem.IsWindows()) return new FileStream(path, mode, access, share, bufferBytes);

        var permissions = FilePermissions.ForNew(path, isFolder: false);
        // The mode is set at creation: whoever opened the file before a later change could still read it.
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew, Access = access, Share = share, BufferSize = bufferBytes,
            UnixCreateMode = permissions.Mode,
        };
        try
        {
            // Only a file that this call has created changes its owner. An existing name may be a link that the
            // folder's owner has placed there, and root must not give the link's target away.
            var created = new FileStream(path, options);
            permissions.ApplyTo(created.SafeFileHandle);
            return created;
        }
        catch (IOException) when (mode != FileMode.CreateNew && Path.Exists(path))
        {
            options.Mode = mode;
            return new FileStream(path, options);
        }
    }

    /// <summary>Creates or empties a file, and opens it exclusively for writing.</summary>
    public static FileStream Create(string path, int bufferBytes = 0) =>
        Open(path, FileMode.Create, FileAccess.Write, FileShare.None, bufferBytes);

    /// <summary>Creates an empty file, which must not exist.</summary>
    public static void CreateEmpty(string path) =>
        Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite, 0).Dispose();

    /// <summary>
    /// Creates a missing file before other code, such as SQLite, would create it with the default mode. That code
    /// reports any error when it opens the file. SQLite gives its -wal and -shm files the mode of the database.
    /// </summary>
    public static void Prepare(string path)
    {
        if (!Path.Exists(path)) FileErrors.Try(() => CreateEmpty(path));
    }

    /// <summary>Creates a folder and its missing parents. An existing folder keeps its permissions.</summary>
    public static DirectoryInfo CreateFolder(string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (OperatingSystem.IsWindows() || Path.Exists(path)) return Directory.CreateDirectory(path);

        CreateFolder(Path.GetDirectoryName(path)!);
        var permissions = FilePermissions.ForNew(path, isFolder: true);
        // The folder inherits setgid. Asking for it would fail under systemd's RestrictSUIDSGID.
        var folder = Directory.CreateDirectory(path, permissions.Mode & ~UnixFileMode.SetGroup);
        // By handle, because the parent's owner could have replaced the new folder with a link.
        using var handle = new SafeFileHandle(DurableFolder.Open(path, FolderButNoLink), ownsHandle: true);
        if (!handle.IsInvalid) permissions.ApplyTo(handle);
        return folder;
    }
}
