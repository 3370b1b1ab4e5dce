using System.Collections.ObjectModel;
using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Node to machine, as its first message: the user's Props create the machine, so its constructor cannot take these.
/// Answered by <see cref="MachineStarted"/>.
/// </summary>
internal sealed record StartMachine(IPayloadCodec Codec) : INoSerializationVerificationNeeded
{
    public INodeObserver? Observer { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="CommandApplier.FailsCommands" />
    public bool FailsCommands { get; init; }

    public bool TablesOnDisk { get; init; }

    /// <summary>Provides the services that handlers take as parameters.</summary>
    public IServiceProvider? Services { get; init; }

    /// <summary>The largest answer to a query that the node can send.</summary>
    public int MaxAnswerBytes { get; init; } = int.MaxValue;

    public MachineActivity Activity { get; init; } = new();

    /// <summary>Only a node's machine checks and records its schema, and goes on in standby if it is too old.</summary>
    public bool IsOfNode { get; init; }

    /// <summary>The <see cref="MachineSchema.Hash"/> whose findings are overridden.</summary>
    public string AcceptedSchema { get; init; } = "";
}

/// <summary>Machine to node: what it has registered. The node refuses commands of other types.</summary>
internal sealed record MachineStarted(IReadOnlyList<Type> CommandTypes, IReadOnlyList<Type> QueryTypes,
    IReadOnlyList<Type> ResultTypes)
    : INoSerializationVerificationNeeded
{
    public bool TakesSnapshots { get; init; }

    /// <summary>The version from which the machine's state is in tables; null if it never is.</summary>
    public int? TablesSince { get; init; }

    /// <inheritdoc cref="MachineDefinition.TransactionsSince" />
    public int? TransactionsSince { get; init; }

    /// <summary>The keys of the declared tables and cells.</summary>
    public IReadOnlyList<DeclaredKeys> Tables { get; init; } = [];

    /// <summary>Their values.</summary>
    public IReadOnlyList<DeclaredRows> Rows { get; init; } = [];

    public Type Type { get; init; } = typeof(RaftStateMachine);

    /// <inheritdoc cref="Capabilities.Indexes" />
    public IReadOnlyList<string> Indexes { get; init; } = [];

    /// <summary>Those of the <see cref="Indexes"/> that remove rows.</summary>
    public IReadOnlyList<string> Expiries { get; init; } = [];

    /// <summary>The types of the queries that run on a frozen view.</summary>
    public IReadOnlySet<Type> LongQueries { get; init; } = ReadOnlySet<Type>.Empty;

    public bool HasChecksum { get; init; }

    public ActionDeclarations Actions { get; init; } = new();

    /// <summary>Whether the machine registers snapshots of its state as one object.</summary>
    public bool HasValueState { get; init; }

    /// <summary>The types of one-object snapshots, table values, feed changes and outbox messages.</summary>
    public IReadOnlyList<Type> StateTypes { get; init; } = [];

    /// <summary>Why no snapshot could ever be written, judged by the initial state; null if one can.</summary>
    public string? WhyNoSnapshots { get; init; }

    /// <inheritdoc cref="HandlerServices.WhyIncomplete" />
    public string? WhyNoServices { get; init; }

    public IEnumerable<Type> Types =>
        CommandTypes.Concat(QueryTypes).Concat(ResultTypes).Concat(StateTypes);

    /// <summary>The first version that accepts each command; 1 for those that are not listed.</summary>
    public IReadOnlyDictionary<Type, int> Since { get; init; } = ReadOnlyDictionary<Type, int>.Empty;

    /// <summary>Commands that the machine still applies, but that leaders no longer accept.</summary>
    public IReadOnlySet<Type> Retired { get; init; } = ReadOnlySet<Type>.Empty;

    public int Version { get; init; } = 1;

    /// <summary>Whether the machine has a version after the one from which it is transactional.</summary>
    public bool HasMigration => Version > TransactionsSince;

    /// <inheritdoc cref="MachineKinds.WhyInvalid" />
    public string? WhyInvalid { get; init; }
}

/// <summary>Node to machine: apply these, in log order. Answered by <see cref="EntriesApplied"/>.</summary>
/// <seealso cref="EntryApplier.Apply(IReadOnlyList{CommittedEntry}, bool)" />
internal sealed record ApplyEntries(IReadOnlyList<CommittedEntry> Entries) : INoSerializationVerificationNeeded
{
    /// <summary>Whether the node has watchers, and so wants <see cref="ApplyOutput.Written"/>.</summary>
    public bool ReportsKeys { get; init; }
}

/// <summary>An entry to apply, and whether a client waits for its result at this node.</summary>
/// <param name="Holder">The entry, or its run.</param>
/// <param name="WantsResult">Whether a client waits.</param>
internal readonly record struct CommittedEntry(LogEntry Holder, bool WantsResult)
{
    public LogIndex Index { get; init; } = Holder.Index;

    /// <summary>Each access makes a new object of a command in a run. Only the machine needs one.</summary>
    public LogEntry Entry => Holder is EntryRun run ? run.At(Index) : Holder;

    /// <summary>The command, if the node has decoded it already. From now on it belongs to the machine.</summary>
    public object? Decoded { get; init; }

    /// <summary>Set if the node wants to know how long the entry takes.</summary>
    public WorkClaim? Timed { get; init; }

    /// <summary>The command's failure, if a later committed entry records one.</summary>
    public CommandFailure? Recorded { get; init; }

    /// <summary>For the entry that begins a comparison of replicas: it has ended, so no capture is needed.</summary>
    public bool IsCheckOver { get; init; }
}

/// <summary>Machine to node: the results of a batch of entries, and the machine's status after it.</summary>
internal sealed record EntriesApplied(LogIndex UpTo, IReadOnlyList<EntryResult> Results)
    : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="Applied.HasDeadlines" />
    public bool HasDeadlines { get; init; }

