using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Actions;

/// <summary>Decides which of the messages that are ready may start. Each outbox has its own slots.</summary>
/// <param name="slots">Of each outbox.</param>
internal sealed class DeliveryLanes<T>(int slots) where T : class
{
    // Ordered, so that a simulation repeats.
    readonly OrderedDictionary<Type, (Queue<T> Ready, HashSet<T> Started)> _lanes = [];
    readonly Queue<T> _exclusive = [];
    T? _runsAlone;

    public void Add(Type outbox, T message)
    {
        if (!_lanes.TryGetValue(outbox, out var lane)) _lanes.Add(outbox, lane = ([], []));
        lane.Ready.Enqueue(message);
    }

    /// <summary>It goes before all others, and runs while no other does.</summary>
    public void AddExclusive(T message) => _exclusive.Enqueue(message);

    /// <summary>The message holds its slot until <see cref="Release"/>.</summary>
    public bool TryStart([NotNullWhen(true)] out T? message)
    {
        message = null;
        if (_runsAlone is not null) return false;
        if (_exclusive.Count > 0)
        {
            if (_lanes.Values.All(lane => lane.Started.Count == 0)) message = _runsAlone = _exclusive.Dequeue();
            return message is not null;
        }

        foreach (var (ready, started) in _lanes.Values)
        {
            if (started.Count >= slots || !ready.TryDequeue(out message)) continue;
            started.Add(message);
            return true;
        }

        return false;
    }

    public void Release(T message)
    {
        if (_runsAlone == message) _runsAlone = null;
        foreach (var (_, started) in _lanes.Values) started.Remove(message);
    }
}
