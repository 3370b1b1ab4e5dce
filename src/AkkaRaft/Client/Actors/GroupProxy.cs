using Akka.Actor;
using Akka.Event;
using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>The actor behind <see cref="RaftClient.ActorRef"/>: it turns its mailbox into ordered calls.</summary>
/// <remarks>
/// It has a client of its own, whose sequence numbers therefore follow the mailbox. <see cref="CommandOrder"/> makes
/// the commands run in that order. Queries are not in the log, so this actor orders them by waiting.
/// </remarks>
internal sealed class GroupProxy(RequestChannel owner, IPayloadCodec codec, CancellationTokenSource stopped)
    : UntypedActor
{
    /// <summary>The most commands in flight.</summary>
    public const int Window = 256;

    /// <summary>The most messages that may wait for their reply. It bounds the memory during an outage.</summary>
    public const int MaxUnanswered = 10_000;

    static readonly Task<RaftResult<object?>> Drained =
        Task.FromResult(new RaftResult<object?>(null, default, default));

    readonly Queue<ProxiedCall> _waiting = [];

    // Commands in flight, and the queries that wait for them.
    readonly Queue<ProxiedCall> _line = [];
    readonly MessageKinds _kinds = new();
    readonly ProxyReplies _replies = new(owner, Context.GetLogger(), Context.Self);
    readonly ProxiedCommands _taken = ProxiedCommands.Of(owner.System);
    ProxiedCall? _watched;
    int _commands;
    bool _isRestarted;

    DataClient Client => field ??= StartClient();

    protected override void PreStart() => Context.Watch(owner.Actor);

    // The client is a child, so it has stopped before, and has ended its calls.
    protected override void PostStop()
    {
        var unsent = Task.FromException<RaftResult<object?>>(ClientErrors.ClosedWhileQueued());
        RequestChannel.Abandon(unsent);
        foreach (var call in _line.Concat(_waiting)) call.Answer ??= unsent;
        _ = SendLastReplies();
    }

    // A restarted actor would have a new session, whose commands could overtake those of the old one.
    protected override void PostRestart(Exception reason)
    {
        _isRestarted = true;
        Context.Stop(Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ProxiedCall ended:
                if (ended.Kind.IsQuery) ended.Caller.OpenQueries--;
                _replies.Send(ended.Caller);
                break;
            case Terminated:
                Context.Stop(Self);
                return;
            // Refusing a reply would send another one, and two such actors would never stop.
            case Akka.Actor.Status:
                Unhandled(message);
                return;
            case var _ when _replies.Unanswered >= MaxUnanswered && !_kinds.Of(message).IsBounded:
                _replies.Refuse(Sender, message);
                return;
            default:
                var call = _replies.Expect(Sender, message, _kinds.Of(message));
                if (!call.Kind.IsQuery) _taken.Add(call.Request);
                _waiting.Enqueue(call);
                break;
        }

        do EndAnswered();
        while (BeginNext());
        if (_line.TryPeek(out var oldest) && oldest != _watched) _ = TellWhenEnded(_watched = oldest, Self);
    }

    void EndAnswered()
    {
        while (_line.TryPeek(out var call) && call.Answer?.IsCompleted != false)
        {
            _line.Dequeue();
            if (call.Kind.IsQuery)
            {
                call.Answer = call.Request is Drain ? Drained : Client.Send(call.Request, call.Kind);
                _ = TellWhenEnded(call, Self);
                continue;
            }

            _commands--;
            _replies.Send(call.Caller);
        }
    }

    bool BeginNext()
    {
        if (!_waiting.TryPeek(out var call) || !owner.IsOpen) return false;
        if (call.Kind.IsQuery) call.Caller.OpenQueries++;
        else if (!TryPropose(call)) return false;
        _line.Enqueue(_waiting.Dequeue());
        return true;
    }

    bool TryPropose(ProxiedCall command)
    {
        // A sender's query must not see that sender's later commands.
        if (_commands >= Math.Min(Window, command.Room) || command.Caller.OpenQueries > 0) return false;
        var answer = Client.Send(command.Request, command.Kind);
        if (_commands > 0 && answer.Exception?.InnerException is OverloadedException)
        {
            // The commands in flight have used up a limit of the client, such as its bytes. Nothing was sent.
            command.Room = _commands;
            return false;
        }

        command.Answer = answer;
        _commands++;
        return true;
    }

    DataClient StartClient()
    {
        var channel = owner.OrderedChildOf(Context);
        Context.Watch(channel.Actor);
        return new DataClient(channel, codec);
    }

    static async Task TellWhenEnded(ProxiedCall call, IActorRef self)
    {
        await ((Task)call.Answer!).NoContext(ConfigureAwaitOptions.SuppressThrowing);
        self.Tell(call, ActorRefs.NoSender);
    }

    async Task SendLastReplies()
    {
        await _replies.SendAll().NoContext();
        // The instance before a restart may still be sending its replies, and cancels the token itself.
        if (!_isRestarted) stopped.Cancel();
    }
}
