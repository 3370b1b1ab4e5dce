using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>What the handler that runs on a leader has read and written so far.</summary>
internal sealed class TransactionScope
{
    /// <summary>The most bytes of a transaction's writes and result.</summary>
    public const int MaxBytes = 16 * 1024 * 1024;

    /// <summary>The most bytes of rows that it keeps in memory, in a large heap.</summary>
    const int MaxRowBytes = 256 * 1024 * 1024;

    // The position of each written key in Writes.
    readonly Dictionary<RowKey, int> _written = [];
    readonly Lock _reading = new();
    int _thread = Environment.CurrentManagedThreadId;
    bool _hasRemoved;
    bool _hasForgottenWrites;

    /// <summary>
    /// Whether it runs a migration's steps. They have no size limits, get a new object from each read of an untracked
    /// table, and drop the members that the build lacks from the rows that they rewrite.
    /// </summary>
    public bool IsMigration { get; init; }

    /// <summary>Whether it only compares an object of a deterministic command, as all replicas must do alike.</summary>
    public bool IsOfReplica { get; set; }

    /// <summary>The writes to tables, with only the last one of each key.</summary>
    public List<StateWrite> Writes { get; } = [];

    public RowObjects Objects => field ??= new RowObjects(this);

    public LostChanges LostChanges => field ??= new LostChanges(this);

