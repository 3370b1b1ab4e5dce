using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Ctrl-C during a command: the command may still be applied.</summary>
public static class Interruption
{
    /// <summary>True, with a message, if SIGINT or SIGTERM comes before the end.</summary>
    public static async Task<bool> Before(Task operation)
    {
        using var signal = new EndSignal();
        if (await Task.WhenAny(operation, signal.Came) == operation) return false;

        StderrLogger.Say("Interrupted while the operation was in flight. Its outcome is unknown: it may have been "
            + "applied. Retry only if the command is idempotent.");
        return true;
    }
}
