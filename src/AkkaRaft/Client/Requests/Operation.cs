using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>
/// A request that a caller awaits. After it is submitted, only the client's actor changes it. It ends once.
/// </summary>
internal abstract class Operation : INoSerializationVerificationNeeded
{
    public TimeSpan Timeout { get; set; }

    /// <summary>When the operation times out, on the client's clock.</summary>
    public TimeSpan Deadline { get; set; }

    public long Sequence { get; set; }

    public bool CanBeCanceled { get; set; }

    public virtual int Size => 0;

    /// <summary>Bytes of a large payload, which <see cref="Size"/> does not count.</summary>
    public virtual int LargeBytes => 0;

    /// <summary>The one node that is to answer; null for the leader, or any node.</summary>
    public virtual NodeId? Node => null;

    /// <summary>The node's address, if the caller knows it.</summary>
    public virtual NodeAddress? Address => null;

    /// <summary>The error if the client closes now.</summary>
    public abstract Exception ClosedError { get; }

    /// <summary>The error if the deadline passes now; null for the general error that no leader was found.</summary>
    public virtual Exception? TimeoutError(NodeAddress? at) => null;

    /// <summary>True once the outcome is decided, which may be before the caller's task completes.</summary>
    public bool IsOver { get; protected set; }

    public abstract void Fail(Exception error);

    public abstract void Cancel(CancellationToken token);
}

/// <summary>
/// An operation with its task. The caller's continuation must not run inside the actor, so either the task runs it
/// asynchronously, or (<paramref name="endsOnPool"/>) a pool thread completes the task, in an
/// <see cref="AnswerBatch"/>.
/// </summary>
internal abstract class Operation<TAnswer>(bool endsOnPool = false) : Operation, IThreadPoolWorkItem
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

    /// <summary>Completes the caller's task.</summary>
    public void Execute() => _end.TrySetResult(_answer!);

    public override void Fail(Exception error) => EndBy(end => end.TrySetException(error));

    public override void Cancel(CancellationToken token) => EndBy(end => end.TrySetCanceled(token));

    void EndBy(Action<TaskCompletionSource<TAnswer>> complete)
    {
        IsOver = true;
        if (endsOnPool) ThreadPool.UnsafeQueueUserWorkItem(complete, _end, preferLocal: false);
        else complete(_end);
    }
}

/// <summary>The serialized result of a command or query.</summary>
internal readonly record struct StateAnswer(Payload? Value, LogIndex Index, NodeId Answerer)
{
    /// <summary>Fetches the result, if the value is only a <see cref="PayloadReference"/> to it.</summary>
    public LargeAnswer? Large { get; init; }

    /// <inheritdoc cref="ClientReply.Shared" />
    public object? Shared { get; init; }

    public bool IsQuery { get; init; }
}

/// <summary>One transmission of a request, to the leader of a term.</summary>
internal sealed class Attempt(NodeId node, NodeAddress address, Term term, object message, TimeSpan sentAt)
{
    public NodeId Node => node;

    public NodeAddress Address => address;

    public Term Term => term;

    public object Message => message;

    public TimeSpan SentAt => sentAt;

    /// <summary>How many operations of a batch still wait for it. The <see cref="OperationTable"/> counts.</summary>
    public int Unanswered { get; set; }

    public override string ToString() => $"{Node}={Address}";
}

/// <summary>A command or a query, with the state of its delivery.</summary>
internal sealed class CommandOrQuery : Operation<StateAnswer>
{
    /// <summary>The bytes around a payload in a message, rounded up.</summary>
    public const int RequestOverhead = 32;

    /// <summary>The most of a timeout that is set aside for the network and for pauses; otherwise a tenth.</summary>
    static readonly TimeSpan LongestMargin = TimeSpan.FromMilliseconds(250);

    public CommandOrQuery(bool isCommand, RequestBody body, (TimeSpan Timeout, TimeSpan Deadline) limit)
        : base(AnswerDelivery.SuitsCaller) => (IsCommand, Body, (Timeout, Deadline)) = (isCommand, body, limit);

    public bool IsCommand { get; }

    public RequestBody Body { get; }

    public bool HasKey => Body.Whole.SerializerId == IdempotentPayload.Id;

    public bool IsEdit => RowEditFormat.Is(Body.Whole);

    public QueryOptions Options { get; set; } = QueryOptions.AtLeader;

    public ReadFrom From { get; set; } = ReadFrom.Leader;

    /// <summary>Whether the node in this process may answer in place of the leader.</summary>
    public bool MayBeDirect { get; init; }

    /// <summary>Null unless it is a run of a watched query.</summary>
    public WatchCall? Watch { get; init; }

    /// <summary>The route that has it; null until it has begun.</summary>
    public IRoute? Route { get; set; }

