namespace AkkaRaft.Tool;

/// <summary>The programs' exit codes. Scripts rely on them.</summary>
public static class ExitCodes
{
    /// <summary>Done.</summary>
    public const int Done = 0;

    /// <summary>The data says no, as for a missing key.</summary>
    public const int DataSaysNo = 1;

    /// <summary>The command line is invalid.</summary>
    public const int Usage = 2;

    /// <summary>Definitely not applied: safe to retry.</summary>
    public const int NotApplied = 3;

    /// <summary>It may have been applied.</summary>
    public const int Unknown = 4;

    /// <summary>The program cannot start or go on (EX_SOFTWARE of sysexits.h).</summary>
    public const int Failure = 70;

    /// <summary>A lock stayed taken (EX_TEMPFAIL of sysexits.h). Not 1, which a command often returns.</summary>
    public const int Busy = 75;
}
