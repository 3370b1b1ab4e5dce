namespace AkkaRaft.Hosting.Commands;

/// <summary>The exit codes of a service's commands. They agree with the tool's.</summary>
internal static class ServiceExit
{
    public const int Done = 0;

    /// <summary>A negative result, such as an empty list or a difference.</summary>
    public const int DataSaysNo = 1;

    /// <summary>The command line or the service's settings are wrong.</summary>
    public const int Usage = 2;

    /// <summary>The command has not finished, and may be run again.</summary>
    public const int Failed = 3;
}
