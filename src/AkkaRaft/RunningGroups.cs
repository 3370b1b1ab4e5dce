namespace AkkaRaft;

/// <summary>The groups started in one actor system, and callers waiting for others. Thread-safe.</summary>
internal sealed class RunningGroups
{
    readonly string _system;
    readonly Lock _changing = new();
    readonly Dictionary<GroupId, TaskCompletionSource<RaftGroup>> _awaited = [];

    ImmutableDictionary<GroupId, RaftGroup> _groups = ImmutableDictionary<GroupId, RaftGroup>.Empty;
    bool _ended;

    public RunningGroups(string system, Task ended)
    {
        _system = system;
        _ = ended.ContinueWith(_ => End(), TaskScheduler.Default);
    }

    /// <summary>Whether the group was started, even if it has stopped since.</summary>
    public bool Knows(GroupId name) => Volatile.Read(ref _groups).ContainsKey(name);

    public void Add(GroupId name, RaftGroup group)
    {
        lock (_changing)
        {
            Volatile.Write(ref _groups, _groups.Add(name, group));
            if (_awaited.Remove(name, out var awaited)) awaited.SetResult(group);
        }
    }

    public IReadOnlyList<GroupId> WithAutoJoin(GroupId except) => [.. Volatile.Read(ref _groups)
        .Where(group => group.Key != except && group.Value.Settings.AutoJoin).Select(group => group.Key)
        .OrderBy(id => id.Value, StringComparer.Ordinal)];

    /// <summary>The nodes that were started, by group.</summary>
    public IReadOnlyList<HostedNode> Nodes() => [.. Volatile.Read(ref _groups).Values.Select(group => group.Settings)
        .Select(settings => new HostedNode(settings.ClusterId, settings.GroupId, settings.NodeId))
        .OrderBy(node => node.Group.Value, StringComparer.Ordinal)];

    public RaftGroup Get(GroupId name) =>
        Volatile.Read(ref _groups).TryGetValue(name, out var group) && Runs(group) ? group : throw NotRunning(name);

    public Task<RaftGroup> WhenStarted(GroupId name, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested) return Task.FromCanceled<RaftGroup>(cancellationToken);
        lock (_changing)
        {
            if (_groups.TryGetValue(name, out var group) && Runs(group)) return Task.FromResult(group);
            if (group is not null || _ended) return Task.FromException<RaftGroup>(NotRunning(name));
            if (!_awaited.TryGetValue(name, out var awaited))
                _awaited[name] = awaited = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return awaited.Task.WaitAsync(cancellationToken);
        }
    }

    void End()
    {
        lock (_changing)
        {
            _ended = true;
            foreach (var (name, awaited) in _awaited)
            {
                awaited.SetException(NotRunning(name));
                _ = awaited.Task.Exception;   // observed, even if all waits were cancelled
            }

            _awaited.Clear();
        }
    }

    static bool Runs(RaftGroup group) => !group.WhenStopped.IsCompleted;

    GroupNotRunningException NotRunning(GroupId name)
    {
        var groups = Volatile.Read(ref _groups);
        ImmutableArray<GroupId> running =
            [.. groups.Where(group => Runs(group.Value)).Select(group => group.Key)
                .OrderBy(id => id.Value, StringComparer.Ordinal)];
        var others = running.IsEmpty
            ? "No group runs there."
            : $"Running there: {string.Join(", ", running.Select(id => $"\"{id}\""))}.";
        if (_ended)
        {
            return new GroupNotRunningException(
                $"Group \"{name}\" does not run: actor system \"{_system}\" has terminated. Nothing was sent.", name,
                running);
        }

        if (!groups.TryGetValue(name, out var stopped))
        {
            return new GroupNotRunningException(
                $"Group \"{name}\" was not started in actor system \"{_system}\". {others} Nothing was sent. Ask for "
                + "one that runs, start this one with Raft.Start, or await Raft.WhenStarted if it is about to be.",
                name, running);
        }

        var cause = stopped.WhenStopped.Result.Cause;
        var why = cause is null ? "." : $": {QuotedError.WithoutOutcome(cause.Message)}";
        return new GroupNotRunningException(
            $"Group \"{name}\" has stopped in actor system \"{_system}\"{why} {others} Nothing was sent. To start its "
            + "node again, make a new actor system; the group's nodes in other processes may continue.", name, running,
            cause);
    }
}
