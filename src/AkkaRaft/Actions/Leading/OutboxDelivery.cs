using Akka.Event;
using AkkaRaft.Node;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Actions;

/// <summary>Within one leadership: runs the outbox handlers, retries them, and appends their outcomes.</summary>
/// <remarks>
/// A message leaves the state only by an entry that is appended after its handler has returned, so it is delivered at
/// least once. The next message of a key starts only when that entry is applied. Had it started earlier, the next
/// leader could deliver the first one again after it.
/// </remarks>
internal sealed class OutboxDelivery(NodeContext context, ActiveNode node, MachineTypes types)
{
    static readonly TimeSpan BetweenWarnings = TimeSpan.FromSeconds(10);
    static readonly TimeSpan BetweenOffers = TimeSpan.FromSeconds(1);

    // Each message is in one of these, or waits in the line of its key.
    readonly Queue<Delivery> _ready = [];
    readonly List<Running> _running = [];
    readonly PriorityQueue<Delivery, (TimeSpan At, ActionPlace Place)> _backingOff = new();
    readonly List<(Delivery Delivery, DeliveryEnded Outcome)> _ended = [];
    readonly List<(Delivery Delivery, object Result)> _unagreed = [];
    readonly Queue<(LogIndex Index, Delivery Delivery)> _appended = [];
    readonly List<Delivery> _parked = [];

    // For each key of one of those: the messages behind it.
    readonly Dictionary<string, Queue<Delivery>> _lines = [];

    OutboxView _view = ActionView.Empty.Outbox;
    ActionPlace _lastSeen;
    TimeSpan? _warnedAt;
    TimeSpan _reofferAt;

    RaftSettings Settings => context.Settings;

    /// <returns>When to look again, by the monotonic clock.</returns>
    public TimeSpan Look(OutboxView view)
    {
        var now = context.Now.Monotonic;
        if (!ReferenceEquals(view, _view)) Learn(view);
        while (_appended.TryPeek(out var oldest) && oldest.Index <= node.State.Applied)
            Reconsider(_appended.Dequeue().Delivery);
        while (_running is [var first, ..] && first.Deadline <= now)
        {
            _ = first.Cancellation.CancelAsync();
            OnEnded(new AttemptEnded(first.Attempt, null, new TimeoutException(
                $"The handler did not return within outbox.timeout, {Diagnosis.In(Settings.OutboxTimeout)}.")));
        }

        while (_backingOff.TryPeek(out _, out var retry) && retry.At <= now) Reconsider(_backingOff.Dequeue());
        while (_running.Count < Settings.OutboxMaxConcurrent && _ready.TryDequeue(out var next)) Start(next, now);
        Reoffer(now);
        Append();

        var timeout = _running is [var earliest, ..] ? earliest.Deadline : TimeSpan.MaxValue;
        return _backingOff.TryPeek(out _, out var soonest) && soonest.At < timeout ? soonest.At : timeout;
    }

    public void OnEnded(AttemptEnded ended)
    {
        if (_running.Find(running => running.Attempt == ended.Attempt) is not { } found) return;
        _running.Remove(found);
        if (ended.Error is { } error) Fail(found.Delivery, error);
        else Succeed(found.Delivery, ended.Result);
    }

    public void CancelAll() => _running.ForEach(running => _ = running.Cancellation.CancelAsync());

    public static InvalidOperationException NoCommand(object result) => new("The handler has returned a "
        + $"{result.GetType()}, which is not a command of the state machine. Return a command, or null.");

    void Learn(OutboxView view)
    {
        var hasOrders = view.Orders != _view.Orders;
        _view = view;
        if (hasOrders)
        {
            List<Delivery> waiting = [.. _parked];
            _parked.Clear();
            while (_backingOff.TryDequeue(out var early, out _))
            {
                // The order may be about another message, so the early attempt does not count.
                early.Attempts = Math.Max(0, early.Attempts - 1);
                waiting.Add(early);
            }

            waiting.ForEach(Reconsider);
        }

        foreach (var row in view.Rows.Scan(_lastSeen.KeyAfter))
        {
            var message = ActionRows.MessageIn(row);
            var delivery = new Delivery(_lastSeen = ActionPlace.Of(row.Key), message.HasKey ? message.Key : null);
            if (delivery.Key is { } key && !_lines.TryAdd(key, [])) _lines[key].Enqueue(delivery);
            else Reconsider(delivery);
        }
    }

    /// <summary>Files the first message of a line by its state; one that is gone makes way for the next.</summary>
    void Reconsider(Delivery delivery)
    {
        for (var next = delivery; next is not null; next = Successor(next))
        {
            if (Find(next) is not { } message) continue;
            if (message.State == Proto.ActionState.Pending) _ready.Enqueue(next);
            else _parked.Add(next);
            return;
        }
    }

    Delivery? Successor(Delivery gone)
    {
        if (gone.Key is null) return null;
        if (_lines[gone.Key].TryDequeue(out var next)) return next;
        _lines.Remove(gone.Key);
        return null;
    }

    Proto.OutboxMessage? Find(Delivery delivery) =>
        _view.Rows.Find(delivery.Place.Key) is { Exists: true } row ? ActionRows.MessageIn(row) : null;

