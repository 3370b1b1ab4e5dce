namespace AkkaRaft.Node;

/// <summary>How far a group's node is with the trial of its build.</summary>
internal enum Rehearsal
{
    /// <summary>The node is known not to be in standby, or has stopped.</summary>
    NotNeeded,

    /// <summary>The node has not passed its trial, or cannot tell yet whether it needs one.</summary>
    Pending,

    Passed,
}

/// <summary>The groups of one process whose nodes are in standby, or cannot tell yet.</summary>
/// <remarks>
/// Once one group has migrated, the old build of the whole process cannot start. So no group may migrate while another
/// could still turn out to need that build.
/// </remarks>
internal sealed class ProcessRehearsals
{
    readonly Lock _lock = new();
    readonly SortedDictionary<string, bool> _hasPassed = new(StringComparer.Ordinal);

    public void Report(GroupId group, Rehearsal rehearsal)
    {
        lock (_lock)
        {
            if (rehearsal == Rehearsal.NotNeeded) _hasPassed.Remove(group.Value);
            else _hasPassed[group.Value] = rehearsal == Rehearsal.Passed;
        }
    }

    public bool HasOthers(GroupId except)
    {
        lock (_lock) return _hasPassed.Count > (_hasPassed.ContainsKey(except.Value) ? 1 : 0);
    }

    public string? Unfinished(GroupId except)
    {
        lock (_lock) return _hasPassed.FirstOrDefault(group => !group.Value && group.Key != except.Value).Key;
    }
}