    /// <inheritdoc cref="ReplicatedState.IsTransactional" />
    public bool IsTransactional { get; init; }

    public Capabilities? Agreed { get; init; }

    /// <summary>Null unless the state is in tables.</summary>
    public KeyReview? Keys { get; init; }

    public RaftStateCheckStatus Check { get; init; } = RaftStateCheckStatus.None;

    /// <inheritdoc cref="IUserState.Bytes" />
    public long? StateBytes { get; init; }

    /// <inheritdoc cref="DiskTables.HasShrunk" />
    public bool HasShrunk { get; init; }

    public ApplyOutput? Output { get; init; }

    public ProjectionView Projections { get; init; } = ProjectionView.Empty;

    /// <summary>How long the machine took for an entry of this batch, on average.</summary>
    public TimeSpan TimePerEntry { get; init; }

    public ActionView Actions { get; init; } = ActionView.Empty;
}

/// <summary>An entry's outcome. An error means that it was applied, but its result is unavailable.</summary>
internal readonly record struct EntryResult(EntryId Entry, Payload? Value, string? Error)
{
    public EntryVerdict Verdict { get; init; }

    /// <summary>Where a session's command was applied, perhaps by an earlier attempt; null for this entry.</summary>
    public LogIndex? AppliedAt { get; init; }

    public OpenSessionEntry? Opened { get; init; }

    /// <summary>The failure, if the handler threw.</summary>
    public CommandFailure? Failure { get; init; }
}

/// <summary>What the <see cref="SessionTable"/> has decided about an entry.</summary>
internal enum EntryVerdict
{
    /// <summary>Applied, perhaps by an earlier attempt, whose result then answers this one too.</summary>
    Done,

    /// <summary>Not applied before, so the handler must run. No <see cref="EntryResult"/> has this verdict.</summary>
    New,

    /// <summary>Not applied: the session is unknown, or has ended.</summary>
    SessionExpired,

    /// <summary>Not applied now: the client had stopped waiting. Whether it ever was applied is forgotten.</summary>
    Answered,

    /// <summary>Not applied: the session has too many unanswered commands.</summary>
    BeyondLimit,

    /// <summary>Not applied: the command is ordered, and its predecessor can still run.</summary>
    OutOfTurn,

