using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Storage;

/// <summary>
/// Sends requests to a snapshot-store plug-in, one at a time. The plug-in replies to each exactly once, at the latest
/// after its circuit breaker's call-timeout.
/// </summary>
internal sealed class SnapshotPlugin(IActorRef plugin, IActorRef self, SnapshotOptions options, StoreTimer schedule)
{
    readonly Queue<(object Request, Action<object> OnAnswer)> _waiting = new();

    Action<object>? _inFlight;
    bool _closed;

    public bool IsBusy => _inFlight is not null;

    /// <summary>Saves a row. It may have been stored even if this fails.</summary>
    public void Save(string id, long number, object row, Action<Exception?> done) => Ask(
        new SaveSnapshot(new SnapshotMetadata(id, number, options.Time.GetUtcNow().UtcDateTime), row),
        answer => done((answer as SaveSnapshotFailure)?.Cause));

    /// <summary>Loads the row with the highest number up to <paramref name="upTo"/>, if any.</summary>
    public void Load(string id, long upTo, Action<SelectedSnapshot?, Exception?> done) => Ask(
        new LoadSnapshot(id, new SnapshotSelectionCriteria(upTo, DateTime.MaxValue), upTo),
        answer => done((answer as LoadSnapshotResult)?.Snapshot, (answer as LoadSnapshotFailed)?.Cause));

    public void DeleteTo(string id, long upTo, Action<Exception?> done) => Ask(
        new DeleteSnapshots(id, new SnapshotSelectionCriteria(upTo, DateTime.MaxValue)),
        answer => done((answer as DeleteSnapshotsFailure)?.Cause));

    /// <inheritdoc cref="ISlots.Close" />
    public void Close()
    {
        _closed = true;
        _waiting.Clear();
    }

    /// <inheritdoc cref="ISlots.OnMessage" />
    public bool OnMessage(object message)
    {
        if (message is not (SaveSnapshotSuccess or SaveSnapshotFailure or LoadSnapshotResult or LoadSnapshotFailed
            or DeleteSnapshotsSuccess or DeleteSnapshotsFailure)
            || _inFlight is not { } onAnswer) return false;
        _inFlight = null;
        onAnswer(message);
        SendNext();
        return true;
    }

    void Ask(object request, Action<object> onAnswer)
    {
        if (_closed) return;
        _waiting.Enqueue((request, onAnswer));
        SendNext();
    }

    /// <summary>Sends the next request, unless one is in flight or another process may still use the rows.</summary>
    public void SendNext()
    {
        if (_inFlight is not null || _waiting.Count == 0) return;
        if (options.Claim.WaitForSnapshots is var wait && wait > TimeSpan.Zero)
        {
            schedule(this, wait, SendNext);
            return;
        }

        var next = _waiting.Dequeue();
        _inFlight = next.OnAnswer;
        plugin.Tell(next.Request, self);
    }
}
