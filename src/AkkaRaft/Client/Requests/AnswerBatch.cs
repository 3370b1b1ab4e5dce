using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>
/// Answers that one thread delivers in sequence. Many callers send their next request immediately. The clients' actors
/// are notified of those only at the end of the batch, so that the new requests share a message too.
/// </summary>
internal sealed class AnswerBatch(IThreadPoolWorkItem[] answers) : IThreadPoolWorkItem
{
    [ThreadStatic]
    static AnswerBatch? t_running;

    readonly List<IActorRef> _toNotify = [];
    long _begun;
    int _taken;
    volatile bool _isOver;

    /// <summary>True once no answer or notification depends on this batch's thread.</summary>
    public bool IsOver => _isOver;

    public TimeSpan RunsFor =>
        Volatile.Read(ref _begun) is not 0 and var begun ? TimeProvider.System.GetElapsedTime(begun) : TimeSpan.Zero;

    /// <summary>Notifies a client's actor of new operations: now, or after this thread's batch.</summary>
    public static void NotifyOfArrival(IActorRef client)
    {
        if (t_running?.TryNotifyLater(client) != true) client.Tell(OperationsArrived.Instance, ActorRefs.NoSender);
    }

    public void Execute()
    {
        Volatile.Write(ref _begun, TimeProvider.System.GetTimestamp());
        t_running = this;
        while (Take() is { } next) next.Execute();
        t_running = null;
        End();
    }

    /// <summary>Ends the batch from any thread: each remaining answer gets a work item of its own.</summary>
    public void Spread()
    {
        while (Take() is { } next) ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
        End();
    }

    IThreadPoolWorkItem? Take() =>
        Interlocked.Increment(ref _taken) is var count && count <= answers.Length ? answers[count - 1] : null;

    bool TryNotifyLater(IActorRef client)
    {
        lock (_toNotify)
        {
            if (!_isOver) _toNotify.Add(client);
            return !_isOver;
        }
    }

    void End()
    {
        lock (_toNotify)
        {
            if (_isOver) return;
            _isOver = true;
        }

        foreach (var client in _toNotify) client.Tell(OperationsArrived.Instance, ActorRefs.NoSender);
    }
}
