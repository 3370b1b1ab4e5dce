namespace AkkaRaft.Events;

/// <summary>The node has taken a snapshot of its own state machine, and it is durable (Raft 7).</summary>
/// <param name="Last">The last entry that it covers.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="Took">From the request to the confirmation.</param>
public sealed record SnapshotTaken(EntryId Last, long Bytes, TimeSpan Took) : RaftEvent;

/// <summary>The node's state machine was restored from a leader's snapshot (Raft 7).</summary>
/// <param name="Last">The last entry that it covers.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="From">The leader that sent it; null if no longer known.</param>
public sealed record SnapshotInstalled(EntryId Last, long Bytes, NodeId? From) : RaftEvent;

/// <summary>A snapshot could not be taken, stored or received. The log is intact, and the node retries.</summary>
/// <param name="Last">The last entry that it would have covered.</param>
/// <param name="What">What failed, as text.</param>
/// <param name="Cause">The error, if there is one.</param>
public sealed record SnapshotFailed(EntryId Last, string What, Exception? Cause) : RaftEvent;
