using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace AkkaRaft.StateMachine;

/// <summary>A projection that a node's build declares.</summary>
/// <param name="Key">Its name and journal.</param>
/// <param name="Start">Begins to feed a run, on another thread. It returns at once, and never throws.</param>
internal sealed record ProjectionSource(ProjectionKey Key, Action<ProjectionRun> Start);

/// <summary>An event on its way to the leader: the position after it, and its command, if it has one.</summary>
internal readonly record struct ProjectedEvent(ProjectionPosition Position, Payload? Command);

/// <summary>Why a run has ended, in a sentence for operators, and the exception behind that.</summary>
internal sealed record ProjectionFailure(string Why, Exception? Cause)
{
    /// <inheritdoc cref="RaftProjectionStatus.FailedAt" />
    public long Offset { get; init; }

    public static ProjectionFailure Of(string what, Exception cause, long offset = 0) => new(
        QuotedError.Short($"{what}: {UserErrors.TypeOf(cause).Name}: {UserErrors.MessageOf(cause)}"), cause)
        { Offset = offset };
}

/// <summary>
/// One reading of a projection's source, from a stored position until a failure or the end of the leadership. The
/// source adds its events in order, and the node takes them.
/// </summary>
/// <param name="from">The stored position.</param>
/// <param name="encode">Serializes a command, or throws.</param>
/// <param name="wake">Makes the node take a turn.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token has no timer, and the source may still use it.")]
internal sealed class ProjectionRun(ProjectionPosition from, Func<object, Payload> encode, Action wake)
{
    /// <summary>The most events that wait here, and the most that the leader has in flight.</summary>
    public const int Window = 256;

    readonly Channel<ProjectedEvent> _events = Channel.CreateBounded<ProjectedEvent>(Window);
    readonly CancellationTokenSource _canceled = new();
    ProjectionPosition _position = from;
    ProjectionFailure? _failure;

    // The envelopes with the position's offset that this run has met.
    int _met;
    int _isAwake;

    /// <summary>The offset after which the source must start; 0 for its beginning.</summary>
    /// <remarks>
    /// It precedes the last handled event, because an event adapter may have made several envelopes of that one.
    /// </remarks>
    public long After { get; } = from.Previous;

    public CancellationToken Cancellation => _canceled.Token;

    /// <summary>Set when the source has ended. The events that it has added before are still to be taken.</summary>
    public ProjectionFailure? Failure => Volatile.Read(ref _failure);

    /// <summary>Adds an event, unless it is handled. Await it before the next one.</summary>
    /// <param name="offset">Its offset.</param>
    /// <param name="utcTicks">Its time.</param>
    /// <param name="command">Maps it to its command, or to null.</param>
    /// <returns>False if the run is over, so that the source must stop.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "Whatever the mapping throws stops the projection.")]
    public async ValueTask<bool> Add(long offset, long utcTicks, Func<object?> command)
    {
        ProjectedEvent next;
        try
        {
            if (!TryAdvance(offset, utcTicks)) return true;

            next = new ProjectedEvent(_position, command() is { } made ? encode(made) : null);
        }
        catch (Exception cause)
        {
            End(ProjectionFailure.Of($"The event at offset {offset} has no valid command", UserErrors.Capture(cause),
                offset));
            return false;
        }

        while (!_events.Writer.TryWrite(next))
        {
            if (!await _events.Writer.WaitToWriteAsync(CancellationToken.None).NoContext()) return false;
        }

        if (Interlocked.Exchange(ref _isAwake, 1) == 0) wake();
        return true;
    }

    /// <summary>The source has failed, or has completed, which a live query never does.</summary>
    public void End(Exception? error) => End(error is null
        ? new ProjectionFailure("Its source has completed. Use a live query, such as EventsByTag.", null)
        : ProjectionFailure.Of("Its source has failed", UserErrors.Capture(error)));

    /// <summary>Takes the next event. If there is none, the one that follows wakes the node.</summary>
    public bool TryTake(out ProjectedEvent next)
    {
        if (_events.Reader.TryRead(out next)) return true;

        Interlocked.Exchange(ref _isAwake, 0);
        return _events.Reader.TryRead(out next);
    }

    public void Cancel()
    {
        _events.Writer.TryComplete();

        // The token's callbacks belong to the source, and must not run on the node's thread.
        _ = _canceled.CancelAsync();
    }

    // Handled envelopes are recognized by their offsets, not counted off: the journal may have deleted some.
    bool TryAdvance(long offset, long utcTicks)
    {
        if (offset < _position.Offset && _met > 0)
            throw new InvalidOperationException($"It follows offset {_position.Offset}. The offsets of a projection's "
                + "source must not decrease, so do not merge several queries into one source.");

        if (offset < _position.Offset) return false;

        var isSameEvent = offset == _position.Offset;
        _met = isSameEvent ? _met + 1 : 1;
        if (isSameEvent && _met <= _position.Handled) return false;

        var previous = isSameEvent ? _position.Previous : _position.Offset;
        _position = new ProjectionPosition(previous, offset, _met, utcTicks, _position.SetBy);
        return true;
    }

    void End(ProjectionFailure failure)
    {
        if (!_events.Writer.TryComplete()) return;

        Volatile.Write(ref _failure, failure);
        wake();
    }
}
