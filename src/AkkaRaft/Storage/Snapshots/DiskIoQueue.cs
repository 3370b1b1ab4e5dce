using Akka.Actor;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Storage;

/// <summary>Does what may stand in the disk for long, and answers in its user's own turns.</summary>
internal interface IDiskIoQueue
{
    /// <summary><paramref name="errand"/> answers once, from any thread; what it throws is an answer, too.</summary>
    void Run(Action<Action<Exception?>> errand, Action<Exception?> done);
}

/// <summary>A child does the errands of its parent, one after the other.</summary>
/// <param name="self">The parent.</param>
/// <param name="worker">The child.</param>
/// <param name="startOther">Starts a second child, for <see cref="RunBeside"/>.</param>
internal sealed class DiskIoQueue(IActorRef self, IActorRef worker, Func<IActorRef> startOther) : IDiskIoQueue
{
    IActorRef? _other;
    int _open;
    bool _closed;

    public static Props Worker { get; } = Props.Create(() => new WorkerActor());

    public bool IsBusy => _open > 0;

    /// <summary>Begins no more errands; open ones are still answered.</summary>
    public void Close() => _closed = true;

    public void Run(Action<Action<Exception?>> errand, Action<Exception?> done) => Run(worker, errand, done);

    /// <summary>For long reads, which must not hold up the writes. They keep their order among themselves.</summary>
    public void RunBeside(Action<Action<Exception?>> errand, Action<Exception?> done) =>
        Run(_other ??= startOther(), errand, done);

    /// <summary>False if the message is no answer.</summary>
    public bool OnMessage(object message)
    {
        if (message is not Ended ended) return false;
        _open--;
        ended.Done(ended.Failure);
        return true;
    }

    void Run(IActorRef by, Action<Action<Exception?>> errand, Action<Exception?> done)
    {
        if (_closed) return;
        _open++;
        by.Tell(new Errand(errand, failure => self.Tell(new Ended(done, failure), by)), self);
    }

    sealed class WorkerActor : ReceiveActor
    {
        public WorkerActor() => Receive<Errand>(errand =>
        {
            DiskWait.Begin();
            try
            {
                errand.Work(errand.Answer);
            }
            catch (Exception failure)
            {
                errand.Answer(failure);
            }
            finally
            {
                DiskWait.End();
            }
        });
    }

    sealed record Errand(Action<Action<Exception?>> Work, Action<Exception?> Answer)
        : INoSerializationVerificationNeeded;

    sealed record Ended(Action<Exception?> Done, Exception? Failure) : INoSerializationVerificationNeeded;
}
