using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Node to machine: collect the next rows of this audit, and have them decoded on another thread.</summary>
internal sealed record AuditRows(RowAudit Audit) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>
/// Searches the tables for rows that this build cannot read, in small rounds. A follower stores rows without decoding
/// them, so otherwise nobody would notice before it leads.
/// </summary>
/// <remarks>
/// Decoding runs the application's constructors and converters, which may be slow or hang. So the machine's thread only
/// collects the bytes of a round, and a pool thread decodes them. The node begins a round only when the last one has
/// ended, so one thread at a time uses this object.
/// </remarks>
internal sealed class RowAudit(IPayloadCodec codec, HandlerMarker? marker) : IThreadPoolWorkItem
{
    /// <summary>The size of a round. It is exceeded if single rows are larger.</summary>
    public const int RoundBytes = 256 * 1024;

    const int RoundRows = 1024;

    readonly Dictionary<StoredTable, TableAudit> _tables = [];
    string? _keyConflict;

    /// <summary>Set by the node when it begins a round. Until it is reset, the results below are not valid.</summary>
    public bool IsRunning { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>What this build cannot read, and what to do; null if nothing is known.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether all rows were readable, so that no round is needed before the next write.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The size of the last round.</summary>
    public long Bytes { get; private set; }

    /// <summary>The first half of a round, on the machine's thread. It runs no code of the application.</summary>
    public void Collect(TableStore store)
    {
        _keyConflict = store.Keys.Review.Conflict;
        foreach (var table in store.All.Where(NeedsDecoding)) _tables.TryAdd(table, new TableAudit(table));
        var due = _tables.Values.Where(table => table.IsDue).ToList();
        Bytes = due.Sum(table => table.Collect(RoundRows / due.Count, RoundBytes / due.Count));
    }

    /// <summary>The second half of a round, on any thread.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "On a pool thread, an exception would end the process.")]
    public void Execute()
    {
        marker?.WriteAudit(isDecoding: true);
        try
        {
            Decode();
        }
        catch (Exception cause)
        {
            Problem = $"its stored rows could not be checked: {QuotedError.Short(cause.Message)}";
            _tables.Clear();
        }

        marker?.WriteAudit(isDecoding: false);
        IsRunning = false;
    }

    void Decode()
    {
        foreach (var table in _tables.Values) table.Decode(codec);
        var errors = _tables.Values.Select(table => table.Error).OfType<string>().ToList();
        Problem = _keyConflict is { } why ? $"its build cannot use a table: {why}."
            : errors.Count == 0 ? null
            : $"its build cannot read stored rows. {QuotedError.Short(string.Join(' ', errors))} Requests that need "
                + "such a row fail on this build. During a rolling deployment, this ends when the node gets the new "
                + "build. Otherwise deploy a build that reads the rows (docs/changing-types.md), or remove them.";
        IsComplete = _tables.Values.All(table => table.IsComplete);
    }

    static bool NeedsDecoding(StoredTable table) =>
        table.ValueType is { } type && type != typeof(ReadOnlyMemory<byte>) && type != typeof(byte[]);
}
