namespace AkkaRaft.Build;

/// <summary>Ends the build with an exit code. The message is empty if the reason has been printed already.</summary>
internal sealed class BuildException(int exitCode, string message = "") : Exception(message)
{
    public int ExitCode => exitCode;

    public static BuildException Usage(string message) => new(2, message);
}
