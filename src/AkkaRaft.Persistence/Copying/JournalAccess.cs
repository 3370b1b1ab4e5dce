using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Copying;

/// <summary>A replay gives an event's manifest and writer; only a query gives its tags.</summary>
internal sealed record CopiedEvent(IPersistentRepresentation Stored, string[] Tags, long Timestamp);

/// <summary>Reads and writes any journal and snapshot store, by the protocol of persistent actors.</summary>
internal sealed class JournalAccess
{
    const int PageEvents = 500;
    const int PageBytes = 2 * 1024 * 1024;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    readonly ActorSystem _system;
    readonly IActorRef _journal;
    readonly IActorRef _snapshots;
    readonly ICurrentPersistenceIdsQuery _ids;
    readonly ICurrentAllEventsQuery _all;
    readonly ICurrentEventsByPersistenceIdQuery _byId;

    public JournalAccess(ActorSystem system, OtherJournal plugins, CancellationToken cancel)
    {
        (_system, Cancel) = (system, cancel);
        var persistence = Akka.Persistence.Persistence.Instance.Apply(system);
        var bindings = $"{plugins.JournalPluginId}.event-adapter-bindings";
        if (system.Settings.Config.GetConfig(bindings) is { IsEmpty: false } bound && bound.AsEnumerable().Any())
            throw new ConfigurationException($"{bindings} is set, and the adapters would change the events on their "
                + "way. Nothing was copied. Copy in an ActorSystem without event adapters.");
        var (config, key) = (system.Settings.Config, $"{plugins.ReadJournalPluginId}.write-plugin");
        var queried = config.GetString(key, plugins.JournalPluginId) is { Length: > 0 } named
            ? named
            : config.GetString("akka.persistence.journal.plugin");
        if (queried != plugins.JournalPluginId)
            throw new ConfigurationException($"{plugins.ReadJournalPluginId} would query {queried}. Nothing was "
                + $"copied. Set {key} = {plugins.JournalPluginId}.");
        (_journal, _snapshots) =
            (persistence.JournalFor(plugins.JournalPluginId), persistence.SnapshotStoreFor(plugins.SnapshotPluginId));
        (_ids, _all, _byId) = system.ReadJournalFor<IReadJournal>(plugins.ReadJournalPluginId)
            is ICurrentPersistenceIdsQuery ids and ICurrentAllEventsQuery all
            and ICurrentEventsByPersistenceIdQuery byId
            ? (ids, all, byId)
            : throw new ConfigurationException($"{plugins.ReadJournalPluginId} lacks CurrentPersistenceIds, "
                + "CurrentAllEvents or CurrentEventsByPersistenceId, which a copy needs. Nothing was copied.");
    }

    public CancellationToken Cancel { get; }

    public Task<IImmutableList<string>> Ids() =>
        _ids.CurrentPersistenceIds().RunWith(Sink.Seq<string>(), _system.Materializer()).WaitAsync(Cancel);

    public IAsyncEnumerable<IEnumerable<EventEnvelope>> Pages() => Paged(_all.CurrentAllEvents(Offset.NoOffset()));

    public async Task<long> Highest(string id) => (await Replay(id, 1, 0, 0).NoContext()).Highest;

    public Task<JournalRequest.Answer> Replay(string id, long from, long to, long max) =>
        Send(actor => new ReplayMessages(from, to, max, id, actor));

    /// <summary>The query leads, since only it can be paged by size. A replay has no backpressure.</summary>
    public async IAsyncEnumerable<CopiedEvent> Events(string id, long highest)
    {
        var from = 1L;
        await foreach (var page in
            Paged(_byId.CurrentEventsByPersistenceId(id, 1, highest)).NoContext().WithCancellation(Cancel))
        {
            var queried = page.ToDictionary(envelope => envelope.SequenceNr);
            var to = queried.Keys.Max();
            foreach (var stored in (await Replay(id, from, to, queried.Count + 1).NoContext()).Events)
            {
                var envelope = queried.GetValueOrDefault(stored.SequenceNr) ?? throw Unqueried(stored);
                yield return new CopiedEvent(stored, envelope.Tags, envelope.Timestamp);
            }

            from = to + 1;
        }

        if (from <= highest && (await Replay(id, from, highest, 1).NoContext()).Events is [var beyond])
            throw Unqueried(beyond);

        JournalMismatchException Unqueried(IPersistentRepresentation stored) =>
            new(id, $"event {stored.SequenceNr} is replayed, but no query gives it");
    }