    /// <summary>The most that the process's heap may have; 0 if that is unknown.</summary>
    public long HeapLimit { get; set; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Whether the rows that it replaces are read from disk, and so take more memory than before.</summary>
    public bool HasRowsOnDisk { get; set; }

    /// <summary>The most bytes of rows whose objects it keeps. An object takes a few times as much memory.</summary>
    public long MaxKeptBytes => HeapLimit == 0 ? MaxRowBytes : Math.Min(MaxRowBytes, HeapLimit / 8);

    /// <summary>The most bytes of rows that it replaces or removes, which the undo log keeps in memory.</summary>
    long MaxReplacedBytes => HasRowsOnDisk ? MaxKeptBytes : MaxRowBytes;

    public KeptMembers Kept { get; } = new();

    /// <summary>The entries that it has added to unique indexes, and that may be duplicates.</summary>
    public List<(IndexDefinition Index, Row Entry)> UncheckedKeys { get; } = [];

    /// <summary>The <see cref="Capabilities.Indexes"/> that it has dropped, because this build lacks them.</summary>
    public List<string> DroppedIndexes { get; } = [];

    /// <summary>Grows with each write, also of a key that was written before.</summary>
    public long WriteCount { get; private set; }

    public long Bytes { get; private set; }

    public long ReplacedBytes { get; private set; }

    /// <summary>The members of values that were read, and that this build's types lack.</summary>
    public List<UnknownMember> Unknown { get; } = [];

    /// <summary>Why this build could not read a row or write a type. It counts even if the handler caught it.</summary>
    public Exception? Unreadable { get; set; }

    /// <summary>The run that fails if a limit is exceeded. Work without a handler gets one that nobody reads.</summary>
    [AllowNull]
    public HandlerRun Run { get => field ??= new HandlerRun(); set; }

    /// <summary>A tracked table to which it has added a row whose id is 0 or an empty Guid.</summary>
    public StoredTable? UnsetId { get; set; }

    /// <summary>Empties <see cref="Writes"/>. The objects stay tracked.</summary>
    public void ForgetWrites()
    {
        _hasForgottenWrites |= IsMigration && Writes.Count > 0;
        RowKey.Clear(_written);
        Writes.Clear();
    }

    /// <summary>Lets go of the objects that the handler has read or written.</summary>
    public void ForgetObjects()
    {
        Objects.Clear();
        Kept.Clear();
        LostChanges.Clear();
    }

    public bool IsOnOwnThread => _thread == Environment.CurrentManagedThreadId;

    public void Reset()
    {
        _thread = Environment.CurrentManagedThreadId;
        ForgetWrites();
        ForgetObjects();
        Unknown.Clear();
        UncheckedKeys.Clear();
        DroppedIndexes.Clear();
        (Bytes, ReplacedBytes, Unreadable, Run, UnsetId, _hasRemoved) = (0, 0, null, null, null, false);
    }

    /// <summary>Notes what the command of a timer or a delivery has lost in decoding, and returns it.</summary>
    public object Read(DecodedPayload command)
    {
        Kept.AtRisk.UnionWith(command.Unknown ?? []);
        return Noted(command).Value;
    }

    /// <summary>Decodes a row, and notes its unknown members.</summary>
    public DecodedPayload Read(IPayloadCodec codec, StoredTable table, Row row, Payload stored)
    {
        // A handler may read immutable rows in parallel.
        lock (_reading) return Noted(Kept.Read(codec, table, row, stored));
    }

    /// <inheritdoc cref="KeptMembers.TryRemember" />
    public bool TryRemember(object value, int size)
    {
        lock (_reading) return Kept.TryRemember(value, size);
    }

    /// <summary>Whether a scan cannot give this row, because the transaction has put another value there.</summary>
    /// <remarks>Writing a tracked object back changes nothing for a handler, so it must not fail a scan.</remarks>
    public bool HasChanged(StoredTable table, Row row) =>
        (!IsMigration || table.IsTracked) && LastWritten(table, row) is { Exists: true } written
        && !written.Bytes.AsSpan().SequenceEqual(row.Bytes)
        && !(table.IsTracked && Objects.Find(table, row).IsOriginal);

    /// <summary>Whether it has put this very row into the table.</summary>
    public bool HasWritten(StoredTable table, Row row) =>
        _written.Count > 0 && _written.TryGetValue(new RowKey(table.Rows, row), out var at)
        && Writes[at].Kind == WriteKind.Put && Writes[at].Row.Bytes.AsSpan().SequenceEqual(row.Bytes);

    /// <summary>Whether the object's row is gone. A cell's initial value has no row, and is never gone.</summary>
    public bool HasRemoved(in RowObject kept) =>
        _hasRemoved && kept.Table.KeyType is not null && !kept.Table.Rows.Find(kept.Row.Key).Exists;

    /// <summary>Changes a table. A key that is written again needs no second write in the log, and no undo.</summary>
    public void Write(StateWrite write, UndoLog? undo)
    {
        var key = new RowKey(write.Table!.Rows, write.Row);
        WriteCount++;
        _hasRemoved |= write.Kind != WriteKind.Put;
        if (write.Kind != WriteKind.Clear && _written.TryGetValue(key, out var at))
        {
            Count(write.Size - Writes[at].Size);
            (Writes[at] = write).ApplyToTable(undo: null);
            return;
        }

        Count(write.Size);
        if (write.Kind != WriteKind.Clear) _written[key] = Writes.Count;
        Writes.Add(write);
        ReplacedBytes += write.ApplyToTable(undo).Bytes?.Length ?? 0;
        Count(0);
    }

    /// <summary>Adds bytes to the transaction's size.</summary>
    /// <exception cref="InvalidOperationException">It exceeds a limit.</exception>
    public void Count(int bytes)
    {
        if (IsMigration) return;
        if ((Bytes += bytes) <= MaxBytes && ReplacedBytes <= MaxReplacedBytes) return;
        throw Run.Fail(new InvalidOperationException(
            (Bytes > MaxBytes ? $"The command's writes and result exceed {MaxBytes >> 20} MiB"
                : $"The rows that the command replaces or removes exceed {MaxReplacedBytes >> 20} MiB")
            + ", the limit of a transaction. Split it into several commands, or let it do a part and set a timer for "
            + "the rest. Clear() counts as one small write, and a Migration has no limit."));
    }

    /// <summary>Fails the run for <see cref="MaxKeptBytes"/>, and returns the error to be thrown.</summary>
    public Exception KeepsTooMuch(StoredTable table) => Run.Fail(Misuse.Error(
        $"The {(IsMigration ? "step" : "command")} keeps the objects of more than {MaxKeptBytes >> 20} MiB of rows to "
        + $"find their changes, the last of them in \"{table.Name}\". Read the rows that it does not change through "
        + $"AsNoTracking(){(IsMigration ? "" : ", or split the work into several commands")}."));

    Row LastWritten(StoredTable table, Row row) =>
        _written.Count > 0 && _written.TryGetValue(new RowKey(table.Rows, row), out var at) ? Writes[at].Row
        : _hasForgottenWrites ? table.Rows.Find(row.Key) : default;

    DecodedPayload Noted(DecodedPayload decoded)
    {
        if (decoded.Unknown is null || IsMigration) return decoded;
        foreach (var member in decoded.Unknown)
        {
            if (!Unknown.Contains(member)) Unknown.Add(member);
        }

        return decoded;
    }
}
