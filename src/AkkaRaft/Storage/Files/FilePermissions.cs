using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using static System.IO.UnixFileMode;

namespace AkkaRaft.Storage;

/// <summary>The mode and owner that a new file or folder gets on Unix (docs/security.md, "File permissions").</summary>
/// <remarks>
/// They follow from the parent folder and not from a node's settings, because the nodes, the tool and the application
/// all write into the same folders and must agree.
/// </remarks>
[UnsupportedOSPlatform("windows")]
internal readonly record struct FilePermissions(UnixFileMode Mode, FileOwner? Owner)
{
    const string Variable = "AKKARAFT_FILE_MODE";

    static readonly string Configured = Environment.GetEnvironmentVariable(Variable) ?? "";

    /// <summary>Why the variable cannot be used; null if it is valid or not set.</summary>
    public static string? SettingError =>
        Configured.Length == 0 || Configured.TrimStart('0') is ['6', '0' or '4' or '6', '0' or '4' or '6']
            ? null
            : $"{Variable} = {Configured}: it must be the mode of new files, such as 0600, or 0640 for a group that "
                + "may read them.";

    /// <summary>The permissions for a file or folder that is about to be created.</summary>
    /// <exception cref="IOException">The variable is invalid.</exception>
    public static FilePermissions ForNew(string path, bool isFolder)
    {
        if (SettingError is { } error) throw new IOException(error);
        var parent = Path.GetDirectoryName(Path.GetFullPath(path)) ?? path;
        var ofParent = None;
        // If the parent is unusable, the creation itself gives the better error.
        FileErrors.Try(() => ofParent = File.GetUnixFileMode(parent));

        // Only with setgid does a new file get the folder's group. Otherwise its group could be that of all users.
        var isShared = ofParent.HasFlag(SetGroup);
        var mode = Configured.Length > 0 ? (UnixFileMode)Convert.ToInt32(Configured, 8)
            : UserRead | UserWrite | (isShared ? ofParent & (GroupRead | GroupWrite) : None);
        if (isFolder)
        {
            mode |= UserExecute | (mode.HasFlag(GroupRead) ? GroupExecute : None)
                | (mode.HasFlag(OtherRead) ? OtherExecute : None) | (isShared ? SetGroup : None);
        }

        // An operator runs the tool as root, and the service could not open a private file of root's. But a folder in
        // which everybody may write, such as /tmp, does not tell whom the data is meant for.
        return new FilePermissions(mode, Environment.IsPrivilegedProcess && !ofParent.HasFlag(OtherWrite)
            && FileOwner.Of(parent) is { User: not 0 } owner ? owner : null);
    }

    /// <summary>Sets the owner, and the bits of the mode that the umask has removed.</summary>
    /// <remarks>
    /// Failures are ignored, because an SMB share or a FAT volume takes owner and mode from its mount options and
    /// refuses to change them. That exposes nothing elsewhere: the file was created with at most this mode.
    /// </remarks>
    public void ApplyTo(SafeFileHandle file)
    {
        var mode = Mode;
        Owner?.TryAssign(file);
        FileErrors.Try(() =>
        {
            if (File.GetUnixFileMode(file) != mode) File.SetUnixFileMode(file, mode);
        });
    }
}
