namespace AkkaRaft.Node;

/// <summary>Limits the unapplied commands in the log of a deterministic group, by the time of their handlers.</summary>
/// <remarks>
/// Such a group runs a handler when its entry is committed, and an entry cannot be withdrawn. So the other commands
/// wait before the log, where the leader can still refuse them.
/// </remarks>
internal sealed class ApplyWindow
{
    /// <summary>Much longer than a round of replication, so that the state machine does not run dry.</summary>
    static readonly TimeSpan Size = TimeSpan.FromMilliseconds(250);

    TimeSpan _used;

    /// <summary>Whether the command may enter. Those before it must leave it most of its caller's time.</summary>
    public bool HasRoomFor(PendingRequest command) =>
        _used < Size && (!command.Deadline.IsSet || 4 * _used.Ticks <= command.Deadline.Within.Ticks);

    /// <summary>How many entries fill a window if each takes this time; at least one.</summary>
    public static int EntriesOf(TimeSpan each) => (int)Math.Max(1, Size.Ticks / Math.Max(1, each.Ticks));

    public void Enter(PendingRequest command)
    {
        command.WindowShare = command.Cost?.ApplyTime ?? default;
        _used += command.WindowShare;
    }

    public void Leave(PendingRequest command)
    {
        _used -= command.WindowShare;
        command.WindowShare = default;
    }
}
