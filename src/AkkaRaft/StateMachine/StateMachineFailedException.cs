namespace AkkaRaft;

/// <summary>
/// A committed command could not be applied: it has no handler, it cannot be read, or its handler threw and cannot be
/// rolled back. No entry is skipped, so the node stops, and fails there again until the state machine is fixed.
/// </summary>
public sealed class StateMachineFailedException : RaftException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="entry">The entry that could not be applied.</param>
    /// <param name="commandType">The type of its command, or what its payload claims to be.</param>
    /// <param name="message">What happened, what is known, what to do.</param>
    /// <param name="cause">What the handler or the serializer threw; null if there is no handler.</param>
    public StateMachineFailedException(EntryId entry, string commandType, string message, Exception? cause)
        : base(RaftOutcome.Unknown, message, cause)
    {
        Entry = entry;
        CommandType = commandType;
    }

    /// <summary>Index and term of the entry that could not be applied.</summary>
    public EntryId Entry { get; }

    /// <summary>The type of its command, or what its payload claims to be.</summary>
    public string CommandType { get; }
}
