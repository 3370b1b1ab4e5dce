using Akka.Actor;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Storage;

/// <summary>Runs a disk operation that may block, and then its callback in the caller's context.</summary>
/// <param name="operation">Calls its argument once, from any thread, or throws.</param>
/// <param name="done">Gets the failure, or null.</param>
internal delegate void DiskRunner(Action<Action<Exception?>> operation, Action<Exception?> done);

/// <summary>Runs an actor's blocking disk operations in order on a child, and their callbacks on the actor.</summary>
internal sealed class DiskIoQueue(IActorContext context)
{
    static readonly Props Worker = Props.Create(() => new WorkerActor());

    readonly IActorRef _self = context.Self;
    readonly IActorRef _writer = context.ActorOf(Worker, "disk");
    IActorRef? _reader;
    int _inFlight;

    public bool IsBusy => _inFlight > 0;

    /// <summary>Once set, new operations are dropped. Those in flight still complete.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Queues an operation on the writing child; usable as a <see cref="DiskRunner"/>.</summary>
    public void Run(Action<Action<Exception?>> operation, Action<Exception?> done) => Send(_writer, operation, done);

    public void Run(Action operation, Action<Exception?> done) => Send(_writer, Synchronous(operation), done);

    /// <summary>Runs a long read on a second child, so that it does not delay writes.</summary>
    public void RunRead(Action read, Action<Exception?> done) =>
        Send(_reader ??= context.ActorOf(Worker, "reader"), Synchronous(read), done);

    /// <inheritdoc cref="ISlots.OnMessage" />
    public bool OnMessage(object message)
    {
        if (message is not Ended ended) return false;
        _inFlight--;
        ended.Done(ended.Failure);
        return true;
    }

    static Action<Action<Exception?>> Synchronous(Action operation) => answer =>
    {
        operation();
        answer(null);
    };

    void Send(IActorRef worker, Action<Action<Exception?>> operation, Action<Exception?> done)
    {
        if (IsClosed) return;
        _inFlight++;
        worker.Tell(new Operation(operation, failure => _self.Tell(new Ended(done, failure), worker)), _self);
    }

    sealed class WorkerActor : ReceiveActor
    {
        public WorkerActor() => Receive<Operation>(operation =>
        {
            DiskWait.Begin();
            try
            {
                operation.Work(operation.Answer);
            }
            catch (Exception failure)
            {
                operation.Answer(failure);
            }
            finally
            {
                DiskWait.End();
            }
        });
    }

    sealed record Operation(Action<Action<Exception?>> Work, Action<Exception?> Answer)
        : INoSerializationVerificationNeeded;

    sealed record Ended(Action<Exception?> Done, Exception? Failure) : INoSerializationVerificationNeeded;
}
