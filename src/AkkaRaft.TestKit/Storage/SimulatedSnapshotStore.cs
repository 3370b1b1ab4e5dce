using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;

namespace AkkaRaft.TestKit.Storage;

/// <summary>A snapshot store on a simulated disk. It replies as Akka's does, without tasks and threads.</summary>
internal sealed class SimulatedSnapshotStore : UntypedActor
{
    readonly SimulatedDisk _disk;
    readonly DiskSession _session;

    /// <summary>Called by Akka.Persistence.</summary>
    public SimulatedSnapshotStore(Config config)
    {
        _disk = SimulatedDiskSetup.DiskOf(Context.System);
        _session = _disk.Connect(config.GetTimeSpan("circuit-breaker.call-timeout", TimeSpan.FromSeconds(20)));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LoadSnapshot request:
                Load(request);
                break;
            case Loaded loaded:
                loaded.To.Tell(Offer(loaded), ActorRefs.NoSender);
                break;
            case SaveSnapshot request:
                Save(request);
                break;
            case DeleteSnapshot { Metadata: var metadata }:
                _session.DeleteSnapshots(metadata.PersistenceId, Is(metadata),
                    Reply(new DeleteSnapshotSuccess(metadata), cause => new DeleteSnapshotFailure(metadata, cause)));
                break;
            case DeleteSnapshots { Criteria: var criteria } request:
                _session.DeleteSnapshots(request.PersistenceId, Fits(criteria),
                    Reply(new DeleteSnapshotsSuccess(criteria), cause => new DeleteSnapshotsFailure(criteria, cause)));
                break;
            case Ended { To: var receiver, Answer: var answer }:
                // It may be on disk. Akka's store deletes it too.
                if (answer is SaveSnapshotFailure { Metadata: var failed })
                    _session.DeleteSnapshots(failed.PersistenceId, Is(failed), _ => { });
                receiver.Tell(answer, Self);
                break;
            case CheckSnapshotStoreHealth:
                Sender.Tell(new SnapshotStoreHealthCheckResponse(new PersistenceHealthCheckResult(
                    PersistenceHealthStatus.Healthy, "Simulated.")));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    void Load(LoadSnapshot request)
    {
        if (request.Criteria.Equals(SnapshotSelectionCriteria.None))
        {
            Sender.Tell(new LoadSnapshotResult(null, request.ToSequenceNr));
            return;
        }

        var self = Self;
        var sender = Sender;
        var fits = Fits(request.Criteria);
        _session.Load(
            request.PersistenceId,
            metadata => metadata.SequenceNr <= request.ToSequenceNr && fits(metadata),
            (found, failure) =>
                self.Tell(new Loaded(sender, request.ToSequenceNr, found, failure), ActorRefs.NoSender));
    }

    ISnapshotResponse Offer(Loaded loaded)
    {
        if (loaded.Failure is { } failure) return new LoadSnapshotFailed(failure);
        if (loaded.Found is not { } found) return new LoadSnapshotResult(null, loaded.ToSequenceNr);
        try
        {
            return new LoadSnapshotResult(new SelectedSnapshot(found.Metadata, found.Payload.Read(Context.System)),
                loaded.ToSequenceNr);
        }
        catch (Exception unreadable)
        {
            return new LoadSnapshotFailed(unreadable);
        }
    }

    void Save(SaveSnapshot request)
    {
        var asked = request.Metadata;
        var metadata = asked.Timestamp == DateTime.MinValue
            ? new SnapshotMetadata(asked.PersistenceId, asked.SequenceNr, Context.System.Scheduler.Now.UtcDateTime)
            : asked;
        var reply = Reply(new SaveSnapshotSuccess(metadata), cause => new SaveSnapshotFailure(asked, cause));
        StoredPayload payload;
        try
        {
            payload = _disk.KeepsObjects
                ? StoredPayload.AsObject(request.Snapshot)
                : StoredPayload.AsBytes(Context.System, request.Snapshot);
        }
        catch (Exception unwritable)
        {
            reply(unwritable);
            return;
        }

        _session.Save(new StoredSnapshot(metadata, payload), request.Snapshot, reply);
    }

    /// <summary>A callback that answers the current sender through this actor's mailbox.</summary>
    Action<Exception?> Reply(ISnapshotResponse success, Func<Exception, ISnapshotResponse> failure)
    {
        var (self, sender) = (Self, Sender);
        return cause => self.Tell(new Ended(sender, cause is null ? success : failure(cause)), ActorRefs.NoSender);
    }

    // As in Akka's stores only upper bounds count: callers must check what they got.
    static Predicate<SnapshotMetadata> Fits(SnapshotSelectionCriteria criteria) => metadata =>
        metadata.SequenceNr <= criteria.MaxSequenceNr && metadata.Timestamp <= criteria.MaxTimeStamp;

    // Persistent actors know only the number, and give the smallest time.
    static Predicate<SnapshotMetadata> Is(SnapshotMetadata named) => metadata =>
        metadata.SequenceNr == named.SequenceNr
        && (named.Timestamp == DateTime.MinValue || metadata.Timestamp == named.Timestamp);

    sealed record Loaded(IActorRef To, long ToSequenceNr, StoredSnapshot? Found, Exception? Failure)
        : INoSerializationVerificationNeeded;

    sealed record Ended(IActorRef To, ISnapshotResponse Answer) : INoSerializationVerificationNeeded;
}
