using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Scans the committed log ahead of the state machine, and annotates entries with what later ones record about them:
/// that a command's handler threw, or that a comparison of the replicas has ended.
/// </summary>
/// <param name="knownCommitted">The commit point before an internal restart, which resets the core's.</param>
internal sealed class LogLookahead(EntryId knownCommitted)
{
    readonly Dictionary<LogIndex, CommandFailure> _recorded = [];
    LogIndex _scanned;
    LogIndex _checksOver;

    /// <summary>The last check that a replay of the scanned entries would verify.</summary>
    public CheckEnded? LastCheck { get; private set; }

    public void Annotate(CommittedEntry[] entries, NodeState node)
    {
        var first = entries[0].Entry.Index;
        var last = node.Log.Matches(knownCommitted) ? LogIndex.Max(node.CommitIndex, knownCommitted.Index)
            : node.CommitIndex;
        // A snapshot has replaced the entries that were scanned.
        if (_scanned < first) _recorded.Clear();
        for (var index = LogIndex.Max(_scanned.Next, first); index <= last; index = index.Next)
        {
            if (!node.Log.IsPacked(index)) Scan(node.Log[index], first);
        }

        _scanned = LogIndex.Max(_scanned, last);
        if (_recorded.Count == 0 && _checksOver < first) return;

        foreach (ref var next in entries.AsSpan())
        {
            _recorded.Remove(next.Entry.Index, out var failure);
            next = next with { Recorded = failure, IsCheckOver = next.Entry.Index < _checksOver };
        }
    }

    void Scan(LogEntry entry, LogIndex first)
    {
        switch (entry)
        {
            case NoteEntry { Note: FailureRecord record }:
                foreach (var failed in record.Commands.Where(failed => failed.Index >= first))
                    _recorded[failed.Index] = failed.Failure;
                break;
            case NoteEntry { Note: CheckEnded ended }:
                (_checksOver, LastCheck) = (entry.Index, ended.Superseding(LastCheck));
                break;
            case NoOpEntry noOp when noOp.Seed != 0:
                _checksOver = entry.Index;
                break;
        }
    }
}
