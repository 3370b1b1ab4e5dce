using System.Collections;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A ring buffer of which recent commands changed this replica's state, for when a <see cref="FailureRecord"/> says
/// that they failed on the leader. That log entry follows them by about as many entries as a leader keeps pending, so a
/// short ring suffices.
/// </summary>
/// <remarks>
/// The node also reads it, on its own thread, for commands that the machine has reported as applied. Their bits do not
/// change until the ring wraps around, so the node passes the last index that it has given to the machine as "now".
/// </remarks>
internal sealed class RecentWrites
{
    const int Entries = 1 << 16;

    BitArray? _hasWritten;
    LogIndex _unknownUpTo;

    public void Record(LogIndex command, bool hasWritten)
    {
        if (hasWritten) _hasWritten ??= new BitArray(Entries);
        _hasWritten?.Set((int)(command.Value % Entries), hasWritten);
    }

    /// <summary>Marks restored entries as unknown: a snapshot does not record which commands wrote.</summary>
    public void Forget(LogIndex upTo) => _unknownUpTo = upTo;

    /// <returns>Whether the command changed the state; null if that is no longer known.</returns>
    public bool? HasWritten(LogIndex command, LogIndex now) => command <= _unknownUpTo || now - command >= Entries
        ? null
        : _hasWritten?[(int)(command.Value % Entries)] ?? false;
}
