namespace AkkaRaft.Storage;

/// <summary>Classifies file errors by their error number, and gives advice for them.</summary>
internal static class FileErrors
{
    // errno.h: Linux first, then macOS and the BSDs.
    static readonly int[] Locked = [11, 35];
    static readonly int[] ReadOnly = [30];
    static readonly int[] Full = [28, 122, 69];
    static readonly int[] TooManyFiles = [23, 24];

    public static bool IsHeld(IOException failure) => Is(failure, Locked, 0x20, 0x21);

    /// <summary>Runs a file operation, and returns its I/O or access error; null if it succeeds.</summary>
    public static Exception? Try(Action operation)
    {
        try
        {
            operation();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure;
        }
    }

    /// <summary>Whether the file exists. Unlike <see cref="File.Exists" />, throws if that is unknown.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static bool Exists(string path)
    {
        try
        {
            File.GetAttributes(path);
            return true;
        }
        catch (IOException no) when (no is FileNotFoundException or DirectoryNotFoundException or PathTooLongException)
        {
            return false;
        }
    }

    /// <summary>Advice for an operator, with a guess if the cause is unknown.</summary>
    public static string Remedy(Exception failure) => KnownRemedy(failure) ??
        "Check that the path is correct, and that no part of it is a file instead of a folder.";

    /// <summary>Advice for an operator; null if the cause is unknown.</summary>
    public static string? KnownRemedy(Exception failure) => failure switch
    {
        PathTooLongException => "Choose a shorter path.",
        UnauthorizedAccessException => "Let the user that this process runs as write there.",
        IOException io when Is(io, ReadOnly, 0x13) =>
            "The file system is mounted read-only: mount it for writing, or name another folder.",
        IOException io when Is(io, Full, 0x27, 0x70) =>
            "Free some space there: the disk, or this user's quota, is full.",
        IOException io when Is(io, TooManyFiles, 0x04) =>
            "Let this process open more files (ulimit -n), or find out what keeps so many open.",
        IOException io when IsHeld(io) =>
            "Another process, or this one, has the file open: wait until it is done, or end it.",
        _ => null,
    };

    public static string MessageOf(Exception failure) => failure.Message.TrimEnd('.');

    // Windows: the lower half of an HRESULT.
    static bool Is(IOException failure, int[] unix, params int[] windows) =>
        OperatingSystem.IsWindows() ? windows.Contains(failure.HResult & 0xffff) : unix.Contains(failure.HResult);
}
