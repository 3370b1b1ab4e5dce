using Akka;
using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Streams.Supervision;
using Akka.Util;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Queries;

namespace AkkaRaft.Persistence;

/// <summary>
/// The queries of Akka.Persistence.Query: <c>system.ReadJournalFor&lt;RaftReadJournal&gt;(RaftReadJournal.Identifier)
/// </c>.
/// </summary>
/// <remarks>
/// Offsets are exclusive, rise in the order of the group's log, and have gaps. A query sees every event that was
/// acknowledged before it began. A live query continues through outages; a current one fails after the request timeout.
/// </remarks>
public sealed class RaftReadJournal : IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery,
    ICurrentEventsByPersistenceIdQuery, IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery,
    ICurrentAllEventsQuery
{
    /// <summary>The plug-in's path in the configuration.</summary>
    public const string Identifier = "akka.persistence.query.journal.raft";

    readonly ActorSystem _system;
    readonly RaftPersistence _shared;
    readonly EventAdapters _adapters;

    internal RaftReadJournal(ActorSystem system, string writePlugin) => (_system, _shared, _adapters) = (system,
        RaftPersistence.Get(system), Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(writePlugin));

    /// <summary>Each id that has ever had an event or a snapshot, in the order of their first writes. Live.</summary>
    public Source<string, NotUsed> PersistenceIds() => Ids(live: true);

    /// <summary>Like <see cref="PersistenceIds"/>, but ends with what is stored at its start.</summary>
    public Source<string, NotUsed> CurrentPersistenceIds() => Ids(live: false);

    /// <summary>The events of one actor. Their offsets are their sequence numbers. Live.</summary>
    /// <param name="persistenceId">The actor's id.</param>
    /// <param name="fromSequenceNr">The lowest number.</param>
    /// <param name="toSequenceNr">The highest number. The query ends when the actor has reached it.</param>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(string persistenceId, long fromSequenceNr,
        long toSequenceNr) => OfId(persistenceId, fromSequenceNr, toSequenceNr, live: true);

    /// <summary>Like <see cref="EventsByPersistenceId"/>, but ends with what is stored at its start.</summary>
    /// <inheritdoc cref="EventsByPersistenceId" path="/param" />
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(string persistenceId, long fromSequenceNr,
        long toSequenceNr) => OfId(persistenceId, fromSequenceNr, toSequenceNr, live: false);

    /// <summary>The events with a tag. Live.</summary>
    /// <param name="tag">The tag.</param>
    /// <param name="offset"><c>NoOffset</c>, <c>FromEnd</c>, or the <c>Sequence</c> of the last event seen.</param>
    /// <exception cref="ArgumentException">The offset is of another kind or journal.</exception>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset? offset) =>
        ByOffset(PageKind.EventsOfTag, tag, offset, live: true);

    /// <summary>Like <see cref="EventsByTag"/>, but ends with what is stored at its start.</summary>
    /// <inheritdoc cref="EventsByTag" path="/param|/exception" />
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset? offset) =>
        ByOffset(PageKind.EventsOfTag, tag, offset, live: false);

    /// <summary>The events of all actors. Live.</summary>
    /// <param name="offset"><c>NoOffset</c>, <c>FromEnd</c>, or the <c>Sequence</c> of the last event seen.</param>
    /// <exception cref="ArgumentException">The offset is of another kind or journal.</exception>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset? offset) =>
        ByOffset(PageKind.AllEvents, "", offset, live: true);

    /// <summary>Like <see cref="AllEvents"/>, but ends with what is stored at its start.</summary>
    /// <inheritdoc cref="AllEvents" path="/param|/exception" />
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset? offset) =>
        ByOffset(PageKind.AllEvents, "", offset, live: false);

    Source<string, NotUsed> Ids(bool live) => Run<string>(new PageQuery(PageKind.Ids, "", 0, long.MaxValue), 0, live,
        entry => [ByteWriter.Utf8.GetString(entry.Bytes.Span)]);

    Source<EventEnvelope, NotUsed> OfId(string id, long from, long to, bool live) =>
        Run(new PageQuery(PageKind.EventsOfId, id, Math.Max(from, 1) - 1, to), 0, live, EnvelopesOf);

    Source<EventEnvelope, NotUsed> ByOffset(PageKind kind, string name, Offset? offset, bool live)
    {
        var (after, fromEnd) = offset switch
        {
            null or NoOffset => (0, 0),
            Sequence { Value: > 0 and < PersistenceMachine.LeastOffset } foreign => throw new ArgumentException(
                $"Offset {foreign.Value} is of another journal or of a query by id, and would repeat all events. After "
                + "an import, rebuild the projection from NoOffset, or look up the new offset of its last event.",
                nameof(offset)),
            Sequence sequence => (sequence.Value, 0),
            FromEnd last => (0L, last.Count),
            _ => throw new ArgumentException($"This journal has no offsets of type {offset.GetType().Name}. Use "
                + "NoOffset, FromEnd, or the Sequence of one of its events.", nameof(offset)),
        };
        return Run(new PageQuery(kind, name, after, long.MaxValue), fromEnd, live, EnvelopesOf);
    }

    Source<T, NotUsed> Run<T>(PageQuery query, int fromEnd, bool live, Func<PageEntry, IEnumerable<T>> convert)
    {
        Names.Checked(query.Name);
        return Source.UnfoldResourceAsync(
                () => Task.FromResult(new QueryRun(_shared.Link, live ? _shared.Wakeups : null, query, fromEnd)),
                async run => await run.Next().NoContext() is { } entries
                    ? Option<List<T>>.Create([.. entries.SelectMany(convert)])
                    : Option<List<T>>.None,
                run =>
                {
                    run.Dispose();
                    return Task.FromResult(Done.Instance);
                })
            // To resume after an error would skip a page.
            .WithAttributes(ActorAttributes.CreateSupervisionStrategy(Deciders.StoppingDecider))
            .SelectMany(page => page)
            // It reads ahead, so a query starts and completes without demand.
            .Buffer(1, OverflowStrategy.Backpressure);
    }

    IEnumerable<EventEnvelope> EnvelopesOf(PageEntry entry)
    {
        var row = EventRow.Read(entry.Bytes);
        var body = EventBody.Read(row.Body);
        var stored = body.Payload.ToObject(_system);
        return _adapters.Get(stored.GetType()).FromJournal(stored, body.Manifest).Events.Select(adapted =>
            new EventEnvelope(new Sequence(entry.Position), row.Id, row.Number, adapted, body.Timestamp, body.Tags));
    }
}
