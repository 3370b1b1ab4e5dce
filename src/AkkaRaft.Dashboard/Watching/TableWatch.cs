using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>Reads one table of one group. It keeps the last rows, since a group without a leader gives none.</summary>
internal sealed class TableWatch(RaftDashboardTable table, RaftClient client, TimeProvider time)
{
    const int MaxRows = 200;
    const int MaxCellLength = 200;

    TableData? _last = table.Group is null ? null : new TableData(table.Title, table.Columns);
    bool _isOfAnotherMachine;

    /// <returns>Null unless the group is known to have the table.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "The application's code must not break the rest of the page.")]
    public async Task<TableData?> Poll(TimeSpan timeout)
    {
        if (_isOfAnotherMachine) return null;
        using var limit = new CancellationTokenSource(timeout, time);
        var token = limit.Token;
        try
        {
            // The application's code may block, or ignore the token.
            return _last = await Task.Run(() => Read(token), token).WaitAsync(token).NoContext();
        }
        catch (Exception cause) when (cause is OperationCanceledException or IRaftFailure && _last is null)
        {
            _isOfAnotherMachine = cause is QueryFailedException { AwaitsUpgrade: false };
            return null;
        }
        catch (Exception cause)
        {
            return (_last ?? new TableData(table.Title, table.Columns)) with
            {
                Trouble = cause is OperationCanceledException ? "The group did not answer in time." : cause.Message,
            };
        }
    }

    async Task<TableData> Read(CancellationToken cancellationToken)
    {
        var rows = await table.Read(client, cancellationToken).Take(MaxRows + 1).Select(Cells)
            .ToListAsync(cancellationToken).NoContext();
        return new TableData(table.Title, table.Columns)
        {
            Rows = [.. rows.Take(MaxRows)], HasMore = rows.Count > MaxRows, ReadAt = time.GetUtcNow().UtcDateTime,
        };
    }

    IReadOnlyList<string> Cells(IReadOnlyList<string> row) => row.Count == table.Columns.Count
        ? [.. row.Select(Truncate)]
        : throw new InvalidOperationException(
            $"A row has {row.Count} cells for {table.Columns.Count} columns. Give one text for each column.");

    static string Truncate(string? cell) => cell is not { Length: > MaxCellLength } ? cell ?? ""
        : $"{cell[..(char.IsHighSurrogate(cell[MaxCellLength - 1]) ? MaxCellLength - 1 : MaxCellLength)]}…";
}
