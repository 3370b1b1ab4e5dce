namespace AkkaRaft.Tool;

/// <summary>The programs' exit codes. Scripts rely on them.</summary>
public static class ExitCodes
{
    /// <summary>Done.</summary>
    public const int Done = 0;

    /// <summary>A negative result, such as a missing key or a failed condition.</summary>
    public const int DataSaysNo = 1;

    /// <summary>The command line is invalid.</summary>
    public const int Usage = 2;

    /// <summary>Definitely not applied: safe to retry.</summary>
    public const int NotApplied = 3;

    /// <summary>The operation may have been applied.</summary>
    public const int Unknown = 4;

    /// <summary>The program cannot start or continue (EX_SOFTWARE of sysexits.h).</summary>
    public const int Failure = 70;

    /// <summary>
    /// The lock was not free in time (EX_TEMPFAIL of sysexits.h). Not 1, which commands often return.
    /// </summary>
    public const int Busy = 75;

    /// <summary>Writes a command's last message to stderr, and returns <paramref name="code"/>.</summary>
    internal static int Report(int code, string message)
    {
        StderrLogger.Say(message);
        return code;
    }
}
