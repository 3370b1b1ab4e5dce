using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Tool;

/// <summary>
/// Writes results to stdout. The console's stream ignores a closed pipe, so a lost result would still exit with 0.
/// </summary>
public static class StandardOutput
{
    /// <summary>Opens stdout. The stream throws <see cref="IOException"/> when the reader has gone.</summary>
    public static Stream Open()
    {
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected) return Console.OpenStandardOutput();
        var stream = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (!stream.CanSeek) return stream;
        // In a file, a FileStream keeps a position of its own, so the next writer would overwrite its output.
        stream.Dispose();
        return Console.OpenStandardOutput();
    }

    /// <summary>Writes a line. Control characters other than tabs and line breaks become escapes.</summary>
    /// <param name="line">Without its line break.</param>
    /// <param name="code">The exit code for success.</param>
    /// <returns><paramref name="code"/>, or <see cref="ExitCodes.Failure"/> with a message on stderr.</returns>
    public static int WriteLine(string line, int code)
    {
        try
        {
            using var writer = new StreamWriter(Open());
            writer.WriteLine(PrintedText.Lines(line));
            writer.Flush();
            return code;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            return ExitCodes.Report(ExitCodes.Failure,
                $"The operation was done, but its result cannot be written: {broken.Message}");
        }
    }
}
