using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// The commands that a committed <see cref="FailureRecord"/> lists, until they go to the state machine. Their callers
/// were told that they failed, so the machine must skip them, even if this build has fixed the handler.
/// </summary>
internal sealed class RecordedFailures
{
    readonly SortedDictionary<LogIndex, CommandFailure> _failures = [];

    public void Add(FailureRecord record)
    {
        foreach (var failed in record.Commands) _failures[failed.Index] = failed.Failure;
    }

    public void Annotate(CommittedEntry[] entries)
    {
        while (_failures.Count > 0 && _failures.First() is var (index, failure) && index <= entries[^1].Index)
        {
            _failures.Remove(index);
            // An earlier command has gone to the machine already, or a snapshot has replaced it.
            if (index - entries[0].Index is >= 0 and var place)
                entries[place] = entries[place] with { Recorded = failure };
        }
    }
}
