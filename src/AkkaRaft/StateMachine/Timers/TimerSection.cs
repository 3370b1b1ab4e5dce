using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The part of the replicated state that holds the timers, indexed by name and by due time.</summary>
internal sealed class TimerSection : IStateSection
{
    RowTree _all = new();
    RowTree _byClock = new();
    RowTree _byWall = new();
    ulong _checksum;
    TimerView? _view;

    public string Name => "timers";

    public TimerView View => _view ??= new TimerView(_all.Freeze(), _byClock.Freeze(), _byWall.Freeze(), _checksum);

    /// <summary>One command of each type in the restored snapshot, to check that it has a handler.</summary>
    public Dictionary<string, Proto.Payload> Restored { get; } = [];

    /// <summary>The key in the due-time index: the due time (8 bytes), the index that set it (8), its name.</summary>
    public static byte[] DueKey(ReadOnlySpan<byte> name, Proto.Timer timer)
    {
        var key = new byte[16 + name.Length];
        BinaryPrimitives.WriteInt64BigEndian(key, timer.Due);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(8), timer.SetAt);
        name.CopyTo(key.AsSpan(16));
        return key;
    }

    public static long DueOf(Row indexed) => BinaryPrimitives.ReadInt64BigEndian(indexed.Key);

    public static TimerFired FiringOf(Row indexed) => new(Encoding.UTF8.GetString(indexed.Key[16..]),
        new LogIndex(BinaryPrimitives.ReadInt64BigEndian(indexed.Key[8..])), DueOf(indexed));

    /// <summary>A periodic timer fires only once for all the periods that it has missed.</summary>
    public static void MoveToNextPeriod(Proto.Timer timer, TimeSpan clock) =>
        timer.Due += ((Math.Max(0, clock.Ticks - timer.Due) / timer.Period) + 1) * timer.Period;

    /// <summary>Replaces the timer of this name; null removes it.</summary>
    public void Set(ReadOnlySpan<byte> name, Proto.Timer? timer)
    {
        _view = null;
        var old = timer is null ? _all.Remove(name) : _all.Put(ActionRows.Of(name, timer));
        if (old.Exists && ActionRows.TimerIn(old) is var replaced)
        {
            IndexOf(replaced).Remove(DueKey(name, replaced));
            _checksum ^= HashOf(name, replaced);
        }

        if (timer is not null) Index(name, timer);
    }

    /// <summary>A copy of the timer that a firing is for; null if the firing is obsolete.</summary>
    public Proto.Timer? Find(TimerFired fired) =>
        _all.Find(Encoding.UTF8.GetBytes(fired.Name)) is { Exists: true } row
        && ActionRows.TimerIn(row) is { State: Proto.ActionState.Pending } timer
        && timer.SetAt == fired.SetAt.Value && timer.Due == fired.Due ? timer : null;

    /// <summary>Consumes one firing. For a handler that fails, see <see cref="TimerRetries"/>.</summary>
    /// <returns>Its command; null if the firing is obsolete.</returns>
    public Payload? Fire(TimerFired fired, TimeSpan clock)
    {
        if (Find(fired) is not { } timer) return null;
        // Retries do not move the schedule of a periodic timer.
        (timer.Due, timer.Postponed, timer.Failures) = (timer.Due - timer.Postponed, 0, 0);
        if (timer.Period > 0) MoveToNextPeriod(timer, clock);
        Set(Encoding.UTF8.GetBytes(fired.Name), timer.Period > 0 ? timer : null);
        return ActionRows.PayloadOf(timer.Command);
    }

    /// <summary>Suspends timers after a restore or a recovery, until an operator releases them.</summary>
    public void Hold()
    {
        foreach (var row in View.All.Scan())
        {
            if (ActionRows.TimerIn(row) is not { IsNeverHeld: false } timer) continue;
            timer.State = Proto.ActionState.Held;
            Set(row.Key, timer);
        }
    }

    /// <returns>How many timers the operator's order to resume or drop them selected.</returns>
    public long ApplyOrder(ActionOrder order)
    {
        var selected = 0L;
        foreach (var row in order.Selection.Name is { } name
            ? [_all.Find(Encoding.UTF8.GetBytes(name))] : View.All.Scan())
        {
            if (!row.Exists) continue;
            var timer = ActionRows.TimerIn(row);
            if (order.Selection.Name is null && (RaftActionState)timer.State != order.Selection.State) continue;
            (timer.State, timer.Failures) = (Proto.ActionState.Pending, 0);
            Set(row.Key, order.Drops ? null : timer);
            selected++;
        }

        return selected;
    }

    public SectionImage Capture() => ActionRows.Image(View.All);

    public void Reset(ReplicatedState state)
    {
        (_all, _byClock, _byWall, _checksum, _view) = (new(), new(), new(), 0, null);
        Restored.Clear();
    }

    public void Restore(ReadOnlySpan<byte> message)
    {
        _view = null;
        foreach (var row in ActionRows.In(Parser<Proto.SavedRows>.Read(message)))
        {
            var timer = ActionRows.TimerIn(row);
            _all.Put(row);
            Index(row.Key, timer);
            Restored.TryAdd(timer.Command.Manifest, timer.Command);
        }
    }

    // The hash omits the command, whose type may differ by build. A different command shows in the state once it fires.
    static ulong HashOf(ReadOnlySpan<byte> name, Proto.Timer timer) => XxHash3.HashToUInt64(
        MemoryMarshal.AsBytes<long>(
            [timer.SetAt, timer.Due, timer.Period, (long)timer.State, timer.IsWall ? 1 : 0, timer.IsNeverHeld ? 1 : 0]),
        (long)XxHash3.HashToUInt64(name));

    RowTree IndexOf(Proto.Timer timer) => timer.IsWall ? _byWall : _byClock;

    void Index(ReadOnlySpan<byte> name, Proto.Timer timer)
    {
        _checksum ^= HashOf(name, timer);
        if (timer.State == Proto.ActionState.Pending) IndexOf(timer).Put(Row.Of(DueKey(name, timer), Row.NoValue, []));
    }
}

/// <summary>An immutable view of the timers.</summary>
/// <param name="All">All timers, by name.</param>
/// <param name="ByClock">The pending ones that wait for the group clock, by <see cref="TimerSection.DueKey"/>.</param>
/// <param name="ByWall">The pending ones that wait for a wall-clock time.</param>
/// <param name="Checksum">Kept up to date with each change, so that a state check need not read the timers.</param>
internal sealed record TimerView(RowTree.Frozen All, RowTree.Frozen ByClock, RowTree.Frozen ByWall, ulong Checksum)
{
    public bool NeedsClock => ByClock.Count > 0;
}
