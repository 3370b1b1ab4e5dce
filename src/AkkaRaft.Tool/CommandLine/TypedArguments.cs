namespace AkkaRaft.Tool;

/// <summary>
/// Detects arguments with invalid UTF-8. .NET replaces it by U+FFFD, but Linux still has the original bytes.
/// </summary>
public static class TypedArguments
{
    const char Replacement = '\ufffd';

    /// <summary>
    /// Describes this process's first argument with invalid UTF-8; null if there is none, or it is unknown.
    /// </summary>
    public static string? FaultIn(IReadOnlyList<string> args)
    {
        ArgumentNullException.ThrowIfNull(args);
        // The user may really have typed U+FFFD, so only the original bytes can decide.
        if (!OperatingSystem.IsLinux() || !args.Any(HasReplacement)) return null;
        try
        {
            return FaultIn(args, File.ReadAllBytes("/proc/self/cmdline"));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Describes the first argument with invalid UTF-8; null if there is none, or the bytes are of another command
    /// line.
    /// </summary>
    /// <param name="args">The arguments from .NET.</param>
    /// <param name="commandLine">With a NUL after each word.</param>
    public static string? FaultIn(IReadOnlyList<string> args, byte[] commandLine)
    {
        ArgumentNullException.ThrowIfNull(args);
        var words = WordsOf(commandLine);
        if (words.Count < args.Count) return null;
        string? fault = null;
        foreach (var (i, word) in words.Skip(words.Count - args.Count).Index())
        {
            var found = Utf8Text.FaultIn(word);
            if (found is null ? Encoding.UTF8.GetString(word) != args[i] : !HasReplacement(args[i])) return null;
            if (found is null) continue;
            fault ??= $"Argument {i + 1} is not valid UTF-8: {found}. Nothing was done. "
                + "Set the terminal to UTF-8, or save the script in it: "
                + "iconv -f WINDOWS-1252 -t UTF-8 SCRIPT, if that is its code page.";
        }

        return fault;
    }

    static bool HasReplacement(string arg) => arg.Contains(Replacement, StringComparison.Ordinal);

    static List<byte[]> WordsOf(byte[] commandLine)
    {
        var words = new List<byte[]>();
        foreach (var word in commandLine.AsSpan().Split((byte)0)) words.Add(commandLine.AsSpan(word).ToArray());
        return words[..^1];   // what follows the last NUL is not a word
    }
}
