using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>
/// Node to LogJournal: no file may have the entries up to this index, which are compacted. Each request advances the
/// work, and is answered by one <see cref="StorePurged"/>.
/// </summary>
/// <param name="Index">The note of the purge.</param>
/// <param name="LastSegment">That of the last answer.</param>
internal sealed record PurgeLog(LogIndex Index, int? LastSegment) : INoSerializationVerificationNeeded;

/// <summary>LogJournal to the WAL's plug-in, when the events are deleted. The plug-in answers the node.</summary>
internal sealed record PurgeSegments(string PersistenceId, PurgeLog Request, IActorRef Node)
    : INoSerializationVerificationNeeded;

/// <summary>Node to SnapshotStore, like <see cref="PurgeLog"/>: no file may have an earlier state.</summary>
internal sealed record PurgeSnapshots(LogIndex Index) : INoSerializationVerificationNeeded;

/// <summary>LogJournal or SnapshotStore to node: how far its part of a purge is.</summary>
/// <param name="Index">That of the request.</param>
/// <param name="Outcome">Working, done or failed.</param>
/// <param name="Why">As in a <see cref="PurgeReply"/>.</param>
internal sealed record StorePurged(LogIndex Index, PurgeOutcome Outcome, string Why = "")
    : INoSerializationVerificationNeeded
{
    /// <summary>The last segment of the WAL that may have such entries, once that is known.</summary>
    public int? LastSegment { get; init; }
}
