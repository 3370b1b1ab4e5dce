namespace AkkaRaft.Model;

/// <summary>
/// These commands, of this entry's term, failed on its leader. They count as failed on every node and at every replay,
/// whatever a later build's handlers would do.
/// </summary>
internal sealed record FailureRecord(IReadOnlyList<FailedCommand> Commands) : MachineNote
{
    public override int Size { get; } = Commands.Sum(command => command.Size) + 8;

    public bool Equals(FailureRecord? other) => other is not null && Commands.SequenceEqual(other.Commands);

    public override int GetHashCode() => Commands.Count;
}

/// <summary>A command whose handler threw. The stamp is null outside of a session.</summary>
internal sealed record FailedCommand(LogIndex Index, SessionStamp? Stamp, CommandFailure Failure)
{
    public int Size => SessionStamp.Size + Failure.Size + 32;
}

/// <summary>What a command's handler threw.</summary>
internal sealed record CommandFailure(FailureEffect Effect, string Type, string Message)
{
    const int MaxLength = 500;

    /// <summary>From format 7: the status and detail of a refusal.</summary>
    public RefusalData? Refusal { get; init; }

    public int Size => Encoding.UTF8.GetByteCount(Type) + Encoding.UTF8.GetByteCount(Message) + (Refusal?.Size ?? 0);

    public static CommandFailure Of(FailureEffect effect, Exception thrown) =>
        new(effect, Short(UserErrors.TypeOf(thrown).ToString()), Short(UserErrors.MessageOf(thrown)))
            { Refusal = (thrown as IHasRefusalData)?.Encoded };

    // Through UTF-8, so that half a surrogate pair reads the same here as after serialization.
    static string Short(string? text) => Encoding.UTF8.GetString(
        Encoding.UTF8.GetBytes(text?.Length > MaxLength ? $"{text[..MaxLength]} ..." : text ?? ""));
}

/// <summary>What became of the changes that a handler made before it threw.</summary>
internal enum FailureEffect
{
    /// <summary>Rolled back on this node. Without a record, another build may have applied the command.</summary>
    Unrecorded,

    /// <summary>Rolled back everywhere, permanently: a <see cref="FailureRecord"/> is committed.</summary>
    RolledBack,

    /// <summary>What the handler changed in its fields stays.</summary>
    Partial,
}

/// <summary>Begins a state check: each replica captures its state here, for the leader to compare.</summary>
internal sealed record CheckBegun : MachineNote
{
    public static readonly CheckBegun Instance = new();

    public override int Size => 8;
}

/// <summary>The result of a state check. It is in the log so that every node reports it.</summary>
internal sealed record CheckEnded(RaftStateCheckStatus Status) : MachineNote
{
    /// <summary>From format 6: the state that a majority had at the check, unless replicas have diverged.</summary>
    public StateDigest? Digest { get; init; }

    public override int Size => 64 + (Digest is null ? 0 : 48) + (Status.Divergence is { } found
        ? found.Replicas.Sum(nodes => 72 * nodes.Count) + (3 * $"{found.Table}{found.Key}".Length)
        : 0);

    /// <summary>
    /// The check that a replay verifies, given the one before. After a divergence there is none: the replicas must be
    /// able to restart until an operator has chosen a state.
    /// </summary>
    public CheckEnded? Superseding(CheckEnded? earlier) =>
        Digest is not null ? this : Status.Divergence is null ? earlier : null;
}

/// <summary>
/// The digest of a whole state. Later releases compare it with theirs, so one that hashes rows differently must change
/// <paramref name="Contracts"/> too.
/// </summary>
/// <param name="Contracts">A hash of the state's types. Digests with different ones are not comparable.</param>
/// <param name="Rows">The number of rows.</param>
/// <param name="Hash">The sum of the rows' hashes.</param>
/// <param name="Build">For a large state, a hash of the leader's code; otherwise 0.</param>
internal sealed record StateDigest(ulong Contracts, long Rows, ulong Hash, ulong Build);

/// <summary>
/// A part of a large command; offset 0 begins one. A <see cref="CommandEntry"/> of the same term with a
/// <see cref="PayloadReference"/> follows the last part, and is applied in place of the reassembled command.
/// </summary>
internal sealed record Fragment(int Offset, Payload Bytes) : MachineNote
{
    public override int Size => Bytes.Size + 16;
}

/// <summary>
/// From format 8: an operator's purge. Sessions forget their results, and feeds their changes up to an index, because
/// both may have copies of deleted data.
/// </summary>
internal sealed record Purged(LogIndex Through) : MachineNote
{
    public override int Size => 16;
}
