using System.Collections;

namespace AkkaRaft.StateMachine;

/// <summary>
/// A ring buffer of which recent commands changed this replica's state. A failure record follows its commands by about
/// as many entries as a leader keeps pending, so a short history covers nearly all of them.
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

    /// <summary>Called after a restore: a snapshot does not record which of its commands wrote.</summary>
    public void Forget(LogIndex upTo) => _unknownUpTo = upTo;

    /// <returns>Null if that is no longer known.</returns>
    public bool? HasWritten(LogIndex command, LogIndex now) => command <= _unknownUpTo || now - command >= Entries
        ? null
        : _hasWritten?[(int)(command.Value % Entries)] ?? false;
}
