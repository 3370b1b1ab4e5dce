using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Limits one transaction of background work to a time, and to about one entry of the log.</summary>
internal sealed class SliceBudget(
    StartMachine start, TransactionScope transaction, EvaluationRules rules, TimeSpan maxTime)
{
    const int MaxBytes = 256 * 1024;

    /// <summary>
    /// This many bytes read count as one byte written. Reads must count, because virtual time does not advance during
    /// a slice: in a test, a slice that writes nothing would otherwise scan the whole table.
    /// </summary>
    const int ReadPerByte = 8;

    readonly long _began = start.Time.GetTimestamp();
    long _read;

    /// <summary>False until the first row, so that each slice makes progress.</summary>
    public bool IsSpent => _read > 0 && (IsEntryFull || start.Time.GetElapsedTime(_began) >= maxTime);

    public bool IsEntryFull =>
        Math.Max(transaction.Bytes, _read / ReadPerByte) >= Math.Min(rules.MaxEntryBytes, MaxBytes) * 7 / 8;

    /// <summary>The ready indexes in which the slice has corrected an entry.</summary>
    public HashSet<IndexDefinition> Outdated { get; } = [];

    /// <summary>
    /// Begins the application's code for a row. A death in it counts like one in a handler, because otherwise the row
    /// would take down each leader in turn.
    /// </summary>
    /// <returns>Why that code must not run; null if it may.</returns>
    public string? Begin(TableIndexes table, Row row)
    {
        var run = HandlerRunId.OfRow(row);
        if (rules.Withheld.Of(run, type: 0) != Withholding.None)
            return $"Two leaders have died or hung while they indexed the row with the key {KeyText.Of(row.Key)}. "
                + "Correct the selector or the row, and run akkaraft holds release handlers.";
        _read += row.Bytes.Length;
        start.Activity.Begin(MachineWork.Transaction, run, table.Reverse.Name);
        return null;
    }
}
