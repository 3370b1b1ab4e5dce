using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>One run of a transactional machine's command or query handler, which can be stopped.</summary>
/// <remarks>
/// .NET cannot abort a thread, so a run is stopped by a failure that its next table access throws. The first failure
/// overrules whatever the handler then returns or throws, so a <c>catch</c> cannot hide it.
/// <para>The run flows with the execution context. A failed run may leave a task behind, which would otherwise read
/// tables during the next command, and corrupt that command's tracked objects.</para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token has no timer, and a task may outlive its run.")]
internal sealed class HandlerRun
{
    static readonly AsyncLocal<HandlerRun?> Running = new();
    static readonly ExecutionContext Empty = EmptyContext.Capture();
    static readonly object Ended = new();

    Exception? _failure;

    // The reason for the stop, or Ended, whichever came first.
    object? _end;
    CancellationTokenSource? _cancellation;
    long _cutoff;

    /// <summary>The caller's run; null outside of these handlers, and in code that runs on every replica.</summary>
    public static HandlerRun? Current => Running.Value;

    /// <summary>The state that a long query reads; null for any other run.</summary>
    public FrozenView? View { get; init; }

    /// <summary>The client's request; null for a timer or a delivery.</summary>
    public WorkClaim? Claim { get; init; }

    /// <summary>A simulation has no second thread, so it stops a run at a table access. Zero for never.</summary>
    public long AccessesUntilStop { get; set; }

    /// <summary>The time by which it judges whether a row is due; null until it has met a table with expiry.</summary>
    public long? Cutoff => Volatile.Read(ref _cutoff) is not 0 and var time ? time : null;

    public Exception? Failure => Volatile.Read(ref _failure) ?? Volatile.Read(ref _end) as Exception;

    public bool IsStopped => Volatile.Read(ref _end) is Exception;

    /// <summary>Is canceled when the run is stopped.</summary>
    public CancellationToken Token
    {
        get
        {
            var source = LazyInitializer.EnsureInitialized(ref _cancellation, static () => new());
            if (IsStopped) _ = source.CancelAsync();
            return source.Token;
        }
    }

    /// <summary>A handler that sends a message may have started this thread, and passed its run on.</summary>
    public static void Leave()
    {
        if (Current is not null) Running.Value = null;
    }

    /// <summary>Begins the run in an empty context, so that no tenant or culture leaks into it or out of it.</summary>
    public Entered Enter()
    {
        var isSuppressed = ExecutionContext.IsFlowSuppressed();
        if (isSuppressed) ExecutionContext.RestoreFlow();
        var entered = new Entered(this, ExecutionContext.Capture()!, isSuppressed);
        ExecutionContext.Restore(Empty);
        Running.Value = this;
        return entered;
    }

    /// <summary>Called at each table access, and for each row of a scan. It reads no clock.</summary>
    public void Check()
    {
        // The reason is never thrown, because the trace of an exhausted stack has megabytes.
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            TryStop(new InsufficientExecutionStackException("The handler was stopped, because it has used up its "
                + "stack. Check it for an endless recursion, as over rows that refer to each other."));
        if (AccessesUntilStop > 0 && --AccessesUntilStop == 0)
            TryStop(new TimeoutException("The simulation has stopped the handler, as a node does at its time limit."));
        if (_failure is { } failure) throw new OperationCanceledException(failure.Message);
    }

    /// <summary>Sets the <see cref="Cutoff"/>, unless another thread of the run has, and returns it.</summary>
    public long FixCutoff(long time) =>
        Interlocked.CompareExchange(ref _cutoff, time, 0) is not 0 and var earlier ? earlier : time;

    /// <summary>Makes the run fail, even if its handler catches the error.</summary>
    /// <returns>The error, to be thrown.</returns>
    public Exception Fail(Exception error)
    {
        Interlocked.CompareExchange(ref _failure, error, null);
        return error;
    }

    /// <summary>Stops the run, from any thread.</summary>
    /// <returns>False if it has ended, or was stopped before.</returns>
    public bool TryStop(Exception why)
    {
        if (Interlocked.CompareExchange(ref _end, why, null) is not null) return false;
        Fail(why);
        // The token's callbacks are application code, which must not run on the node's thread.
        _ = Volatile.Read(ref _cancellation)?.CancelAsync();
        return true;
    }

    /// <summary>Ends the run, after which no stop changes its outcome, and restores the thread's context.</summary>
    public readonly struct Entered(HandlerRun run, ExecutionContext outer, bool wasSuppressed) : IDisposable
    {
        public void Dispose()
        {
            Interlocked.CompareExchange(ref run._end, Ended, null);
            ExecutionContext.Restore(outer);
            if (wasSuppressed) ExecutionContext.SuppressFlow();
        }
    }

    // .NET has no public empty context, but a thread that inherits none has it. This is a class of its own, because
    // code of HandlerRun on that thread would wait for the static initializer that waits for the thread.
    static class EmptyContext
    {
        public static ExecutionContext Capture()
        {
            ExecutionContext? empty = null;
            var thread = new Thread(() => empty = ExecutionContext.Capture());
            thread.UnsafeStart();
            thread.Join();
            return empty!;
        }
    }
}