    /// <summary>One id after another, since a journal gives concurrent writes any order.</summary>
    public async Task Append(IReadOnlyList<CopiedEvent> events)
    {
        for (var place = 0; place < events.Count;)
        {
            var id = events[place].Stored.PersistenceId;
            var run = events.Skip(place).TakeWhile(one => one.Stored.PersistenceId == id)
                .Select(one => one.Tags.Length == 0
                    ? one.Stored
                    : one.Stored.WithPayload(new Tagged(one.Stored.Payload, one.Tags))).ToImmutableList();
            await Send(actor => new WriteMessages([new AtomicWrite(run)], actor, 1), run.Count).NoContext();
            place += run.Count;
        }
    }

    public Task DeleteTo(string id, long number) => Send(actor => new DeleteMessagesTo(id, number, actor));

    /// <summary>The newest one up to a number.</summary>
    public async Task<SelectedSnapshot?> Snapshot(string id, long upTo) =>
        await Ask(new LoadSnapshot(id, new SnapshotSelectionCriteria(upTo), upTo)).NoContext() switch
        {
            LoadSnapshotFailed failed => throw failed.Cause,
            var loaded => ((LoadSnapshotResult)loaded).Snapshot,
        };

    public async Task Save(SelectedSnapshot snapshot)
    {
        if (await Ask(new SaveSnapshot(snapshot.Metadata, snapshot.Snapshot)).NoContext()
            is SaveSnapshotFailure failure)
            throw failure.Cause;
    }

    public async Task DeleteSnapshot(string id, long number)
    {
        if (await Ask(new DeleteSnapshot(new SnapshotMetadata(id, number, DateTime.MinValue))).NoContext()
            is DeleteSnapshotFailure failure) throw failure.Cause;
    }

    /// <summary>By their serialized forms, since most events have no equality.</summary>
    public bool AreEqual(object one, object other)
    {
        var system = (ExtendedActorSystem)_system;
        var (left, right) = (Payload.Of(system, one), Payload.Of(system, other));
        return left.Manifest == right.Manifest && left.Bytes.Span.SequenceEqual(right.Bytes.Span);
    }

    /// <param name="request">Makes the message, given the actor that gets the answers.</param>
    /// <param name="writes">The number of events that it writes.</param>
    async Task<JournalRequest.Answer> Send(Func<IActorRef, object> request, int writes = 0)
    {
        Cancel.ThrowIfCancellationRequested();
        var done = new TaskCompletionSource<JournalRequest.Answer>(TaskCreationOptions.RunContinuationsAsynchronously);
        var actor = _system.ActorOf(Props.Create(typeof(JournalRequest), done, writes).WithDeploy(Deploy.Local));
        try
        {
            _journal.Tell(request(actor), actor);
            // A write is not abandoned: it would race with those of the next run.
            return await done.Task.WaitAsync(Patience, writes > 0 ? CancellationToken.None : Cancel).NoContext();
        }
        finally
        {
            _system.Stop(actor);
        }
    }

    /// <summary>Akka groups by weight only within a time, which is of no use here.</summary>
    IAsyncEnumerable<IEnumerable<EventEnvelope>> Paged(Source<EventEnvelope, NotUsed> events) => events
        .GroupedWeightedWithin(PageBytes, PageEvents, TimeSpan.FromHours(1),
            envelope => Payload.Of((ExtendedActorSystem)_system, envelope.Event).Bytes.Length)
        .RunAsAsyncEnumerableBuffer(_system.Materializer(), minBuffer: 1, maxBuffer: 1);

    Task<object> Ask(object request) => _snapshots.Ask<object>(request, Patience, Cancel);
}
