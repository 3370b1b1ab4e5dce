using AkkaRaft.Collections;

namespace AkkaRaft.Client;

/// <summary>
/// All operations that have not ended, shared by callers and actor. The limits are enforced here, before the actor's
/// mailbox. Closing the client ends all of them.
/// </summary>
internal sealed class OpenOperations(RaftClientSettings settings, TimeProvider time)
{
    readonly Lock _gate = new();
    readonly SequenceMap<Operation> _open = new();
    readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly long _origin = time.GetTimestamp();
    readonly string _fullMessage =
        ClientErrors.TooMany("max-pending-requests", settings.MaxPendingRequests, settings.MaxPendingRequests).Message;
    List<Operation> _arrived = [];
    long _sequence;
    long _bytes;
    long _largeBytes;
    bool _isClosed;

    /// <summary>The members, as a node last reported them.</summary>
    public IReadOnlyList<RaftMember> Members
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>Whether an operation with a large payload is open.</summary>
    public bool HasLarge => Volatile.Read(ref _largeBytes) > 0;

    public OverloadGate Overload { get; } = new();

    /// <summary>Time since the client was created.</summary>
    public TimeSpan Now => time.GetElapsedTime(_origin);

    /// <summary>Completes when all operations have ended.</summary>
    public Task WhenClosed => _closed.Task;

    /// <summary>The error for a further operation, if there are too many. Without the lock it may be stale.</summary>
    public OverloadedException? WhyFull() => _open.Count < settings.MaxPendingRequests ? null : new(_fullMessage);

    /// <summary>Adds an operation, or throws. True if the actor needs an <see cref="OperationsArrived"/>.</summary>
    public bool Admit(Operation operation)
    {
        lock (_gate)
        {
            if (_isClosed) throw ClientErrors.Closed();
            if (WhyFull() is { } full) throw full;
            // Large payloads have their own budget, so that they cannot starve small ones. One is always admitted.
            if (_bytes + operation.Size > settings.MaxPendingBytes || (operation.LargeBytes > 0 && _largeBytes > 0
                && _largeBytes + operation.LargeBytes > settings.MaxPendingBytes))
                throw ClientErrors.TooMany("max-pending-bytes", settings.MaxPendingBytes, _bytes + _largeBytes);

            operation.Sequence = ++_sequence;
            _open.Set(operation.Sequence, operation);
            _bytes += operation.Size;
            _largeBytes += operation.LargeBytes;
            _arrived.Add(operation);
            return _arrived.Count == 1;
        }
    }

    /// <summary>The operations that the actor has not taken yet, oldest first.</summary>
    public IReadOnlyList<Operation> TakeArrived()
    {
        lock (_gate)
        {
            if (_arrived.Count == 0) return [];
            var arrived = _arrived;
            _arrived = new List<Operation>(arrived.Count);
            return arrived;
        }
    }

    public void Release(Operation operation)
    {
        lock (_gate)
        {
            if (!_open.Remove(operation.Sequence)) return;
            _bytes -= operation.Size;
            _largeBytes -= operation.LargeBytes;
        }
    }

    /// <summary>Stops admitting, and returns the open operations, oldest first.</summary>
    public IReadOnlyList<Operation> Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Operation[] left = [.. _open.Values.OrderBy(operation => operation.Sequence)];
            _open.Clear();
            _arrived.Clear();
            _bytes = 0;
            return left;
        }
    }

    public void Closed() => _closed.TrySetResult();
}
