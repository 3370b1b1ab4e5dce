namespace AkkaRaft.Node;

/// <summary>The groups of one process whose nodes are in standby, or cannot tell yet.</summary>
/// <remarks>
/// Once one group has migrated, the old build of the whole process cannot start. So no group may migrate while another
/// could still turn out to need that build.
/// </remarks>
internal sealed class ProcessRehearsals
{
    readonly Lock _lock = new();
    readonly SortedDictionary<string, bool> _hasPassed = new(StringComparer.Ordinal);

    /// <param name="group">The group.</param>
    /// <param name="hasPassed">Null if its node is known not to be in standby, or has stopped.</param>
    public void Report(GroupId group, bool? hasPassed)
    {
        lock (_lock)
        {
            if (hasPassed is { } passed) _hasPassed[group.Value] = passed;
            else _hasPassed.Remove(group.Value);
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
