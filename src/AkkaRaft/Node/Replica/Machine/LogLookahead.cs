using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Scans the committed log ahead of the state machine, because later entries can save or forbid work for earlier ones.
/// If a comparison of the replicas has ended, for example, the machine need not capture its state for it.
/// </summary>
/// <param name="knownCommitted">The commit point before an internal restart, which resets the core's.</param>
/// <param name="onNote">Gets each note once, in log order.</param>
internal sealed class LogLookahead(EntryId knownCommitted, Action<MachineNote> onNote)
{
    LogIndex _scanned;
    LogIndex _checksOver;

    public void Annotate(CommittedEntry[] entries, NodeState node)
    {
        var first = entries[0].Index;
        var last = node.Log.Matches(knownCommitted) ? LogIndex.Max(node.CommitIndex, knownCommitted.Index)
            : node.CommitIndex;
        for (var index = LogIndex.Max(_scanned.Next, first); index <= last; index = index.Next)
        {
            if (!node.Log.IsPacked(index)) Scan(node.Log[index]);
        }

        _scanned = LogIndex.Max(_scanned, last);
        if (_checksOver < first) return;
        foreach (ref var next in entries.AsSpan()) next = next with { IsCheckOver = next.Index < _checksOver };
    }

    void Scan(LogEntry entry)
    {
        if (entry is NoteEntry { Note: CheckEnded } || (entry is NoOpEntry noOp && noOp.Seed != 0))
            _checksOver = entry.Index;
        if (entry is NoteEntry { Note: var note }) onNote(note);
    }
}
