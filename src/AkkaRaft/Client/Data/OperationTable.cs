using System.Runtime.InteropServices;

namespace AkkaRaft.Client;

/// <summary>Commands and queries for the leader: those that wait, oldest first, and those in flight.</summary>
internal sealed class OperationTable
{
    readonly WaitingOperations _waitingCommands = new();
    readonly WaitingOperations _waitingQueries = new();
    readonly Dictionary<long, CommandOrQuery> _inFlight = [];

    // For each message: how many operations are unanswered, and when it was sent.
    readonly Dictionary<object, (int Unanswered, TimeSpan SentAt)> _commandMessages =
        new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<object, (int Unanswered, TimeSpan SentAt)> _queryMessages =
        new(ReferenceEqualityComparer.Instance);
    long _requestId;

    public bool HasWaiting => _waitingCommands.Count + _waitingQueries.Count > 0;

    public bool HasInFlight => _inFlight.Count > 0;

    public bool HasInFlightOf(bool commands) => Messages(commands).Count > 0;

    public WaitingOperations Waiting(bool commands) => commands ? _waitingCommands : _waitingQueries;

    /// <summary>Messages sent after <paramref name="since"/> that are not fully answered.</summary>
    public int MessagesInFlight(bool commands, TimeSpan since)
    {
        var count = 0;
        foreach (var (_, sentAt) in Messages(commands).Values)
        {
            if (sentAt > since) count++;
        }

        return count;
    }

    public void Wait(CommandOrQuery operation)
    {
        Remove(operation);
        Waiting(operation.IsCommand).Add(operation);
    }

    public long NextRequestId() => ++_requestId;

    public void MarkSent(CommandOrQuery operation, long requestId, Attempt attempt)
    {
        Remove(operation);
        operation.RequestId = requestId;
        operation.Attempt = attempt;
        _inFlight.Add(requestId, operation);
        Count(operation, 1);
    }

    /// <summary>Records that the operation was sent again in another message, under the same request id.</summary>
    public void MarkRetried(CommandOrQuery operation, object message, TimeSpan now)
    {
        Count(operation, -1);
        operation.Attempt = operation.Attempt! with { Message = message, SentAt = now };
        Count(operation, 1);
    }

    /// <summary>The operation in flight with this request id; null if the id is of an earlier attempt.</summary>
    public CommandOrQuery? InFlight(long requestId) => _inFlight.GetValueOrDefault(requestId);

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
        Count(operation, -1);
        operation.Attempt = null;
    }

    Dictionary<object, (int Unanswered, TimeSpan SentAt)> Messages(bool commands) =>
        commands ? _commandMessages : _queryMessages;

    void Count(CommandOrQuery operation, int change)
    {
        var messages = Messages(operation.IsCommand);
        var attempt = operation.Attempt!;
        ref var message = ref CollectionsMarshal.GetValueRefOrAddDefault(messages, attempt.Message, out _);
        message = (message.Unanswered + change, attempt.SentAt);
        if (message.Unanswered <= 0) messages.Remove(attempt.Message);
    }

    // Sorted only here, because it is seldom needed. The order must be the same in each simulated run.
    IEnumerable<CommandOrQuery> InOrder => _inFlight.Values.OrderBy(operation => operation.RequestId);
}
