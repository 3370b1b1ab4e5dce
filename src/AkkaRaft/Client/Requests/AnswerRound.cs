using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>
/// Answers that one thread gives to their callers, one after the other. Many callers ask again at once: the clients'
/// actors hear of that at the end, so that the new requests share a message as the old ones did.
/// </summary>
internal sealed class AnswerRound(IThreadPoolWorkItem[] answers) : IThreadPoolWorkItem
{
    [ThreadStatic]
    static AnswerRound? t_running;

    readonly List<IActorRef> _untold = [];
    long _begun;
    int _taken;
    volatile bool _isOver;

    /// <summary>Nothing waits for its thread any more.</summary>
    public bool IsOver => _isOver;

    public TimeSpan RunsFor =>
        Volatile.Read(ref _begun) is not 0 and var begun ? TimeProvider.System.GetElapsedTime(begun) : TimeSpan.Zero;

    /// <summary>Tells a client's actor that operations have arrived: now, or after this thread's round.</summary>
    public static void TellOfArrival(IActorRef client)
    {
        if (t_running?.TryTellLater(client) != true) client.Tell(OperationsArrived.Instance, ActorRefs.NoSender);
    }

    public void Execute()
    {
        Volatile.Write(ref _begun, TimeProvider.System.GetTimestamp());
        t_running = this;
        while (Take() is { } next) next.Execute();
        t_running = null;
        End();
    }

    /// <summary>Ends the round from any thread: each answer that is left gets a work item of its own.</summary>
    public void Spread()
    {
        while (Take() is { } next) ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
        End();
    }

    IThreadPoolWorkItem? Take() =>
        Interlocked.Increment(ref _taken) is var count && count <= answers.Length ? answers[count - 1] : null;

    bool TryTellLater(IActorRef client)
    {
        lock (_untold)
        {
            if (!_isOver) _untold.Add(client);
            return !_isOver;
        }
    }

    void End()
    {
        lock (_untold)
        {
            if (_isOver) return;
            _isOver = true;
        }

        foreach (var client in _untold) client.Tell(OperationsArrived.Instance, ActorRefs.NoSender);
    }
}
