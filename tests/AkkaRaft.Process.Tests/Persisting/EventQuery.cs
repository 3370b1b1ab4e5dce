using System.Collections.Concurrent;
using Akka;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>A running query, and what it has given.</summary>
internal sealed class EventQuery
{
    readonly ConcurrentQueue<(long Offset, TestEvent Event)> _given = [];
    readonly string _name;
    readonly string? _tag;
    readonly Task _run;
    long _lastOffset;

    EventQuery(JournalClient client, string kind, string? tag, Source<EventEnvelope, NotUsed> source)
    {
        (_name, _tag) = ($"the {kind} query of {tag ?? "all"} events", tag);
        _run = source.RunForeach(Note, client.System.Materializer());
    }

    /// <summary>Without a tag, of all events.</summary>
    public static EventQuery Live(JournalClient client, string? tag = null) => new(client, "live", tag,
        tag is null ? client.Queries.AllEvents(null) : client.Queries.EventsByTag(tag, null));

    /// <inheritdoc cref="Live" />
    public static EventQuery Current(JournalClient client, string? tag = null) => new(client, "current", tag,
        tag is null ? client.Queries.CurrentAllEvents(null) : client.Queries.CurrentEventsByTag(tag, null));

    public async Task<(long Offset, TestEvent Event)[]> ToEnd()
    {
        await _run.WaitAsync(3 * ClusterTest.Patience);
        return [.. _given];
    }

    /// <summary>It must give exactly its part of these events, with their offsets and in their order.</summary>
    public async Task ShouldGive((long Offset, TestEvent Event)[] stored)
    {
        var expected = Array.FindAll(stored, one => _tag is null || one.Event.Tag == _tag);
        await Eventually.Holds($"{_name} to reach offset {expected[^1].Offset}",
            () => _run.IsCompleted || Volatile.Read(ref _lastOffset) >= expected[^1].Offset, 3 * ClusterTest.Patience);
        if (_run.IsCompleted) await _run;
        var given = _given.ToArray();
        var same = given.AsSpan().CommonPrefixLength(expected);
        given.Skip(same).Take(3).ToArray().ShouldBe(expected.Skip(same).Take(3), $"{_name}, after {same} events");
    }

    void Note(EventEnvelope envelope)
    {
        var offset = ((Sequence)envelope.Offset).Value;
        _given.Enqueue((offset, TestEvent.Read(envelope.PersistenceId, envelope.SequenceNr, (byte[])envelope.Event)));
        Volatile.Write(ref _lastOffset, offset);
    }
}