    /// <summary>No session was opened: the limit is reached.</summary>
    TooManySessions,
}

/// <summary>Node to machine: answer from the current state. Answered by <see cref="QueriesAnswered"/>.</summary>
/// <seealso cref="QueryTurn.Run" />
internal sealed record RunQueries(IReadOnlyList<RunQuery> Queries) : INoSerializationVerificationNeeded
{
    /// <summary>Since when these queries wait for their turn, on the node's monotonic clock.</summary>
    public TimeSpan? WaitingSince { get; init; }
}

/// <summary>One query, which the node has decoded to validate it. The object now belongs to the machine.</summary>
internal readonly record struct RunQuery(long ReadId, object Query, WorkClaim? Claim = null)
{
    /// <summary>Whether the caller is in this process, and may get the answer as an object.</summary>
    public bool MayShare { get; init; }

    /// <summary>Whether the answer must come with its <see cref="ReadSet"/>.</summary>
    public bool IsWatched { get; init; }
}

/// <summary>Machine to node: the answers, in the order of the queries. A withdrawn query has none.</summary>
internal sealed record QueriesAnswered(IReadOnlyList<QueryAnswered> Answers) : INoSerializationVerificationNeeded
{
    /// <summary>How many queries at the end of the batch must wait for another turn.</summary>
    public int Left { get; init; }

    public TimeSpan Took { get; init; }

    /// <summary>Whether it has the answer of one <see cref="LongRun"/>, and not those of a batch.</summary>
    public bool IsLong { get; init; }

    /// <summary>For the log: advice on a query that is slow.</summary>
    public string? Warning { get; init; }
}

/// <summary>
/// A query's answer. It reflects the log up to the index, which may be later than the query needs. An error replaces it
/// if there is no handler, the handler threw, or the answer cannot be serialized.
/// </summary>
internal readonly record struct QueryAnswered(long ReadId, LogIndex Index, Payload? Value, string? Error)
{
    /// <inheritdoc cref="ClientReply.Shared" />
    public object? Shared { get; init; }

    /// <summary>Null unless the query is watched.</summary>
    public ReadSet? Reads { get; init; }

    /// <summary>Whether the error is that this node's state was replaced, so that another node could answer.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Whether the error is that this node's build runs no handlers.</summary>
    public bool IsInStandby { get; init; }

    /// <summary>Whether the error is the message of a <see cref="RequestRefusedException"/>.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>The status and detail of that refusal.</summary>
    public RefusalData? RefusalData { get; init; }

    /// <summary>Whether the error is that the answer exceeds the size limit.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>In a transactional group: set if the error is a row that this build cannot read.</summary>
    public BuildGap? Gap { get; init; }
}

/// <summary>
/// Node to machine: take a snapshot at the last applied entry. Answered by <see cref="WriteSnapshot"/>, which goes to
/// the snapshot store, or by <see cref="SnapshotNotCaptured"/>.
/// </summary>
internal sealed record CaptureSnapshot(SnapshotMeta At) : INoSerializationVerificationNeeded;

/// <summary>Machine to node: no snapshot was taken, because the user's code threw.</summary>
internal sealed record SnapshotNotCaptured(SnapshotMeta At, Exception Cause) : INoSerializationVerificationNeeded;

/// <summary>Node to machine: replace the state with this. Answered by <see cref="SnapshotRestored"/>.</summary>
internal sealed record RestoreSnapshot(StoredSnapshot Snapshot, IActorRef Store, string Location)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether it comes from a leader, which may have migrated while this node was running.</summary>
    public bool IsFromLeader { get; init; }
}

internal sealed record SnapshotRestored(EntryId Last) : INoSerializationVerificationNeeded
{
    public ProjectionView Projections { get; init; } = ProjectionView.Empty;

    public ActionView Actions { get; init; } = ActionView.Empty;

    public Capabilities? Agreed { get; init; }

    public bool IsTransactional { get; init; }

    public RaftStateCheckStatus Check { get; init; } = RaftStateCheckStatus.None;
}
