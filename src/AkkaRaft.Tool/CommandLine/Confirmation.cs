namespace AkkaRaft.Tool;

/// <summary>Asks the operator at the terminal before a change.</summary>
internal static class Confirmation
{
    /// <param name="what">What is about to be done, such as "apply this edit".</param>
    /// <param name="isInputUsed">Whether stdin had the command's data, so that the terminal itself is asked.</param>
    /// <returns>Null if the operator agrees.</returns>
    public static string? WhyNot(string what, bool isInputUsed = false)
    {
        // Nobody may have seen a preview that went into a file, and a pipe's text is no answer.
        using var terminal = isInputUsed && !Console.IsOutputRedirected ? OpenTerminal() : null;
        if (Console.IsOutputRedirected || (terminal is null && Console.IsInputRedirected))
            return $"Nothing was changed, because there is no terminal to ask on. To {what}, add --yes.";
        Console.Write($"Type yes to {what}: ");
        return (terminal ?? Console.In).ReadLine()?.Trim() == "yes" ? null : "Nothing was changed.";
    }

    static StreamReader? OpenTerminal()
    {
        try
        {
            return new StreamReader(new FileStream(OperatingSystem.IsWindows() ? @"\\.\CONIN$" : "/dev/tty",
                FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
