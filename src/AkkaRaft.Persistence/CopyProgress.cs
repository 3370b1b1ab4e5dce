namespace AkkaRaft.Persistence;

/// <summary>The steps of a <see cref="JournalCopy"/>, in order.</summary>
public enum CopyPhase
{
    /// <summary>Checks that the target has no other events under the same ids. Nothing is written.</summary>
    Checking,

    /// <summary>Copies the events, in the source's order.</summary>
    Events,

    /// <summary>Copies each id's deletions, highest sequence number and snapshots.</summary>
    Snapshots,

    /// <summary>Reads both journals, and compares them.</summary>
    Verifying,

    /// <summary>The target has all that the source has.</summary>
    Done,
}

/// <summary>How far a <see cref="JournalCopy"/> is.</summary>
/// <param name="Phase">The current step.</param>
/// <param name="TotalIds">The number of the source's persistence ids.</param>
public sealed record CopyProgress(CopyPhase Phase, int TotalIds)
{
    /// <summary>The ids that this phase has finished. <see cref="CopyPhase.Events"/> does not count them.</summary>
    public int Ids { get; init; }

    /// <summary>The events that this run has written.</summary>
    public long CopiedEvents { get; init; }

    /// <summary>The events that an earlier run had written.</summary>
    public long SkippedEvents { get; init; }

    /// <summary>The events that <see cref="JournalCopy.ImportSkipping"/> leaves out.</summary>
    public long UnreadableEvents { get; init; }

    /// <summary>The snapshots that this run has written.</summary>
    public long CopiedSnapshots { get; init; }

    /// <summary>The events that were found equal in both journals.</summary>
    public long VerifiedEvents { get; init; }
}
