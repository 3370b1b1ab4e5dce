namespace AkkaRaft.Node;

/// <summary>
/// Reads and snapshots that the node itself requests from the core. Each ends with one effect, which is passed to its
/// callback inside a step. Their ids are negative; those of clients' reads are positive.
/// </summary>
internal sealed class OwnRequests(ActiveNode node)
{
    readonly Dictionary<long, Action<Effect>> _callbacks = [];
    long _lastId;

    /// <summary>A linearizable read on any node. It ends with ReadReady or ReadRefused.</summary>
    public void Read(Action<Effect> onEnded) => node.Step(new Read([Add(onEnded)]) { Anywhere = true });

    /// <summary>Finds or takes a snapshot that covers an index. The callback gets null if that fails.</summary>
    public void Snapshot(LogIndex atLeast, Action<StoredSnapshot?>? onEnded = null) =>
        node.Step(new RequestSnapshot(Add(ended => onEnded?.Invoke(((SnapshotRequestEnded)ended).Snapshot)), atLeast));

    public void OnEnded(long id, Effect outcome)
    {
        if (_callbacks.Remove(id, out var callback)) callback(outcome);
    }

    long Add(Action<Effect> onEnded)
    {
        _callbacks.Add(--_lastId, onEnded);
        return _lastId;
    }
}
