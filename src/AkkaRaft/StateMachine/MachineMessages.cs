using System.Collections.ObjectModel;
using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Node to machine, first of all: the user's Props make the machine, so its constructor cannot get this. Answered by
/// <see cref="MachineStarted"/>.
/// </summary>
internal sealed record StartMachine(IPayloadCodec Codec) : INoSerializationVerificationNeeded
{
    public INodeObserver? Observer { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="EntryApplier.FailsCommands" />
    public bool FailsCommands { get; init; }

    public bool TablesOnDisk { get; init; }

    public MachineActivity Activity { get; init; } = new();
}

/// <summary>Machine to node. The node refuses other commands before they enter the log.</summary>
internal sealed record MachineStarted(IReadOnlyList<Type> CommandTypes, IReadOnlyList<Type> QueryTypes,
    IReadOnlyList<Type> ResultTypes)
    : INoSerializationVerificationNeeded
{
    public bool TakesSnapshots { get; init; }

    /// <summary>The version from which its state is in tables; null if it never is.</summary>
    public int? TablesSince { get; init; }

    public bool HasChecksum { get; init; }

    public ActionDeclarations Actions { get; init; } = new();

    /// <summary>Whether it registers snapshots in the simple form.</summary>
    public bool HasValueState { get; init; }

    /// <summary>Of snapshots in the simple form, of the values in tables, of changes and of outbox messages.</summary>
    public IReadOnlyList<Type> StateTypes { get; init; } = [];

    /// <summary>Tried with the first state only; null if that can be written.</summary>
    public string? WhyNoSnapshots { get; init; }

    public IEnumerable<Type> Types =>
        CommandTypes.Concat(QueryTypes).Concat(ResultTypes).Concat(StateTypes);

    /// <summary>The version from which on the group takes a command; 1 if it is not here.</summary>
    public IReadOnlyDictionary<Type, int> Since { get; init; } = ReadOnlyDictionary<Type, int>.Empty;

    /// <summary>Commands that the machine still applies, but the group takes no more.</summary>
    public IReadOnlySet<Type> Retired { get; init; } = ReadOnlySet<Type>.Empty;

    public int Version { get; init; } = 1;
}

/// <summary>Node to machine, in log order; answered by <see cref="EntriesApplied"/>.</summary>
internal sealed record ApplyEntries(IReadOnlyList<CommittedEntry> Entries) : INoSerializationVerificationNeeded;

internal readonly record struct CommittedEntry(LogEntry Entry, bool WantsResult)
{
    /// <summary>The command, if the node has decoded it already. From now on it belongs to the machine.</summary>
    public object? Decoded { get; init; }

    /// <summary>Set if a later committed entry says that the command failed.</summary>
    public CommandFailure? Recorded { get; init; }

    /// <summary>For the entry of a check: nobody will ask for the state there any more.</summary>
    public bool IsCheckOver { get; init; }
}

internal sealed record EntriesApplied(LogIndex UpTo, IReadOnlyList<EntryResult> Results)
    : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="Applied.HasDeadlines" />
    public bool HasDeadlines { get; init; }

    public Capabilities? Agreed { get; init; }

    public RaftStateCheckStatus Check { get; init; } = RaftStateCheckStatus.None;

    /// <inheritdoc cref="IUserState.Bytes" />
    public long? StateBytes { get; init; }

    /// <inheritdoc cref="StateMachine.DiskTables.HasShrunk" />
    public bool HasShrunk { get; init; }

    public ApplyOutput? Output { get; init; }

    public RecentWrites? Writes { get; init; }

    public ActionView Actions { get; init; } = ActionView.Empty;
}

/// <summary>With an error the command was applied, but its result cannot be serialized.</summary>
internal readonly record struct EntryResult(EntryId Entry, Payload? Value, string? Error)
{
    public EntryVerdict Verdict { get; init; }

    /// <summary>Where a session's command was applied, perhaps as an earlier copy; null for this entry.</summary>
    public LogIndex? AppliedAt { get; init; }

    public OpenSessionEntry? Opened { get; init; }

    /// <summary>Set if the handler threw.</summary>
    public CommandFailure? Failure { get; init; }
}

internal enum EntryVerdict
{
    /// <summary>Carried out, perhaps as an earlier copy.</summary>
    Done,

    /// <summary>See <see cref="SessionVerdict.Expired"/>.</summary>
    SessionExpired,

    /// <summary>See <see cref="SessionVerdict.Answered"/>.</summary>
    Answered,

    /// <summary>See <see cref="SessionVerdict.BeyondLimit"/>.</summary>
    BeyondLimit,

    /// <summary>No session was opened: there are as many as there may be.</summary>
    TooManySessions,
}

/// <summary>Node to machine: answer from the state as it is. Answered by <see cref="QueriesAnswered"/>.</summary>
internal sealed record RunQueries(IReadOnlyList<RunQuery> Queries) : INoSerializationVerificationNeeded;

/// <summary>The node has decoded the query to check it. From now on the object belongs to the machine.</summary>
internal readonly record struct RunQuery(long ReadId, object Query);

/// <summary>Machine to node, in the order of the queries.</summary>
internal sealed record QueriesAnswered(IReadOnlyList<QueryAnswered> Answers) : INoSerializationVerificationNeeded;

/// <summary>
/// The answer reflects the log up to the index, which may be later than the query needs. With an error there is none:
/// no handler, one that threw, or an answer that cannot be serialized.
/// </summary>
internal readonly record struct QueryAnswered(long ReadId, LogIndex Index, Payload? Value, string? Error);

/// <summary>
/// Node to machine, after the last applied entry. Answered by <see cref="WriteSnapshot"/>, which goes to the snapshot
/// store, or by <see cref="SnapshotNotCaptured"/>.
/// </summary>
internal sealed record CaptureSnapshot(SnapshotMeta At) : INoSerializationVerificationNeeded;

/// <summary>Machine to node: the user's code threw.</summary>
internal sealed record SnapshotNotCaptured(SnapshotMeta At, Exception Cause) : INoSerializationVerificationNeeded;

/// <summary>Node to machine: begin anew from this. Answered by <see cref="SnapshotRestored"/>.</summary>
internal sealed record RestoreSnapshot(StoredSnapshot Snapshot, IActorRef Store, string Place)
    : INoSerializationVerificationNeeded;

internal sealed record SnapshotRestored(EntryId Last) : INoSerializationVerificationNeeded
{
    public ActionView Actions { get; init; } = ActionView.Empty;

    public Capabilities? Agreed { get; init; }

    public RaftStateCheckStatus Check { get; init; } = RaftStateCheckStatus.None;
}
