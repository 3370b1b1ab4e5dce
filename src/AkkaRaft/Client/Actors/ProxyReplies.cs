using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Client;

/// <summary>Sends the replies of a <see cref="GroupProxy"/>, in the order of each sender's messages.</summary>
internal sealed class ProxyReplies(RequestChannel owner, ILoggingAdapter log, IActorRef proxy)
{
    static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(1);
    static readonly Status.Success NoResult = new(null);

    readonly Dictionary<IActorRef, Caller> _callers = [];
    TimeSpan _warnAt;
    long _dropped;

    /// <summary>The calls without a reply, except those whose senders limit themselves.</summary>
    public int Unanswered { get; private set; }

    // Each sender gets its own exception, because each throw adds to the stack trace of the object.
    static Status.Failure Full => new(ClientErrors.QueueFull());

    public ProxiedCall Expect(IActorRef sender, object message, MessageKind kind)
    {
        if (!_callers.TryGetValue(sender, out var caller)) _callers.Add(sender, caller = new Caller(sender));
        caller.Calls.Enqueue(caller.Latest = new ProxiedCall(caller, message, kind));
        if (!kind.IsBounded) Unanswered++;
        return caller.Latest;
    }

    /// <summary>Fails a message for which the queue has no room.</summary>
    public void Refuse(IActorRef sender, object message)
    {
        if (IsNobody(sender)) WarnOfDropped(message);
        else if (_callers.TryGetValue(sender, out var caller)) caller.Latest!.RefusedAfter++;
        else sender.Tell(Full, proxy);
    }

    /// <summary>Sends the replies that no earlier call of this sender holds up.</summary>
    public void Send(Caller caller)
    {
        while (caller.Calls.TryPeek(out var call) && call.Answer is { IsCompleted: true })
        {
            Reply(caller.Calls.Dequeue());
            if (!call.Kind.IsBounded) Unanswered--;
            if (caller.Calls.Count == 0) _callers.Remove(caller.Sender);
        }
    }

    /// <summary>For a proxy that has stopped. Each call must have its <see cref="ProxiedCall.Answer"/>.</summary>
    public async Task SendAll()
    {
        List<ProxiedCall> untold = [];
        foreach (var call in _callers.Values.SelectMany(caller => caller.Calls))
        {
            await ((Task)call.Answer!).NoContext(ConfigureAwaitOptions.SuppressThrowing);
            if (!IsNobody(call.Caller.Sender)) Reply(call);
            else if (call.Answer!.Exception is not null) untold.Add(call);
        }

        if (untold is [var first, ..])
            log.Error("group {0}: its actor has stopped with {1} unfinished messages that have no sender. The first is "
                + "{2}: {3}", owner.Settings.GroupId, untold.Count, first.Request.GetType().Name,
                first.Answer!.Exception!.InnerException!.Message);
    }

    void Reply(ProxiedCall call)
    {
        var (sender, error) = (call.Caller.Sender, call.Answer!.Exception?.InnerException);
        if (IsNobody(sender))
        {
            // Nobody wants the result, so its loss is no failure.
            if (error is not (null or ResultUnavailableException))
                log.Error(error, "group {0}: {1} has failed, and has no sender that could be told: {2}",
                    owner.Settings.GroupId, call.Request.GetType().Name, error.Message);
            return;
        }

        if (sender is IActorRefScope { IsLocal: false }) error = ErrorChain.Portable(error);
        sender.Tell(error is not null ? new Status.Failure(error)
            : call.WantsIndex ? call.Answer.Result
            : call.Answer.Result.Value ?? NoResult, proxy);
        for (var refused = 0L; refused < call.RefusedAfter; refused++) sender.Tell(Full, proxy);
    }

    void WarnOfDropped(object message)
    {
        _dropped++;
        if (owner.Now < _warnAt) return;
        _warnAt = owner.Now + WarningInterval;
        log.Error("group {0}: {1} was dropped, and has no sender that could be told ({2} such messages so far). {3}",
            owner.Settings.GroupId, message.GetType().Name, _dropped, Full.Cause.Message);
    }

    bool IsNobody(IActorRef sender) => sender.IsNobody() || ReferenceEquals(sender, owner.System.DeadLetters);
}
