using Akka.Event;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Node;

/// <summary>Runs the outbox handlers, retries them, and appends their outcomes.</summary>
/// <remarks>
/// <para>
/// A message leaves the state only by an entry that is appended after its handler has returned, so it is delivered at
/// least once. The next message of a key starts only when that entry is applied. Had it started earlier, the next
/// leader could deliver the first one again after it.
/// </para>
/// <para>
/// A message stays pending if the handler of its result throws. The receiver has acted by then, so only the result is
/// retried. It is not replicated, so the next leader would deliver the message again.
/// </para>
/// <para>
/// A handler may crash its process, and then that of each next leader. So an attempt at a message from an earlier
/// leadership starts only when an <see cref="AttemptMarked"/> has counted it as lost, and a process that survives the
/// attempt clears the count. Other messages need no entry: after a crash they are from an earlier leadership. A crash
/// counts against all messages in flight, so one with <see cref="AloneAfter"/> lost attempts runs alone. Its mark
/// follows the outcomes of the others in the log, so no further crash counts against them.
/// </para>
/// </remarks>
internal sealed class OutboxDelivery(NodeContext context, ActiveNode node, LeaderWrites writes,
    GroupUpgrades upgrades, Agreement agreement, BuildHandover builds, MachineTypes types, FatalHandlers fatal,
    OwnCommands commands)
{
    /// <summary>
    /// After this many lost attempts, an outbox runs one such message at a time. So a crash takes at most one of its
    /// messages to <see cref="AloneAfter"/>, where a hung receiver delays all outboxes.
    /// </summary>
    const int SuspectAfter = 2;

    const int AloneAfter = 3;

    /// <summary>Lost attempts that fail a message. Not max-attempts: at 1, any crash would fail some.</summary>
    const int MaxLostAttempts = 4;

    const int CallsOfActor = 1024;

    readonly Throttle _warnings = new(TimeSpan.FromSeconds(10));
    readonly Throttle _reoffers = new(TimeSpan.FromSeconds(1));

    // Each message is in one of these, or waits in the queue of its key.
    readonly DeliveryLanes<Delivery> _ready = new(outbox => MaxConcurrent(context, outbox));
    readonly List<Delivery> _unmarked = [];
    readonly Queue<(LogIndex Index, Delivery Delivery)> _marked = [];
    readonly List<Running> _running = [];
    readonly PriorityQueue<Delivery, (TimeSpan At, ActionOrdinal Ordinal)> _backingOff = new();
    readonly List<(Delivery Delivery, DeliveryEnded Outcome)> _ended = [];
    readonly List<(Delivery Delivery, DeliveryResult Result)> _unagreed = [];
    readonly Queue<(LogIndex Index, Delivery Delivery)> _appended = [];
    readonly List<Delivery> _parked = [];

    // For the key of each message above: the messages behind it.
    readonly Dictionary<string, Queue<Delivery>> _keyQueues = [];

    readonly Dictionary<(int Serializer, string Manifest), Type> _outboxes = [];
    readonly List<ActionOrdinal> _survived = [];

    OutboxView _view = ActionView.Empty.Outbox;
    ActionOrdinal _lastSeen;
    bool _awaitsAppend;

    RaftSettings Settings => context.Settings;

    /// <returns>When to call it again, by the monotonic clock.</returns>
    public TimeSpan Advance(OutboxView view)
    {
        var now = context.Now.Monotonic;
        if (Settings.OutboxMaxConcurrent == 0) return StayPaused(view);
        if (!ReferenceEquals(view, _view)) OnViewChanged(view);
        while (_appended.TryPeek(out var oldest) && oldest.Index <= node.State.Applied)
            OnOutcomeApplied(_appended.Dequeue().Delivery);
        while (_running is [var first, ..] && first.Deadline <= now)
        {
            _ = first.Cancellation.CancelAsync();
            OnEnded(new AttemptEnded(first.Attempt, null, new TimeoutException(
                $"The handler did not return within outbox.timeout, {Phrase.Time(Settings.OutboxTimeout)}.")));
        }

        while (_backingOff.TryPeek(out _, out var retry) && retry.At <= now) Schedule(_backingOff.Dequeue());
        while (_marked.TryPeek(out var mark) && mark.Index <= node.State.Applied)
            Start(_marked.Dequeue().Delivery, now);
        while (_ready.TryStart(out var next))
        {
            if (NeedsMark(next)) _unmarked.Add(next);
            else Start(next, now);
        }

        Reoffer(now);
        if (!_awaitsAppend && _ended.Count + _survived.Count + _unmarked.Count > 0) Append();

        var timeout = _running is [var earliest, ..] ? earliest.Deadline : TimeSpan.MaxValue;
        return _backingOff.TryPeek(out _, out var soonest) && soonest.At < timeout ? soonest.At : timeout;
    }

    public void OnEnded(AttemptEnded ended)
    {
        if (_running.Find(running => running.Attempt == ended.Attempt) is not { } found) return;
        _running.Remove(found);
        Release(found.Delivery);
        if (ended.Error is { } error) Fail(found.Delivery, error, ended.MayRetry);
        else Succeed(found.Delivery, ended.Result);
    }

    /// <returns>The messages that the log may still blame for a crash of this process.</returns>
    public IEnumerable<ActionOrdinal> CancelAll()
    {
        _running.ForEach(running => _ = running.Cancellation.CancelAsync());
        return _running.Select(running => running.Delivery).Concat(_marked.Select(mark => mark.Delivery))
            .Concat(_appended.Select(outcome => outcome.Delivery)).Where(delivery => delivery.IsMarked)
            .Select(delivery => delivery.Ordinal).Union(_survived);
    }

    public static InvalidOperationException NoCommand(object result) => new("The handler has returned a "
        + $"{result.GetType()}, which is not a command of the state machine. Return a command, or null.");

    // A call that hangs keeps its place until its timeout, and asking an actor takes no thread and no connection.
    static int MaxConcurrent(NodeContext context, Type outbox) =>
        context.Settings.Get(SettingKeys.OutboxMaxConcurrent) is null && context.Options.Outbox.GoesToActor(outbox)
            ? CallsOfActor
            : context.Settings.OutboxMaxConcurrent;

    TimeSpan StayPaused(OutboxView view)
    {
        if (view.Rows.Count > 0 && MayWarn())
            context.Log.Warning("node {0}: {1} outbox messages wait, because outbox.max-concurrent = 0 pauses "
                + "delivery. Remove that setting to resume it.", context.Id, view.Rows.Count);
        return TimeSpan.MaxValue;
    }

    bool NeedsMark(Delivery delivery) => delivery.Ordinal.Index < node.State.Leadership!.FirstIndex.Value;

    void Release(Delivery delivery)
    {
        _ready.Release(delivery);
        if (delivery.IsMarked) _survived.Add(delivery.Ordinal);
    }

    void OnOutcomeApplied(Delivery delivery)
    {
        if (delivery.Result is null || Find(delivery) is not { State: Proto.ActionState.Pending } stored)
        {
            Schedule(delivery);
            return;
        }

        // An outcome replaces the report that the process has survived, but this one has not ended the message.
        if (stored.LostAttempts > 0) _survived.Add(delivery.Ordinal);
        BackOff(delivery, ++delivery.FailedResults);
    }

    void OnViewChanged(OutboxView view)
    {
        var hasOrders = view.Orders != _view.Orders;
        _view = view;
        if (hasOrders)
        {
            List<Delivery> waiting = [.. _parked];
            _parked.Clear();
            while (_backingOff.TryDequeue(out var early, out _))
            {
                // An operator's resume or drop may be for another message, so the early attempt does not count.
                early.Attempts = Math.Max(0, early.Attempts - 1);
                waiting.Add(early);
            }

            waiting.ForEach(Schedule);
        }

        foreach (var row in view.Rows.Scan(_lastSeen.KeyAfter))
        {
            var message = ActionRows.MessageIn(row);
            _lastSeen = ActionOrdinal.Of(row.Key);
            var delivery = new Delivery(_lastSeen, message.HasKey ? message.Key : null);
            if (delivery.Key is { } key && !_keyQueues.TryAdd(key, [])) _keyQueues[key].Enqueue(delivery);
            else Schedule(delivery);
        }
    }

    /// <summary>Schedules the first message of a key by its state. If it is gone, the next one moves up.</summary>
    void Schedule(Delivery delivery)
    {
        for (var next = delivery; next is not null; next = Successor(next))
        {
            if (Find(next) is not { } message) continue;
            if (message.State != Proto.ActionState.Pending) Park(next);
            else if (next.Result is { } result) Succeed(next, result);
            else Enqueue(next, message);
            return;
        }
    }

    // An operator's retry delivers the message again, as it would under another leader.
    void Park(Delivery delivery)
    {
        (delivery.Result, delivery.FailedResults) = (null, 0);
        _parked.Add(delivery);
    }

    void Enqueue(Delivery delivery, Proto.OutboxMessage stored)
    {
        // After an attempt here, the entry that clears the count may not be applied yet.
        var lost = delivery.IsMarked ? 0 : stored.LostAttempts;
        if (!delivery.IsMarked) delivery.LostAttempts = lost;
        if (lost < AloneAfter)
        {
            _ready.Add(LaneOf(stored.Message), delivery, isSuspect: lost >= SuspectAfter);
            return;
        }

        var what = $"The leader's process ended during each of the last {lost} attempts";
        var isFatal = lost >= MaxLostAttempts;
        context.Log.Warning("node {0}: outbox message {1} of type {2} {3}. {4}; its handler may be the cause.",
            context.Id, OutboxSection.IdOf(delivery.Ordinal, stored), TypeNames.CurrentIn(stored.Message.Manifest),
            isFatal ? "has failed, and is kept for akkaraft outbox retry" : "is delivered alone", what);
        if (!isFatal)
        {
            _ready.AddExclusive(delivery);
            return;
        }

        context.Metrics.DeliveryFailed();
        _ended.Add((delivery, new DeliveryEnded(delivery.Ordinal, null,
            $"{what}. Check the handler for a stack overflow or for running out of memory.")));
    }

    // Cached, or a new leader would deserialize its whole backlog at once. Start reports a message without an outbox.
    Type LaneOf(Proto.Payload stored)
    {
        if (types.Machine.Actions.Outboxes is { Count: <= 1 } few) return few.FirstOrDefault(typeof(void));
        if (_outboxes.TryGetValue((stored.Serializer, stored.Manifest), out var outbox)) return outbox;
        try
        {
            outbox = Decode(stored).Outbox;
            if (stored.Manifest.Length > 0) _outboxes.Add((stored.Serializer, stored.Manifest), outbox);
            return outbox;
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidOperationException)
        {
            return typeof(void);
        }
    }

    (DecodedPayload Message, Type Outbox) Decode(Proto.Payload stored)
    {
        var message = context.Options.Codec.InspectStored(ActionRows.PayloadOf(stored));
        return (message, types.Machine.Actions.OutboxOf(message.Value)
            ?? throw new InvalidOperationException($"This node declares no outbox for {message.Value.GetType()}."));
    }

    Delivery? Successor(Delivery gone)
    {
        if (gone.Key is null) return null;
        if (_keyQueues[gone.Key].TryDequeue(out var next)) return next;
        _keyQueues.Remove(gone.Key);
        return null;
    }

    Proto.OutboxMessage? Find(Delivery delivery) =>
        _view.Rows.Find(delivery.Ordinal.Key) is { Exists: true } row ? ActionRows.MessageIn(row) : null;

    void Start(Delivery delivery, TimeSpan now)
    {
        if (Find(delivery) is not { State: Proto.ActionState.Pending } stored)
        {
            _ready.Release(delivery);
            Schedule(delivery);
            return;
        }

        (delivery.Id, delivery.Attempts) = (OutboxSection.IdOf(delivery.Ordinal, stored), delivery.Attempts + 1);
        try
        {
            var (message, outbox) = Decode(stored.Message);
            if (message.Unknown is { } unknown && agreement.HandlersRunOnLeader
                && Withholds(delivery, BuildGap.Of(unknown))) return;
            // Never disposed: it has no timer, and a handler that has timed out may still use its token.
            var cancellation = new CancellationTokenSource();
            var attempt = new OutboxAttempt(context.Self, outbox, message.Value,
                new OutboxContext(delivery.Id, delivery.LostAttempts + delivery.Attempts), cancellation.Token)
                { MaxConcurrent = MaxConcurrent(context, outbox), Encode = Encode };
            _running.Add(new Running(delivery, attempt, cancellation, now + Settings.OutboxTimeout));
            context.Options.Outbox.Send(attempt);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidOperationException)
        {
            Withholds(delivery, BuildGap.Of(cause));
        }
    }

    /// <summary>Ends an attempt that this build cannot make: it is left to another build, or fails.</summary>
    /// <returns>False if the message is to be delivered without the members that no build has.</returns>
    bool Withholds(Delivery delivery, BuildGap gap)
    {
        var isDeferred = builds.TryDefer(gap, () =>
            _backingOff.Enqueue(delivery, (context.Now.Monotonic + Settings.TickInterval, delivery.Ordinal)));
        if (!isDeferred && gap.Cause is null && Settings.Get(SettingKeys.DropUnknownMembers)) return false;
        Release(delivery);
        if (isDeferred) delivery.Attempts--;
        else Fail(delivery, gap.Cause ?? new InvalidOperationException(gap.Why));
        return true;
    }

    void Succeed(Delivery delivery, DeliveryResult? result)
    {
        var (command, whyNot) = result is null ? default : Offer(delivery, result);
        if (whyNot is null)
        {
            delivery.Result = result;
            _ended.Add((delivery, new DeliveryEnded(delivery.Ordinal, command, null)
                { IsLastAttempt = delivery.FailedResults + 1 >= Settings.OutboxMaxAttempts }));
            return;
        }

        // The receiver has acted. So the result waits, for example until all members of a rolling upgrade can apply it.
        _unagreed.Add((delivery, result!));
        if (MayWarn())
            context.Log.Warning("node {0}: outbox message {1} is delivered, and its result waits: {2}", context.Id,
                delivery.Id, QuotedError.WithoutOutcome(whyNot));
    }

    void Reoffer(TimeSpan now)
    {
        if (_unagreed.Count == 0 || !_reoffers.TryPass(now)) return;
        var waiting = _unagreed.ToList();
        _unagreed.Clear();
        foreach (var (delivery, result) in waiting)
        {
            if (Find(delivery) is null) Schedule(delivery);
            else Succeed(delivery, result);
        }
    }

    public static InvalidOperationException TooLarge(Payload result, int limit) =>
        new($"The handler's result has {result.Bytes.Length} bytes, and max-command-size allows {limit}.");

    // It passes the checks of a client's command: in the log, one that a member cannot apply would stop that member.
    // This runs on the handler's thread.
    DeliveryResult Encode(object result)
    {
        if (!commands.IsCommand(result)) throw NoCommand(result);

        var written = commands.Encode(result, Settings.MaxCommandSize);
        return new DeliveryResult(written, context.Options.Codec.Inspect(written));
    }

    AcceptedCommand Offer(Delivery delivery, DeliveryResult result)
    {
        if (fatal.Withheld.Postpones(new DeliveryEnded(delivery.Ordinal, null, null), result.Written.Manifest))
            return AcceptedCommand.Not("Earlier leaders still hang in its handler, or its type is paused.");
        var offered = writes.Accept(result.Written, result.Read);
        return offered.Command?.Bytes.Length > Settings.MaxCommandSize
            ? AcceptedCommand.Not("In the form that all members read, it exceeds max-command-size.")
            : offered;
    }

    bool MayWarn() => _warnings.TryPass(context.Now.Monotonic);

    void Fail(Delivery delivery, Exception cause, bool mayRetry = true)
    {
        var isLast = !mayRetry || delivery.Attempts >= Settings.OutboxMaxAttempts;
        context.Metrics.DeliveryFailed();
        if (isLast || MayWarn())
        {
            context.Log.Warning(cause,
                "node {0}: attempt {1} of {2} to deliver outbox message {3} has failed: {4}. {5}",
                context.Id, delivery.Attempts, Settings.OutboxMaxAttempts, delivery.Id, cause.Message.TrimEnd('.'),
                isLast ? "It is kept for akkaraft outbox retry." : "It will be retried.");
        }

        if (isLast)
        {
            var failure = CommandFailure.Of(FailureEffect.RolledBack, cause);
            _ended.Add((delivery, new DeliveryEnded(delivery.Ordinal, null, $"{failure.Type}: {failure.Message}")));
            return;
        }

        BackOff(delivery, delivery.Attempts);
    }

    void BackOff(Delivery delivery, int failures)
    {
        // The jitter, of up to a quarter, keeps messages that failed together from being retried together.
        var doubled = Settings.OutboxBackoffMin.Ticks * Math.Pow(2, Math.Min(failures - 1, 62));
        var (index, position) = (delivery.Ordinal.Index, delivery.Ordinal.Ordinal);
        var jitter = 1 - (((index * 7) + position + failures) % 16 / 64.0);
        var backoff = new TimeSpan((long)(Math.Min(doubled, Settings.OutboxBackoffMax.Ticks) * jitter));
        _backingOff.Enqueue(delivery, (context.Now.Monotonic + backoff, delivery.Ordinal));
    }

    void Append()
    {
        // A result may be of a type on which the members have yet to agree.
        upgrades.Agree();
        var notes = _ended.Select(MachineNote (each) => each.Outcome)
            .Concat(_survived.Except(_ended.Select(each => each.Delivery.Ordinal))
                .Select(ordinal => new AttemptMarked(ordinal, Begins: false)))
            .Concat(_unmarked.Select(delivery => new AttemptMarked(delivery.Ordinal, Begins: true)));
        // They stay in their lists until they are appended, so a refusal loses none. Later ones are added behind them.
        var (ended, survived, unmarked) = (_ended.Count, _survived.Count, _unmarked.Count);
        _awaitsAppend = true;
        writes.Propose([.. notes], appended =>
        {
            _awaitsAppend = false;
            if (appended is { } last) OnAppended(last.Index, ended, survived, unmarked);
        });
    }

    void OnAppended(LogIndex last, int ended, int survived, int unmarked)
    {
        foreach (var (delivery, _) in _ended.Take(ended))
        {
            (delivery.Attempts, delivery.LostAttempts) = (0, 0);
            _appended.Enqueue((last, delivery));
        }

        foreach (var delivery in _unmarked.Take(unmarked))
        {
            delivery.IsMarked = true;
            _marked.Enqueue((last, delivery));
        }

        _ended.RemoveRange(0, ended);
        _survived.RemoveRange(0, survived);
        _unmarked.RemoveRange(0, unmarked);
    }

    sealed class Delivery(ActionOrdinal ordinal, string? key)
    {
        public ActionOrdinal Ordinal => ordinal;

        public string? Key => key;

        public string Id { get; set; } = "";

        public int Attempts { get; set; }

        /// <summary>Attempts of earlier leaders that ended with their process.</summary>
        public int LostAttempts { get; set; }

        /// <summary>Whether this leader has put an attempt into the log.</summary>
        public bool IsMarked { get; set; }

        /// <summary>What the receiver has returned, once that has been proposed.</summary>
        public DeliveryResult? Result { get; set; }

        /// <summary>How often the result was proposed without taking effect.</summary>
        public int FailedResults { get; set; }
    }

    sealed record Running(
        Delivery Delivery, OutboxAttempt Attempt, CancellationTokenSource Cancellation, TimeSpan Deadline);
}
