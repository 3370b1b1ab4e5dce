namespace AkkaRaft.Events;

/// <summary>The node has replayed its journals and takes part in its group, perhaps again after a failure.</summary>
/// <param name="Address">Its canonical address, <c>host:port</c>.</param>
/// <param name="Term">The term in its journals.</param>
/// <param name="LastEntry">The last entry in its journals.</param>
public sealed record NodeReady(string Address, Term Term, EntryId LastEntry) : RaftEvent;

/// <summary>The node has stopped, and does not start again in this ActorSystem.</summary>
/// <param name="Cause">Why it could not continue; null if it was asked to stop.</param>
public sealed record NodeStopped(Exception? Cause) : RaftEvent;

/// <summary>
/// A journal of the node failed. The node takes no part until it has replayed its journals. After the last attempt it
/// stops, and <see cref="NodeStopped"/> follows.
/// </summary>
/// <param name="What">Which journal, and what it was doing.</param>
/// <param name="Cause">The journal's own error, if there is one.</param>
/// <param name="Attempt">How many times in a row a journal has failed, from 1.</param>
/// <param name="MaxAttempts"><c>akka.raft.journal.max-restarts</c>; <see cref="int.MaxValue"/> for no limit.</param>
public sealed record JournalFailed(string What, Exception? Cause, int Attempt, int MaxAttempts) : RaftEvent;
