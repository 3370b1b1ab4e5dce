using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>What a transaction means for the <see cref="BatchOverlay"/>; the default for a skipped one.</summary>
/// <param name="Stamp">Its client's command.</param>
/// <param name="Cause">The firing or delivery that it consumes.</param>
/// <param name="Timers">The timers that it sets or cancels.</param>
internal readonly record struct OverlayPart(SessionStamp? Stamp, MachineNote? Cause, List<string>? Timers)
{
    public static OverlayPart Of(SessionStamp? stamp, Transaction transaction)
    {
        if (transaction.IsSkipped) return default;
        List<string>? timers = null;
        foreach (var write in transaction.Writes)
        {
            if (write.Kind is Proto.WriteKind.SetTimer or Proto.WriteKind.CancelTimer)
                (timers ??= []).Add(Encoding.UTF8.GetString(write.Key));
        }

        return new OverlayPart(stamp, transaction.Cause, timers);
    }
}

/// <summary>
/// Sessions, timers and outbox as they will be after the transactions that precede a command and are not applied yet.
/// Handlers cannot read these, so unlike the tables they are never changed and rolled back.
/// </summary>
internal sealed class BatchOverlay(ReplicatedState state)
{
    readonly Dictionary<LogIndex, long> _lowestUnanswered = [];
    readonly HashSet<(LogIndex Session, long Sequence)> _commands = [];
    readonly HashSet<string> _timers = [];
    readonly HashSet<ActionOrdinal> _deliveries = [];

    public void Add(OverlayPart transaction)
    {
        if (transaction.Stamp is var (session, sequence, lowest))
        {
            _commands.Add((session, sequence));
            _lowestUnanswered[session] = Math.Max(lowest, _lowestUnanswered.GetValueOrDefault(session));
        }

        if (transaction.Cause is TimerFired fired) _timers.Add(fired.Name);
        if (transaction.Cause is DeliveryEnded ended) _deliveries.Add(ended.Message);
        if (transaction.Timers is { } timers) _timers.UnionWith(timers);
    }

    /// <summary>Whether a command's handler must run: no copy of it has, and its session still wants it.</summary>
    public bool IsNew(SessionStamp stamp, LogMoment moment)
    {
        if (!_lowestUnanswered.TryGetValue(stamp.Session, out var lowest))
            return state.Sessions.IsNew(stamp, ReplicatedState.ClockAt(moment));
        // A preceding command has renewed the session.
        return !_commands.Contains((stamp.Session, stamp.Sequence)) && state.Sessions.IsNew(
            stamp with { LowestUnanswered = Math.Max(lowest, stamp.LowestUnanswered) }, state.Clock);
    }

    /// <summary>
    /// The timer of a firing; null if that is obsolete. A firing is derived from an applied state, so any later change
    /// of its timer makes it obsolete.
    /// </summary>
    public Proto.Timer? Find(TimerFired fired) => _timers.Contains(fired.Name) ? null : state.Timers.Find(fired);

    /// <summary>The message of a delivery's outcome; null if that is obsolete.</summary>
    public Proto.OutboxMessage? Find(DeliveryEnded ended) =>
        _deliveries.Contains(ended.Message) ? null : state.Outbox.Find(ended);

    public void Clear()
    {
        _lowestUnanswered.Clear();
        _commands.Clear();
        _timers.Clear();
        _deliveries.Clear();
    }
}