    public bool IsDirect => Route is DirectReads;

    public override int Size => field != 0 ? field
        : field = Body.Sent.Size + RequestOverhead + (Span is null ? 0 : TraceFormat.SizeAsField)
            + (KeyOwners.IsUser(Body.KeyOwner) ? KeyOwners.SizeAsField : 0);

    public override int LargeBytes => Body.Large?.Size ?? 0;

    /// <summary>The client's span; null unless tracing is enabled.</summary>
    public Activity? Span { get; init; }

    public override NodeId? Node => From.Id;

    public override Exception ClosedError => ClientErrors.ClosedWhilePending(this);

    /// <summary>
    /// The session of a command; zero if none. A command changes its session only if it is certainly in no log.
    /// </summary>
    public LogIndex Session { get; set; }

    public long SessionSequence { get; set; }

    public bool IsInSession => Session > LogIndex.Zero;

    /// <summary>An earlier copy may be applied, so a refusal of a later one does not mean "not applied".</summary>
    public bool MayBeApplied { get; set; }

    /// <summary>Whether it is ordered, and its current attempt was sent while earlier commands were open.</summary>
    public bool IsPipelined { get; set; }

    /// <summary>When the current attempt was first sent. Used in sessions only, like the next two.</summary>
    public TimeSpan SentAt { get; set; }

    public TimeSpan RetryAt { get; set; }

    public int Retries { get; set; }

    /// <summary>
    /// The copies of the current attempt that no node has refused, if they are the only reason for
    /// <see cref="MayBeApplied"/>. Otherwise empty.
    /// </summary>
    public RequestCopies Unrefused { get; set; }

    public TimeSpan BeganAt { get; private set; }

    /// <summary>When a node must have answered, so that the answer arrives before the caller leaves.</summary>
    public TimeSpan AnswerBy { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Its node in the list of <see cref="WaitingOperations"/>; null unless it waits.</summary>
    public LinkedListNode<CommandOrQuery>? WaitingNode { get; set; }

    /// <summary>The unanswered attempt; null while the operation waits to be sent.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>
    /// Each attempt has a new id, which only its retries keep. Otherwise a late refusal of an earlier attempt could
    /// cause a command that is already in a log to be sent again (B85).
    /// </summary>
    public long RequestId { get; set; }

    /// <param name="now">The client's time.</param>
    /// <param name="patience">When the caller will probably cancel; null if it is expected to wait.</param>
    public void Begin(TimeSpan now, TimeSpan? patience)
    {
        BeganAt = now;
        AnswerBefore(patience is { } time && now + time < Deadline ? now + time : Deadline, now);
    }

    /// <summary>Makes its timeout longer.</summary>
    public void Prolong(TimeSpan deadline, TimeSpan now)
    {
        (Timeout, Deadline) = (Timeout + deadline - Deadline, deadline);
        AnswerBefore(deadline, now);
    }

    /// <summary>Sets <see cref="AnswerBy"/> for a caller who leaves at this time.</summary>
    public void AnswerBefore(TimeSpan leavesAt, TimeSpan now)
    {
        if (leavesAt == TimeSpan.MaxValue) return;
        AnswerBy = leavesAt - new TimeSpan(Math.Min((leavesAt - now).Ticks / 10, LongestMargin.Ticks));
    }

    /// <summary>The <see cref="ClientRequest.AnswerWithin"/> of a copy that is sent now.</summary>
    public TimeSpan AnswerWithin(TimeSpan now)
    {
        if (AnswerBy == TimeSpan.MaxValue) return TimeSpan.Zero;
        // A call that has spent its time waiting for a leader still gets a chance.
        var left = now < AnswerBy ? (AnswerBy - now).Ticks : Math.Min((Deadline - now).Ticks, LongestMargin.Ticks) / 2;
        return TimeSpan.FromMilliseconds(Math.Max(1, left / TimeSpan.TicksPerMillisecond));
    }

    /// <summary>Makes it a new request to the leader. It must be certain that no copy is applied.</summary>
    public void Renew(LeaderRoute leader) => (Route, From, Options, Session, SessionSequence, MayBeApplied, Retries) =
        (leader, ReadFrom.Leader, Watch is null ? QueryOptions.AtLeader : Options, LogIndex.Zero, 0, false, 0);

    public override void Fail(Exception error) => base.Fail(
        IsCommand && error is OutcomeUnknownException unknown ? ClientErrors.WithKeyAdvice(unknown, HasKey) : error);
}

/// <summary>Wakes the actor, once for all operations that arrive together.</summary>
internal sealed class OperationsArrived : INoSerializationVerificationNeeded
{
    public static readonly OperationsArrived Instance = new();
}

internal sealed record CancelOperation(Operation Operation, CancellationToken Token)
    : INoSerializationVerificationNeeded;
