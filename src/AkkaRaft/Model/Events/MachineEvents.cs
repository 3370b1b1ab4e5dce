namespace AkkaRaft.Events;

/// <summary>
/// A command's handler threw on this node, and the group continues. A node publishes at most one in ten seconds.
/// </summary>
/// <param name="Entry">The command's entry.</param>
/// <param name="CommandType">Its type.</param>
/// <param name="Cause">What the handler threw.</param>
/// <param name="Unreported">How many failures since the previous event were suppressed by that rate limit.</param>
public sealed record CommandFailed(EntryId Entry, string CommandType, Exception Cause, long Unreported) : RaftEvent;

/// <summary>A comparison of the replicas' states has found that they differ, or that they no longer do.</summary>
/// <param name="Divergence">How the replicas differ; null if they are equal again.</param>
public sealed record DivergenceChanged(RaftDivergence? Divergence) : RaftEvent;
