namespace AkkaRaft.Diagnostics;

/// <summary>One line of the trace (docs/internals/trace.md).</summary>
internal abstract record TraceEvent;

/// <summary><c>cand</c>: term, own vote and <paramref name="Last"/> are durable.</summary>
internal sealed record CampaignStarted(Term Term, EntryId Last) : TraceEvent;

/// <summary><c>vote</c>: a durable vote is sent, perhaps again.</summary>
internal sealed record VoteGranted(Term Term, NodeId For) : TraceEvent;

/// <summary><c>term</c>: the durable term rose without a candidacy.</summary>
internal sealed record TermRose(Term Term) : TraceEvent;

/// <summary><c>lead</c>: the node became leader. Its no-op is not stored yet.</summary>
internal sealed record BeganToLead(Term Term) : TraceEvent;

/// <summary><c>app</c>: these entries replace all after <paramref name="Previous"/>.</summary>
internal sealed record EntriesStored(Term LeaderTerm, EntryId Previous, IReadOnlyList<LogEntry> Entries) : TraceEvent;

/// <summary><c>commit</c>: the commit index rose.</summary>
internal sealed record CommitRose(Term Term, LogIndex Index) : TraceEvent;

/// <summary><c>snap</c>: a leader's snapshot is durable, its entries committed.</summary>
internal sealed record SnapshotInstalled(EntryId Last) : TraceEvent;

/// <summary>
/// <c>crash</c>: a start, and what was on disk. <paramref name="Runs"/>: the first entry of each term after the base.
/// </summary>
internal sealed record Started(Term Term, NodeId? Vote, EntryId Base, EntryId Last, IReadOnlyList<EntryId> Runs)
    : TraceEvent;