    void Start(Delivery delivery, TimeSpan now)
    {
        if (Find(delivery) is not { State: Proto.ActionState.Pending } stored)
        {
            Reconsider(delivery);
            return;
        }

        (delivery.Id, delivery.Attempts) = (OutboxSection.IdOf(delivery.Place, stored), delivery.Attempts + 1);
        try
        {
            var message = context.Options.Codec.Decode(ActionRows.PayloadOf(stored.Message));
            var outbox = types.Machine.Actions.OutboxOf(message)
                ?? throw new InvalidOperationException($"This node declares no outbox for {message.GetType()}.");
            // Never disposed: it has no timer, and a handler that has timed out may still use its token.
            var cancellation = new CancellationTokenSource();
            var attempt = new OutboxAttempt(
                context.Self, outbox, message, new OutboxContext(delivery.Id, delivery.Attempts), cancellation.Token);
            _running.Add(new Running(delivery, attempt, cancellation, now + Settings.OutboxTimeout));
            context.Options.Outbox.Send(attempt);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidOperationException)
        {
            Fail(delivery, cause);
        }
    }

    void Succeed(Delivery delivery, object? result)
    {
        try
        {
            var (command, whyNot) = result is null ? default : Encode(result);
            if (whyNot is null)
            {
                _ended.Add((delivery, new DeliveryEnded(delivery.Place, command, null)));
                return;
            }

            // The receiver has acted. During a rolling upgrade the result waits until all members can apply it.
            _unagreed.Add((delivery, result!));
            if (MayWarn())
                context.Log.Warning("node {0}: outbox message {1} is delivered, and its result waits: {2}", context.Id,
                    delivery.Id, QuotedError.WithoutOutcome(whyNot));
        }
        catch (Exception cause) when (cause is PayloadUnwritableException or PayloadUnreadableException
            or InvalidOperationException)
        {
            // The receiver has acted, and a retry would only repeat that and this mistake.
            Fail(delivery, cause, mayRetry: false);
        }
    }

    void Reoffer(TimeSpan now)
    {
        if (_unagreed.Count == 0 || now < _reofferAt) return;
        _reofferAt = now + BetweenOffers;
        var waiting = _unagreed.ToList();
        _unagreed.Clear();
        foreach (var (delivery, result) in waiting)
        {
            if (Find(delivery) is null) Reconsider(delivery);
            else Succeed(delivery, result);
        }
    }

    // It passes the checks of a client's command: in the log, one that a member cannot apply would stop that member.
    (Payload? Command, string? WhyNot) Encode(object result)
    {
        if (!types.IsCommand(result.GetType()) || types.IsRetired(result.GetType()))
            throw NoCommand(result);
        var codec = context.Options.Codec;
        var written = codec.Encode(result, Formats.Actions);
        if (written.Bytes.Length > Settings.MaxCommandSize)
            throw new InvalidOperationException($"The handler's result has {written.Bytes.Length} bytes, and "
                + $"max-command-size allows {Settings.MaxCommandSize}.");
        var offered = node.Upgrades.ForAllMembers(written, codec.Inspect(written));
        return offered.Command?.Bytes.Length > Settings.MaxCommandSize
            ? (null, "In the form that all members read, it exceeds max-command-size.")
            : offered;
    }

    bool MayWarn()
    {
        if (context.Now.Monotonic - _warnedAt < BetweenWarnings) return false;
        _warnedAt = context.Now.Monotonic;
        return true;
    }

    void Fail(Delivery delivery, Exception cause, bool mayRetry = true)
    {
        var (now, isLast) = (context.Now.Monotonic, !mayRetry || delivery.Attempts >= Settings.OutboxMaxAttempts);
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
            _ended.Add((delivery, new DeliveryEnded(delivery.Place, null, $"{failure.Type}: {failure.Message}")));
            return;
        }

        // The jitter, of up to a quarter, keeps messages that failed together from being retried together.
        var doubled = Settings.OutboxBackoffMin.Ticks * Math.Pow(2, Math.Min(delivery.Attempts - 1, 62));
        var jitter = 1 - (((delivery.Place.Index * 7) + delivery.Place.Ordinal + delivery.Attempts) % 16 / 64.0);
        var backoff = new TimeSpan((long)(Math.Min(doubled, Settings.OutboxBackoffMax.Ticks) * jitter));
        _backingOff.Enqueue(delivery, (now + backoff, delivery.Place));
    }

    void Append()
    {
        if (_ended.Count == 0) return;
        // A result may be of a type on which the members have yet to agree.
        node.Upgrades.Agree();
        node.Step(new Propose(
            [.. _ended.Select(ended => new Proposal { Note = ended.Outcome, ProposalId = node.Own.Add(null) })]));
        foreach (var (delivery, _) in _ended)
        {
            delivery.Attempts = 0;
            _appended.Enqueue((node.State.Log.Last.Index, delivery));
        }

        _ended.Clear();
    }

    sealed class Delivery(ActionPlace place, string? key)
    {
        public ActionPlace Place => place;

        public string? Key => key;

        public string Id { get; set; } = "";

        public int Attempts { get; set; }
    }

    sealed record Running(
        Delivery Delivery, OutboxAttempt Attempt, CancellationTokenSource Cancellation, TimeSpan Deadline);
}
