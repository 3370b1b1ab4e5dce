namespace AkkaRaft.Storage;

/// <summary>Creates every file and folder that holds user data, so that one place decides who may read it.</summary>
internal static class PrivateFiles
{
    /// <summary>Opens a file with a mode that may create it.</summary>
    public static FileStream Open(string path, FileMode mode, FileAccess access, FileShare share, int bufferBytes) =>
        new(path, mode, access, share, bufferBytes);

    /// <summary>Creates or empties a file, and opens it exclusively for writing.</summary>
    public static FileStream Create(string path, int bufferBytes = 0) =>
        Open(path, FileMode.Create, FileAccess.Write, FileShare.None, bufferBytes);

    /// <summary>Creates a folder and its missing parents.</summary>
    public static DirectoryInfo CreateFolder(string path) => Directory.CreateDirectory(path);
}
