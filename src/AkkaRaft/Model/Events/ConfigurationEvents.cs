namespace AkkaRaft.Events;

/// <summary>
/// Another configuration is in force at the node: one was appended to its log, which counts at once (Raft 6), or was
/// truncated from it, or came with a snapshot.
/// </summary>
/// <param name="Configuration">The one in force now, which may not be committed yet.</param>
public sealed record ConfigurationChanged(RaftConfiguration Configuration) : RaftEvent;

/// <summary>The node knows that its group has removed it. It neither votes nor leads, and can be stopped.</summary>
public sealed record NodeRemoved : RaftEvent;
