using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Plugins;

/// <summary>The journal plug-in. Akka creates it from its configuration.</summary>
internal sealed class RaftJournal : AsyncWriteJournal
{
    readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    readonly RaftPersistence _shared = RaftPersistence.Get(Context.System);

    /// <summary>Whose request is being handled. Akka calls the methods below within it, but does not say.</summary>
    IActorRef _actor = ActorRefs.Nobody;

    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(CancellationToken cancellationToken) =>
        GroupHealth.Check(_shared.Link, base.CheckHealthAsync(cancellationToken), cancellationToken);

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr,
        CancellationToken cancellationToken)
    {
        var writer = _shared.Writers.Begin(_actor, persistenceId);
        return _shared.EventLanes.Run(persistenceId, async () =>
        {
            var head = await _shared.Link.Read(PageQuery.HeadOf(persistenceId), cancellationToken);
            writer.Seen = new LastEvent(head.End, head.Writer);
            return head.End;
        });
    }

    public override async Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr,
        long toSequenceNr, long max, Action<IPersistentRepresentation> recoveryCallback)
    {
        var query = new PageQuery(PageKind.EventsOfId, persistenceId, Math.Max(fromSequenceNr, 1) - 1, toSequenceNr);
        for (long? history = null; max > 0 && !query.IsEmpty;)
        {
            var page = await _shared.Link.Read(query, CancellationToken.None);
            if (page.End < toSequenceNr || (history is not null && (page.History != history
                || page.DeletedTo > query.After)))
                throw new InvalidOperationException($"Events of \"{persistenceId}\" were deleted or lost during its "
                    + "recovery, which would have skipped them. Start the actor again.");
            foreach (var entry in page.Entries.TakeWhile(_ => max-- > 0))
            {
                var body = EventBody.Read(EventRow.Read(entry.Bytes).Body);
                recoveryCallback(new Persistent(body.Payload.ToObject(_system), entry.Position, persistenceId,
                    body.Manifest, false, ActorRefs.NoSender, body.Writer, body.Timestamp));
            }

            (query, history) = (query.Following(page), page.History);
        }
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        _actor = (message as WriteMessages)?.PersistentActor ?? (message as ReplayMessages)?.PersistentActor
            ?? ActorRefs.Nobody;
        return base.AroundReceive(receive, message);
    }

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken)
    {
        // Event adapters run here. One that throws fails the batch before the writer's state has changed.
        List<AtomicWrite> writes = [.. messages];
        if (writes.Count == 0) return Task.FromResult<IImmutableList<Exception?>?>(null);
        var (id, since) = (writes[0].PersistenceId, TimeProvider.System.GetTimestamp());
        if (writes.Exists(write => write.PersistenceId != id))
            throw new ArgumentException($"A batch has events of \"{id}\" and of another persistence id. Nothing was "
                + "stored. Send one WriteMessages for each id.", nameof(messages));

        var writer = _shared.Writers.Find(_actor, id) ?? _shared.Writers.Begin(_actor, id);
        var appends = new AppendBuilder(_system, _shared.Link);
        Exception?[]? rejections = null;
        for (var place = 0; place < writes.Count; place++)
        {
            try
            {
                appends.Add(writes[place], writer);
            }
            catch (Exception unwritable)
            {
                // Only this is a rejection, after which the actor goes on. What may have been stored is a failure.
                (rejections ??= new Exception?[writes.Count])[place] = unwritable;
            }
        }

        return _shared.EventLanes.Run<IImmutableList<Exception?>?>(id, async () =>
        {
            foreach (var append in appends.Operations)
            {
                if (!await _shared.Batcher.Send(append.Written, since)) throw new WriterFencedException(id);
            }

            return rejections?.ToImmutableList();
        });
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr,
        CancellationToken cancellationToken)
    {
        var (delete, since) = (Operation.DeleteEvents(persistenceId, toSequenceNr), TimeProvider.System.GetTimestamp());
        return _shared.EventLanes.Run(persistenceId, () => _shared.Batcher.Send(delete, since));
    }
}
