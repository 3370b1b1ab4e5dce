namespace AkkaRaft.StateMachine;

/// <summary>The results and side effects of applying a batch of entries. The receiver owns it.</summary>
internal sealed class ApplyOutput(CommandReport commands)
{
    /// <summary>The results of the entries that clients wait for, in log order.</summary>
    public List<EntryResult> Results { get; } = [];

    /// <summary>What the entries have written to tables. If it is null, any row may have changed.</summary>
    public List<WrittenKey>? Written { get; set; }

    /// <summary>The last entry at which the user's code ran, here or on the leader; zero if none.</summary>
    public LogIndex LastRun { get; set; }

    /// <summary>The last version step of a transactional group, which no build should replay; zero if none.</summary>
    public LogIndex UpgradedAt { get; set; }

    /// <inheritdoc cref="CommandReport" />
    public CommandReport Commands => commands;

    /// <summary>The state at the entry that began a state check (a comparison of the replicas).</summary>
    public CapturedState? Captured { get; set; }

    /// <summary>How many timers or outbox messages each resume or drop by an operator has selected.</summary>
    public ImmutableList<(EntryId Entry, long Selected)> Orders { get; set; } = [];

    /// <summary>The last entry with which an operator has released the held handlers; zero if none.</summary>
    public LogIndex ResumedAt { get; set; }

    /// <summary>Likewise, for the steps and trials in which nodes have died.</summary>
    public LogIndex StepsResumedAt { get; set; }

    /// <summary>Whether a leader has recorded its schema.</summary>
    public bool ChangesSchema { get; set; }

    /// <summary>Whether an operator has asked for another attempt at a migration.</summary>
    public bool RetriesMigration { get; set; }

    /// <summary>Set if an entry could not be applied. The machine's state is then unusable.</summary>
    public Exception? Fault { get; set; }
}

/// <summary>The state for a state check, or why there is none, in words such as "has no tables".</summary>
internal readonly record struct CapturedState(EntryId Check, ComparableState? State, string? WhyNone)
{
    /// <summary>How long the capture delayed commands.</summary>
    public TimeSpan Took { get; init; }
}
