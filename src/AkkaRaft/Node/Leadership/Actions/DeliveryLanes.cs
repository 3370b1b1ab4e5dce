using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Node;

/// <summary>Decides which ready outbox messages may start. Each outbox has its own concurrency limit.</summary>
/// <param name="slotsOf">Gives the limit of an outbox.</param>
internal sealed class DeliveryLanes<T>(Func<Type, int> slotsOf) where T : class
{
    // Ordered, so that a simulation is deterministic.
    readonly OrderedDictionary<Type, Lane> _lanes = [];
    readonly Queue<T> _exclusive = [];
    T? _runsAlone;

    /// <summary>Queues a message. Suspects may have crashed leaders, so an outbox runs one at a time.</summary>
    public void Add(Type outbox, T message, bool isSuspect)
    {
        if (!_lanes.TryGetValue(outbox, out var lane)) _lanes.Add(outbox, lane = new Lane(slotsOf(outbox)));
        (isSuspect ? lane.Suspects : lane.Ready).Enqueue(message);
    }

    /// <summary>Queues a message that has priority over all others, and runs alone.</summary>
    public void AddExclusive(T message) => _exclusive.Enqueue(message);

    /// <summary>Takes the next message that may start. It counts as running until it is released.</summary>
    public bool TryStart([NotNullWhen(true)] out T? message)
    {
        message = null;
        if (_runsAlone is not null) return false;
        if (_exclusive.Count > 0)
        {
            if (_lanes.Values.All(lane => lane.Started.Count == 0)) message = _runsAlone = _exclusive.Dequeue();
            return message is not null;
        }

        foreach (var lane in _lanes.Values)
        {
            if (lane.Started.Count >= lane.Slots) continue;
            if (lane.Suspect is null && lane.Suspects.TryDequeue(out message)) lane.Suspect = message;
            else if (!lane.Ready.TryDequeue(out message)) continue;
            lane.Started.Add(message);
            return true;
        }

        return false;
    }

    public void Release(T message)
    {
        if (_runsAlone == message) _runsAlone = null;
        foreach (var lane in _lanes.Values)
        {
            if (lane.Started.Remove(message) && lane.Suspect == message) lane.Suspect = null;
        }
    }

    sealed class Lane(int slots)
    {
        public int Slots => slots;

        public Queue<T> Ready { get; } = [];

        public Queue<T> Suspects { get; } = [];

        public HashSet<T> Started { get; } = [];

        public T? Suspect { get; set; }
    }
}
