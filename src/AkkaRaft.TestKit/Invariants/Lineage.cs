namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Splits a run into histories, the logs between forced recoveries from quorum loss. Each begins with the survivor's
/// data: acknowledged commands may be lost, and others may count again.
/// </summary>
internal sealed class Lineage
{
    readonly List<Ended> _ended = [];

    public void End(CheckedHistory history, DiskView survivor, TimeSpan at)
    {
        var committed = history.Committed;
        var kept = LogIndex.Min(committed.Last, survivor.Last.Index);
        while (kept > LogIndex.Zero && !survivor.Holds(committed[kept].Entry.Id)) kept = kept.Previous;
        _ended.Add(new Ended(history, at, kept));
    }

    /// <summary>Whether a history since the request has the operation at its index.</summary>
    public bool Explains(Operation operation, CheckedHistory now)
    {
        now.View.Clients.TryGetBegun(operation.Number, out var begun);
        return _ended.Skip(HistoryAt(operation.Invoked)).Select(ended => ended.History).Append(now)
            .Select(history => history.Committed)
            .Any(log => operation.Index <= log.Last && (operation.IsQuery || IsAt(log, begun.Command)));

        bool IsAt(CommittedLog committed, Payload? command) => operation.Index > LogIndex.Zero
            && now.View.Transactions.CommandOf(committed[operation.Index].Entry) is { } logged
            && now.View.Clients.AsCounted(logged).Equals(command);
    }

    /// <summary>The operations in each history, the oldest first.</summary>
    public IReadOnlyList<History> Of(History all, CheckedHistory now)
    {
        if (_ended.Count == 0) return [all];
        return [.. _ended.Select(ended => ended.History).Append(now).Select(OperationsOf)];

        History OperationsOf(CheckedHistory history, int position)
        {
            var shared = position == 0 ? LogIndex.Zero : _ended[..position].Min(before => before.Kept);
            var commands = CommandsOf(history.Committed, shared, now.View);
            return new History(all.Operations.Select(each => In(position, each, IsCommitted)).OfType<Operation>());

            bool IsCommitted(Operation operation) => now.View.Clients.TryGetBegun(operation.Number, out var begun)
                && begun.Command is { } command && commands.Contains(command);
        }
    }

    static HashSet<Payload> CommandsOf(CommittedLog committed, LogIndex behind, ClusterView cluster)
    {
        var commands = new HashSet<Payload>();
        for (var index = behind.Next; index <= committed.Last; index = index.Next)
        {
            if (cluster.Transactions.CommandOf(committed[index].Entry) is { } command)
                commands.Add(cluster.Clients.AsCounted(command));
        }

        return commands;
    }

    /// <summary>The operation as the history at this position sees it; null if it is not part of it.</summary>
    Operation? In(int position, Operation operation, Func<Operation, bool> isCommitted)
    {
        var begun = HistoryAt(operation.Invoked);
        var ended = operation.Returned is { } returned ? HistoryAt(returned) : _ended.Count;
        if (begun > position) return null;
        if ((begun == position && ended == position) || operation.Outcome == OperationOutcome.Unknown) return operation;

        var inAll = _ended[begun..Math.Max(position, ended)].Min(each => each.Kept);
        if (operation.Outcome == OperationOutcome.Done && operation.Index <= inAll) return operation;
        if (operation.IsQuery) return null;
        // A late copy of a lost command may run again, and the survivor may have a refused one.
        var isOver = begun == ended || operation.Outcome == OperationOutcome.NotDone;
        if (isOver && !isCommitted(operation)) return null;
        return operation with { Outcome = OperationOutcome.Unknown, Output = null, Index = LogIndex.Zero };
    }

    int HistoryAt(TimeSpan time) => _ended.Count(ended => ended.At < time);

    /// <summary>An ended history. The next one shares its entries up to <c>Kept</c>.</summary>
    readonly record struct Ended(CheckedHistory History, TimeSpan At, LogIndex Kept);
}
