namespace AkkaRaft.Persistence.Tests.Support;

/// <summary>What a recovery gave, and the actor's last sequence number since.</summary>
internal sealed record Recovered(IReadOnlyList<object> Events, SnapshotOffer? Snapshot, long Highest);

internal sealed record Rejected(Exception Cause);

internal sealed record Failed(Exception Cause);

/// <summary>A persistent actor that runs a test's code, and answers with the outcome.</summary>
internal sealed class Puppet : UntypedPersistentActor
{
    readonly List<object> _events = [];
    readonly TaskCompletionSource<Exception> _recoveryFailed;

    SnapshotOffer? _snapshot;
    IActorRef _asker = ActorRefs.Nobody;

    public Puppet(string id, Recovery recovery, string plugins, TaskCompletionSource<Exception> recoveryFailed)
    {
        (PersistenceId, Recovery, _recoveryFailed) = (id, recovery, recoveryFailed);
        if (plugins.Length == 0) return;
        JournalPluginId = $"akka.persistence.journal.{plugins}";
        SnapshotPluginId = $"akka.persistence.snapshot-store.{plugins}";
    }

    public override string PersistenceId { get; }

    public override Recovery Recovery { get; }

    public void Answer(object answer) => _asker.Tell(answer);

    /// <summary>One batch, with an atomic write for each event. It answers after the last.</summary>
    public void PersistEach(List<object> events)
    {
        events.ForEach(one => PersistAsync(one, _ => { }));
        DeferAsync("done", Answer);
    }

    public Recovered State() => new([.. _events], _snapshot, LastSequenceNr);

    protected override void OnRecover(object message)
    {
        if (message is SnapshotOffer offer) _snapshot = offer;
        else if (message is not RecoveryCompleted) _events.Add(message);
    }

    protected override void OnCommand(object message)
    {
        if (message is not Action<Puppet> act)
        {
            Answer(message);
            return;
        }

        _asker = Sender;
        act(this);
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Answer(new Rejected(cause));

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Answer(new Failed(cause));

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        _recoveryFailed.TrySetResult(reason);
}
