using AkkaRaft.Collections;

namespace AkkaRaft.Client;

/// <summary>Commands and queries for the leader: those that wait, oldest first, and those in flight.</summary>
internal sealed class OperationTable
{
    readonly WaitingOperations _waitingCommands = new();
    readonly WaitingOperations _waitingQueries = new();
    readonly SequenceMap<CommandOrQuery> _inFlight = new();

    // The batches with unanswered operations.
    readonly HashSet<Attempt> _commandMessages = [];
    readonly HashSet<Attempt> _queryMessages = [];
    long _requestId;

    public bool HasWaiting => _waitingCommands.Count + _waitingQueries.Count > 0;

    public bool HasInFlight => _inFlight.Count > 0;

    public bool HasInFlightOf(bool commands) => Messages(commands).Count > 0;

    public WaitingOperations Waiting(bool commands) => commands ? _waitingCommands : _waitingQueries;

    /// <summary>Messages sent after <paramref name="since"/> that are not fully answered.</summary>
    public int MessagesInFlight(bool commands, TimeSpan since)
    {
        var count = 0;
        foreach (var message in Messages(commands))
        {
            if (message.SentAt > since) count++;
        }

        return count;
    }

    public void Wait(CommandOrQuery operation)
    {
        Remove(operation);
        Waiting(operation.IsCommand).Add(operation);
    }

    public long NextRequestId() => ++_requestId;

    /// <summary>Records that the operation was sent. A retry is sent under the request id that it has.</summary>
    public void MarkSent(CommandOrQuery operation, long requestId, Attempt attempt)
    {
        Remove(operation);
        operation.RequestId = requestId;
        operation.Attempt = attempt;
        _inFlight.Set(requestId, operation);
        if (attempt.Unanswered++ == 0) Messages(operation.IsCommand).Add(attempt);
    }

    /// <summary>The operation in flight with this request id; null if the id is of an earlier attempt.</summary>
    public CommandOrQuery? InFlight(long requestId) => _inFlight.Find(requestId);

    /// <summary>The operations in flight whose attempt matches, in the order of sending.</summary>
    public IReadOnlyList<CommandOrQuery> InFlight(Func<Attempt, bool> which) =>
        [.. InOrder.Where(operation => which(operation.Attempt!))];

    public IReadOnlyList<CommandOrQuery> OfSession(LogIndex session) =>
        [.. _waitingCommands.Values.Concat(InOrder).Where(operation => operation.Session == session)];

    public void Remove(CommandOrQuery operation)
    {
        if (operation.Attempt is null)
        {
            Waiting(operation.IsCommand).Remove(operation);
            return;
        }

        _inFlight.Remove(operation.RequestId);
        if (--operation.Attempt.Unanswered == 0) Messages(operation.IsCommand).Remove(operation.Attempt);
        operation.Attempt = null;
    }

    HashSet<Attempt> Messages(bool commands) => commands ? _commandMessages : _queryMessages;

    // Sorted only here, because it is seldom needed. The order must be the same in each simulated run.
    IEnumerable<CommandOrQuery> InOrder => _inFlight.Values.OrderBy(operation => operation.RequestId);
}
