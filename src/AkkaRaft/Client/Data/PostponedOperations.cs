namespace AkkaRaft.Client;

/// <summary>
/// The operations that wait for a retry, because they need an index that is being built. They have left their session
/// and the pipeline, whose limits would otherwise make all other operations of the client wait too.
/// </summary>
internal sealed class PostponedOperations
{
    static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(10);
    static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(500);

    readonly PriorityQueue<CommandOrQuery, (TimeSpan At, long Sequence)> _waiting = new();

    public TimeSpan? NextAt => _waiting.TryPeek(out _, out var next) ? next.At : null;

    /// <returns>False if the caller's time would not suffice for another attempt.</returns>
    public bool TryAdd(CommandOrQuery operation, TimeSpan now)
    {
        var wait = new TimeSpan(Math.Clamp((now - operation.BeganAt).Ticks / 2, ShortestWait.Ticks, LongestWait.Ticks));
        if (now + (2 * wait) >= operation.AnswerBy) return false;
        _waiting.Enqueue(operation, (now + wait, operation.Sequence));
        return true;
    }

    /// <returns>Null if no retry is due.</returns>
    public CommandOrQuery? TakeDue(TimeSpan now)
    {
        while (NextAt <= now)
        {
            if (_waiting.Dequeue() is { IsOver: false } due) return due;
        }

        return null;
    }
}
