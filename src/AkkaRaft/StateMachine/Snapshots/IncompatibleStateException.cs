namespace AkkaRaft.StateMachine;

/// <summary>
/// The stored state is intact, but this build of the application cannot read it. The message is a clause, with what to
/// change.
/// </summary>
internal sealed class IncompatibleStateException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether it only waits for an index that is being built. The message is then for the caller.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Whether the cause is an index that is not ready, whether its build goes on or has halted.</summary>
    public bool IsOfIndex { get; init; }
}
