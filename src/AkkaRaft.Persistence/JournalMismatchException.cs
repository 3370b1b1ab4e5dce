namespace AkkaRaft.Persistence;

/// <summary>The source and the target of a <see cref="JournalCopy"/> differ.</summary>
public sealed class JournalMismatchException : Exception
{
    /// <summary>Makes the error for one persistence id.</summary>
    /// <param name="persistenceId">The id that differs.</param>
    /// <param name="difference">How it differs.</param>
    public JournalMismatchException(string persistenceId, string difference)
        : base($"The journals differ in \"{persistenceId}\": {difference}. Do not use the target yet. If the source "
            + "was written meanwhile, stop its writers and copy again. If the target has events of its own, copy to an "
            + "empty one.") => PersistenceId = persistenceId;

    /// <summary>The id that differs. There may be more.</summary>
    public string PersistenceId { get; }
}
