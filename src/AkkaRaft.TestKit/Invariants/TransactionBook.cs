using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Records each transaction that a leader has evaluated. The log has only its writes, so this is where the invariants
/// find its command.
/// </summary>
internal sealed class TransactionBook
{
    readonly Dictionary<(EntryId Entry, uint Checksum, SessionStamp? Stamp), EvaluatedTransaction> _evaluated = [];

    /// <summary>Whether a client's output is the value of a result.</summary>
    public Func<object?, Payload?, bool> IsResult { get; set; } = (output, result) => Equals(output, result);

    /// <inheritdoc cref="RaftSettings.IdempotencyRetention" />
    public TimeSpan KeyRetention { get; set; } = TimeSpan.MaxValue;

    /// <summary>Each run of steps that has returned on a leader, and the <see cref="NodeView.Rows"/> it left.</summary>
    public List<(AgreementEntry Entry, ulong? Rows)> Migrations { get; } = [];

    // A batch that was not appended is evaluated again, so the last evaluation for an entry is the one in the log.
    public void Add(EntryId entry, SessionStamp? stamp, Payload payload, EvaluatedTransaction transaction)
    {
        _evaluated[(entry, payload.Checksum, stamp)] = transaction;
        if (CompressedTransaction.Of(payload) is { } compressed)
            _evaluated[(entry, compressed.Checksum, stamp)] = transaction;
    }

    /// <summary>The entry's transaction; null if it is none, or if no leader has evaluated it at that index.</summary>
    public EvaluatedTransaction? Find(LogEntry entry) => entry is CommandEntry { IsTransaction: true } logged
        ? _evaluated.GetValueOrDefault(
            (entry.Id, PayloadReference.In(logged.Command)?.Checksum ?? logged.Command.Checksum, logged.Stamp))
        : null;

    /// <summary>The client's command that an entry holds, or that its transaction answers with a result.</summary>
    public Payload? CommandOf(LogEntry entry) => entry is CommandEntry { IsTransaction: false } command
        ? command.Command
        : Find(entry) is { IsSkipped: false, HasFailed: false } transaction ? transaction.Command : null;

    /// <summary>The note that an entry is, or that its transaction consumes; else null.</summary>
    public MachineNote? NoteOf(LogEntry entry) => entry is NoteEntry note ? note.Note : Find(entry)?.Cause;
}

/// <summary>A transaction as its leader saw it.</summary>
internal sealed record EvaluatedTransaction
{
    /// <summary>The client's command; null for a timer or a delivery.</summary>
    public Payload? Command { get; init; }

    /// <inheritdoc cref="Proposal.KeyOwner" />
    public ulong KeyOwner { get; init; }

    public MachineNote? Cause { get; init; }

    public Payload? Result { get; init; }

    public bool HasFailed { get; init; }

    /// <summary>Whether the failure is a refusal.</summary>
    public bool IsRefused { get; init; }

    public bool IsSkipped { get; init; }

    /// <summary>The index of the earlier command with the same idempotency key, whose result it repeats.</summary>
    public LogIndex? Repeats { get; init; }

    /// <summary>The <see cref="KeyOf"/> of each row that it writes.</summary>
    public IReadOnlySet<ulong> Written { get; init; } = new HashSet<ulong>();

    /// <summary>Whether it writes a table of the application, sends a message, or publishes a change.</summary>
    public bool HasEffects { get; init; }

    /// <summary>The leader's <see cref="NodeView.Rows"/> when the handler had ended.</summary>
    public ulong? Rows { get; init; }

    /// <summary>Parses it with the generated code, and so independently of the reader that replicas use.</summary>
    public static EvaluatedTransaction Of(Proposal proposal, Payload payload)
    {
        var read = Proto.Transaction.Parser.ParseFrom(CompressedTransaction.Expand(payload.Bytes).Span);
        return new EvaluatedTransaction
        {
            Command = proposal.Command,
            KeyOwner = proposal.KeyOwner,
            Cause = read.Cause is { } cause ? NoteFormat.Read(cause) : null,
            Result = read.Result is { } result ? EntryFormat.Read(result, "result") : null,
            HasFailed = read.Failure is not null,
            IsRefused = read.Failure?.Type == typeof(RequestRefusedException).FullName,
            IsSkipped = read.IsSkipped,
            Repeats = read.Repeats > 0 ? new LogIndex(read.Repeats) : null,
            HasEffects = read.Writes.Any(write => write.Kind is Proto.WriteKind.Send or Proto.WriteKind.Publish
                || (write.Target > 0 && !StoredTable.IsHidden(read.Targets[(int)write.Target - 1].Name))),
            Written = read.Writes.Where(write => write.Kind == Proto.WriteKind.Put)
                .Select(write => KeyOf(read.Targets[(int)write.Target - 1].Name, write.Key.Span)).ToHashSet(),
        };
    }

    public static ulong KeyOf(string table, ReadOnlySpan<byte> key) =>
        XxHash3.HashToUInt64(key, (long)StableHash.Of(table));
}
