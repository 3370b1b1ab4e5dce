using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>
/// Something that a caller awaits. Once the client actor has it, only that actor changes it. It ends once.
/// </summary>
internal abstract class Operation(TimeSpan timeout, TimeSpan deadline) : INoSerializationVerificationNeeded
{
    public TimeSpan Timeout { get; } = timeout;

    /// <summary>On the client's clock.</summary>
    public TimeSpan Deadline { get; } = deadline;

    public long Sequence { get; set; }

    public virtual int Size => 0;

    /// <summary>Bytes of a large payload, which <see cref="Size"/> does not count.</summary>
    public virtual int LargeBytes => 0;

    /// <summary>The one node that is to answer; null for the leader, or any node.</summary>
    public virtual NodeId? Node => null;

    /// <summary>The node's address, if the caller knows it.</summary>
    public virtual NodeAddress? Address => null;

    /// <summary>The error if the client closes now.</summary>
    public virtual Exception Closed =>
        new ClientClosedException("The client was closed before it had found a leader. Nothing was sent. Ask another "
            + "client.");

    /// <summary>The error if the time is up now; null if no leader was found.</summary>
    public virtual Exception? Late(NodeAddress? at) => null;

    /// <summary>The caller may not have heard of it yet.</summary>
    public bool IsOver { get; protected set; }

    public abstract void Fail(Exception error);

    public abstract void Cancel(CancellationToken token);
}

/// <summary>
/// The caller's code after its await must not run inside the actor. Its task sees to that, or, with
/// <paramref name="endsOnPool"/>, is completed by a thread of the pool, which may do so for many.
/// </summary>
internal abstract class Operation<TAnswer>(TimeSpan timeout, TimeSpan deadline, bool endsOnPool = false)
    : Operation(timeout, deadline), IThreadPoolWorkItem
{
    readonly TaskCompletionSource<TAnswer> _end =
        new(endsOnPool ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    TAnswer? _answer;

    public Task<TAnswer> Answer => _end.Task;

    public void Succeed(TAnswer answer, AnswerDelivery delivery)
    {
        (IsOver, _answer) = (true, answer);
        if (endsOnPool) delivery.Add(this);
        else Execute();
    }

    /// <summary>Gives the answer to the caller.</summary>
    public void Execute() => _end.TrySetResult(_answer!);

    public override void Fail(Exception error) => EndBy(end => end.TrySetException(error));

    public override void Cancel(CancellationToken token) => EndBy(end => end.TrySetCanceled(token));

    void EndBy(Action<TaskCompletionSource<TAnswer>> tell)
    {
        IsOver = true;
        if (endsOnPool) ThreadPool.UnsafeQueueUserWorkItem(tell, _end, preferLocal: false);
        else tell(_end);
    }
}

internal readonly record struct StateAnswer(Payload? Value, LogIndex Index, NodeId Answerer)
{
    /// <summary>Set if the value is a <see cref="PayloadReference"/>.</summary>
    public LargeAnswer? Large { get; init; }
}

/// <summary>The address is null if the client finds the node by its id.</summary>
internal sealed class LargeAnswer(CommandOrQuery operation, NodeAddress? address)
{
    public CommandOrQuery Operation => operation;

    public NodeAddress? Address => address;
}

/// <summary>One sending of a request, to the node that led this term.</summary>
internal sealed record Attempt(NodeId Node, NodeAddress Address, Term Term, object Message)
{
    public TimeSpan SentAt { get; init; }
}

internal sealed class CommandOrQuery(bool isCommand, EncodedRequest body, TimeSpan timeout, TimeSpan deadline)
    : Operation<StateAnswer>(timeout, deadline, AnswerDelivery.SuitsCaller)
{
    /// <summary>The bytes around a payload in a message, rounded up.</summary>
    public const int RequestOverhead = 32;

    public bool IsCommand { get; } = isCommand;

    public EncodedRequest Body { get; } = body;

    public QueryTerms Terms { get; init; } = QueryTerms.AtLeader;

    public ReadFrom From { get; init; } = ReadFrom.Leader;

    public override int Size => Body.Size + RequestOverhead + (Span is null ? 0 : TraceFormat.SizeAsField);

    public override int LargeBytes => Body.Large?.Size ?? 0;

    /// <summary>Null unless somebody records traces.</summary>
    public Activity? Span { get; init; }

    public override NodeId? Node => From.Id;

    public override Exception Closed => ClientErrors.ClosedMeanwhile(this);

    /// <summary>
    /// The session of a command; zero if none. A command changes its session only if it is surely in no log.
    /// </summary>
    public LogIndex Session { get; set; }

    public long SessionSequence { get; set; }

    public bool IsInSession => Session > LogIndex.Zero;

    /// <summary>An earlier copy may be applied, so a refusal of a later one does not mean "not applied".</summary>
    public bool MayBeApplied { get; set; }

    /// <summary>Used in sessions only, like the next two.</summary>
    public TimeSpan SentAt { get; set; }

    public TimeSpan RetryAt { get; set; }

    public int Retries { get; set; }

    /// <summary>Its place among the <see cref="WaitingOperations"/>; null unless it waits.</summary>
    public LinkedListNode<CommandOrQuery>? InLine { get; set; }

    /// <summary>The sending that is not answered; null while the operation waits here.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>
    /// An attempt has a new number, which only its retries keep. Otherwise a late refusal of an earlier attempt could
    /// send a command again that is in a log.
    /// </summary>
    public long RequestId { get; set; }
}

/// <summary>Tells the actor once for all operations that arrive together.</summary>
internal sealed class OperationsArrived : INoSerializationVerificationNeeded
{
    public static readonly OperationsArrived Instance = new();
}

internal sealed record CancelOperation(Operation Operation, CancellationToken Token)
    : INoSerializationVerificationNeeded;
