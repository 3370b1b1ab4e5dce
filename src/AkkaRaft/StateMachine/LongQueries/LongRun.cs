using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Node to machine: freeze the state, and answer this query on another thread. The node keeps the object, so that it
/// can end the run while the machine is busy. Answered by <see cref="QueriesAnswered"/>.
/// </summary>
internal sealed class LongRun(RunQuery query) : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    /// <summary>A simulation has one thread. There the handler runs this late, when the state has moved on.</summary>
    static readonly TimeSpan SimulatedTime = TimeSpan.FromMilliseconds(100);

    readonly Lock _lock = new();
    FrozenView? _view;
    bool _isCanceled;

    public RunQuery Query => query;

    /// <summary>Whether a thread is in the handler, or is about to be.</summary>
    public bool HasThread => Volatile.Read(ref _view) is not null;

    /// <summary>Freezes the state, on the machine's thread.</summary>
    /// <returns>False if the run was canceled.</returns>
    bool TryBegin(QueryRunner runner)
    {
        lock (_lock)
        {
            if (!_isCanceled) _view = runner.Freeze();
            return !_isCanceled;
        }
    }

    /// <summary>Runs the handler of a run that has begun, on any thread.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "On its own thread, an exception would end the process.")]
    QueryAnswered Answer(QueryRunner runner)
    {
        try
        {
            return runner.Answer(query, _view!);
        }
        catch (Exception cause)
        {
            return new QueryAnswered(query.ReadId, LogIndex.Zero, null,
                $"The query failed: {UserErrors.MessageOf(cause)} Nothing was changed.");
        }
        finally
        {
            Volatile.Write(ref _view, null);
        }
    }

    /// <summary>Begins the run on its own thread, because a handler that hangs must not take one from a pool.</summary>
    public void Start(QueryRunner runner, IActorContext machine)
    {
        if (!TryBegin(runner)) return;
        var (system, self, node) = (machine.System, machine.Self, machine.Sender);
        if (RaftSetup.Of(system).IsSimulated) system.Scheduler.Advanced.ScheduleOnce(SimulatedTime, Run);
        else new Thread(Run) { IsBackground = true, Name = "raft-long-query" }.UnsafeStart();

        void Run() => self.Tell(new LongRunEnded(node, Answer(runner)), ActorRefs.NoSender);
    }

    public void Cancel()
    {
        lock (_lock)
        {
            _isCanceled = true;
            if (Volatile.Read(ref _view) is not { } view) return;
            view.Run.TryStop(new OperationCanceledException("The long query has been canceled."));
            view.Close();
        }
    }
}

/// <summary>A long query's thread to its machine, which passes the answer on in order with its other output.</summary>
internal sealed record LongRunEnded(IActorRef Node, QueryAnswered Answer)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression;
