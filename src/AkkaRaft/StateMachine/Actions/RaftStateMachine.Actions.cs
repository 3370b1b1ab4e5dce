using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <content>Timers, outboxes and change feeds. <see cref="ActionScope"/> has their logic.</content>
public abstract partial class RaftStateMachine
{
    /// <summary>
    /// The feed position of the current state, for a query's answer: a reader that has this state continues with
    /// exactly the changes after it.
    /// </summary>
    /// <exception cref="InvalidOperationException">A command handler is running.</exception>
    protected ChangePosition FeedPosition => Scope.Entry is null
        ? new ChangePosition(Visible.History, new ActionOrdinal(Position.Applied.Value, int.MaxValue))
        : throw Misuse.Error("FeedPosition was read in a command handler. Read it in a query.");

    /// <summary>
    /// Revisions (like log indexes, but not reused after a restore), and the last restore or recovery.
    /// </summary>
    protected GroupHistory GroupHistory =>
        new(Visible.History, Visible.HistoryStart, Scope.Entry?.Index ?? Position.Applied);

    /// <summary>
    /// Declares, in the constructor, that the handlers withhold something for a time after a restore or recovery. While
    /// that lasts, <c>akkaraft holds</c>, <c>explain</c> and the leader's health check show it.
    /// </summary>
    /// <remarks>It only reports the wait, which the handlers keep by <see cref="GroupHistory.RestoredAt"/>.</remarks>
    /// <param name="duration">How long, on the group clock; at most a year.</param>
    /// <param name="subject">What is withheld, such as "all locks". Anonymous callers may see it.</param>
    /// <param name="reason">Why, as a sentence.</param>
    /// <exception cref="InvalidOperationException">The machine has already declared a wait.</exception>
    protected void ReportWaitAfterRestore(TimeSpan duration, string subject, string reason)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, TimeSpan.FromDays(365));
        ArgumentException.ThrowIfNullOrWhiteSpace(subject);
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        Definition.ToRegister("The wait after a restore").Actions
            .AddWait(new RaftRestoreWait(QuotedError.Short(subject), QuotedError.Short(reason), duration));
    }

    /// <summary>Declares a change feed, in the constructor (docs/change-feeds.md).</summary>
    /// <typeparam name="T">The type of the changes, or their abstract base type.</typeparam>
    /// <param name="name">The name under which it is stored and read.</param>
    /// <exception cref="ArgumentException">The name is already declared.</exception>
    protected ChangeFeed<T> ChangeFeed<T>(string name) where T : notnull
    {
        Definition.ToRegister($"The feed \"{name}\"").Actions.AddFeed(name, typeof(T));
        return new ChangeFeed<T>(Actions, name);
    }

    /// <summary>Declares an outbox, in the constructor (docs/outbox.md). Each node needs a handler for it.</summary>
    /// <typeparam name="T">The type of the messages, or their abstract base type.</typeparam>
    /// <param name="onFailure">Runs like a command handler, with the last error, when a message has used up its
    /// attempts. The message is kept for an operator, who may retry it.</param>
    /// <exception cref="ArgumentException">Another outbox accepts such messages.</exception>
    protected Outbox<T> Outbox<T>(Action<T, string>? onFailure = null) where T : notnull
    {
        Definition.ToRegister($"The outbox of {typeof(T)}").Actions.AddOutbox(onFailure);
        return new Outbox<T>(Actions);
    }

    /// <summary>
    /// Sets a timer from a handler: its command is applied exactly once, when the delay has passed on the group clock
    /// (docs/timers.md). Like all changes of timers, this is discarded if the running command fails.
    /// </summary>
    /// <param name="delay">Zero or less fires as soon as possible.</param>
    /// <param name="name">The timer's name. An existing timer of that name is replaced.</param>
    /// <param name="command">A command with a handler in this machine. It is serialized at once.</param>
    /// <param name="holdAfterRestore">Whether it waits for an operator after a restore or a recovery.</param>
    /// <exception cref="InvalidOperationException">No command handler or migration step is running.</exception>
    /// <exception cref="ArgumentException">The command has no handler, or more than 64 KiB.</exception>
    protected void After(TimeSpan delay, string name, object command, bool holdAfterRestore = true)
    {
        // InfiniteTimeSpan is -1 ms, and would fire at once.
        if (delay == Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(delay), $"The timer \"{name}\" has an infinite delay. For a "
                + "timer that must never fire, call CancelTimer.");
        Actions.SetTimer(name, command, holdAfterRestore, delay);
    }

    /// <summary>Sets a timer that fires when the wall clocks of a majority of the voters have reached a time.</summary>
    /// <param name="time">A time in the past fires as soon as possible.</param>
    /// <param name="name">The timer's name. An existing timer of that name is replaced.</param>
    /// <param name="command">A command with a handler in this machine. It is serialized at once.</param>
    /// <param name="holdAfterRestore">Whether it waits for an operator after a restore or a recovery.</param>
    /// <inheritdoc cref="After" path="/exception" />
    protected void At(DateTimeOffset time, string name, object command, bool holdAfterRestore = true) =>
        Actions.SetTimer(name, command, holdAfterRestore, at: time);

    /// <inheritdoc cref="At(DateTimeOffset, string, object, bool)" />
    /// <remarks>The time must be UTC: any other would be converted by the time zone of the node that runs the
    /// handler.</remarks>
    protected void At(DateTime time, string name, object command, bool holdAfterRestore = true) =>
        At(time.Kind == DateTimeKind.Utc ? new DateTimeOffset(time) : throw new ArgumentException(
            $"The time of the timer \"{name}\" is not UTC, and the nodes' time zones may differ. Pass a "
            + "DateTimeOffset, or a DateTime of the kind Utc.", nameof(time)), name, command, holdAfterRestore);

    /// <summary>Sets a periodic timer, which runs until it is canceled. Missed periods cause one firing.</summary>
    /// <param name="period">At least 10 ms.</param>
    /// <param name="name">The timer's name. A timer of that name is replaced, so its period begins again.</param>
    /// <param name="command">A command with a handler in this machine. It is serialized at once.</param>
    /// <param name="holdAfterRestore">Whether it waits for an operator after a restore or a recovery.</param>
    /// <inheritdoc cref="After" path="/exception" />
    protected void Every(TimeSpan period, string name, object command, bool holdAfterRestore = true)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(period, TimeSpan.FromMilliseconds(10));
        Actions.SetTimer(name, command, holdAfterRestore, period, repeats: true);
    }

    /// <summary>Cancels a timer, if there is one. It does not fire after the running command.</summary>
    /// <param name="name">Its name.</param>
    /// <exception cref="InvalidOperationException">No command handler or migration step is running.</exception>
    protected void CancelTimer(string name) => Actions.CancelTimer(name);
}
