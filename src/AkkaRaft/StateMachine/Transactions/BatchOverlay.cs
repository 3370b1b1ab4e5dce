using System.Runtime.InteropServices;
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
    readonly Dictionary<LogIndex, SessionPart> _sessions = [];

    // The commands outside the range of their session, which follow a gap or a retry.
    readonly HashSet<(LogIndex Session, long Sequence)> _strays = [];
    readonly HashSet<string> _timers = [];
    readonly HashSet<ActionOrdinal> _deliveries = [];

    public void Add(OverlayPart transaction)
    {
        if (transaction.Stamp is { } stamp) Add(stamp);
        if (transaction.Cause is TimerFired fired) _timers.Add(fired.Name);
        if (transaction.Cause is DeliveryEnded ended) _deliveries.Add(ended.Message);
        if (transaction.Timers is { } timers) _timers.UnionWith(timers);
    }

    /// <summary>Whether a command's handler must run: no copy of it has, and its session still wants it.</summary>
    public bool IsNew(SessionStamp stamp, LogMoment moment)
    {
        if (!_sessions.TryGetValue(stamp.Session, out var session))
            return state.Sessions.IsNew(stamp, ReplicatedState.ClockAt(moment));
        if (stamp.Sequence >= session.First && stamp.Sequence <= session.Last) return false;
        if (_strays.Contains((stamp.Session, stamp.Sequence))) return false;
        // A preceding command has renewed the session.
        var lowest = Math.Max(session.LowestUnanswered, stamp.LowestUnanswered);
        return state.Sessions.IsNew(stamp with { LowestUnanswered = lowest }, state.Clock);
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
        _sessions.Clear();
        _strays.Clear();
        _timers.Clear();
        _deliveries.Clear();
    }

    void Add(SessionStamp stamp)
    {
        ref var session = ref CollectionsMarshal.GetValueRefOrAddDefault(_sessions, stamp.Session, out var isKnown);
        if (!isKnown) session = new SessionPart(stamp.Sequence, stamp.Sequence, 0);
        else if (stamp.Sequence == session.Last + 1) session.Last++;
        else _strays.Add((stamp.Session, stamp.Sequence));
        session.LowestUnanswered = Math.Max(session.LowestUnanswered, stamp.LowestUnanswered);
    }

    /// <summary>A range of a session's commands, and the highest number that all its commands have reported.</summary>
    record struct SessionPart(long First, long Last, long LowestUnanswered);
}
