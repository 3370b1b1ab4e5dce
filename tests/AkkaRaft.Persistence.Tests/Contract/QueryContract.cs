using Akka.Persistence.Journal;
using Akka.Streams.Dsl;
using Envelopes = Akka.Streams.Dsl.Source<Akka.Persistence.Query.EventEnvelope, Akka.NotUsed>;

namespace AkkaRaft.Persistence.Tests.Contract;

/// <summary>What the documentation of Akka.Persistence.Query promises.</summary>
internal static class QueryContract
{
    public static readonly Dictionary<string, Func<IPlugins, Task>> Rules = new()
    {
        ["CurrentPersistenceIds has each id once"] = async on =>
        {
            var entity = await (await new Entity(on.System).Write("a")).Write("b");
            (await ((ICurrentPersistenceIdsQuery)on.Queries).CurrentPersistenceIds().All(on.System))
                .Count(id => id == entity.Id).ShouldBe(1);
        },
        ["PersistenceIds continues with new ids"] = async on =>
        {
            var (old, next) = (await new Entity(on.System).Write("a"), new Entity(on.System));
            var ids = ((IPersistenceIdsQuery)on.Queries).PersistenceIds().Where(id => id == old.Id || id == next.Id)
                .Take(2).Open(on.System);
            (await ids.Next()).ShouldBe(old.Id);
            await old.Write("b");
            await next.Write("a");
            (await ids.Next()).ShouldBe(next.Id);
        },
        ["CurrentEventsByPersistenceId has an inclusive range, without deleted events"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b", "c", "d");
            (await CurrentOf(on, entity, 2, 3).Events(on.System)).ShouldBe(["b", "c"]);
            (await CurrentOf(on, entity, 5).Events(on.System)).ShouldBeEmpty();
            (await CurrentOf(on, entity, 0, 0).Events(on.System)).ShouldBeEmpty();
            (await CurrentOf(on, new Entity(on.System)).Events(on.System)).ShouldBeEmpty();
            await entity.DeleteTo(2);
            (await CurrentOf(on, entity).Events(on.System)).ShouldBe(["c", "d"]);
        },
        ["EventsByPersistenceId continues with new events, and ends at its bound"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a");
            var events = ((IEventsByPersistenceIdQuery)on.Queries).EventsByPersistenceId(entity.Id, 0, 2)
                .Open(on.System);
            (await events.Next())!.Event.ShouldBe("a");
            await entity.Write("b", "c");
            (await events.Next())!.Event.ShouldBe("b");
            (await events.Next()).ShouldBeNull();
        },
        ["an envelope has id, number, time and tags"] = async on =>
        {
            var (tag, before) = (Entity.NewName(), DateTime.UtcNow.AddMinutes(-1));
            var entity = await new Entity(on.System).Write("a", new Tagged("b", [tag, "second"]));
            var envelope = (await CurrentOf(on, entity, 2).All(on.System)).ShouldHaveSingleItem();
            (envelope.PersistenceId, envelope.SequenceNr, envelope.Event).ShouldBe((entity.Id, 2, "b"));
            envelope.Tags.ShouldBe([tag, "second"], ignoreOrder: true);
            new DateTime(envelope.Timestamp).ShouldBeInRange(before, before.AddMinutes(10));
        },
        ["CurrentEventsByTag has the tag's events of all ids, after an exclusive offset"] = async on =>
        {
            var tag = Entity.NewName();
            var entity = await new Entity(on.System).Write(new Tagged("a", [tag]), new Tagged("x", [$"{tag}x"]), "y");
            await new Entity(on.System).Write(new Tagged("b", [tag]));
            await entity.Write(new Tagged("c", [tag]));
            var all = await Settled(on, Tagged(on, tag, Offset.NoOffset()), "a", "b", "c");
            await Settled(on, Tagged(on, tag, all[0].Offset), "b", "c");
            await Settled(on, Tagged(on, tag, all[2].Offset));
            await entity.DeleteTo(3);
            await Settled(on, Tagged(on, tag, Offset.NoOffset()), "b", "c");
        },
        ["EventsByTag continues with new events"] = async on =>
        {
            var tag = Entity.NewName();
            await ShouldContinue(on, ((IEventsByTagQuery)on.Queries).EventsByTag(tag, Offset.NoOffset()),
                new Entity(on.System), text => new Tagged(text, [tag]));
        },
        ["CurrentAllEvents has the events of all ids, after an exclusive offset"] = async on =>
        {
            var (one, other) = (await new Entity(on.System).Write("a"), await new Entity(on.System).Write("b"));
            await one.Write("c");
            Envelopes After(Offset offset) => ((ICurrentAllEventsQuery)on.Queries).CurrentAllEvents(offset)
                .Where(envelope => envelope.PersistenceId == one.Id || envelope.PersistenceId == other.Id);
            await Settled(on, After((await Settled(on, After(Offset.NoOffset()), "a", "b", "c"))[0].Offset), "b", "c");
        },
        ["AllEvents continues with new events"] = async on =>
        {
            var entity = new Entity(on.System);
            await ShouldContinue(on, ((IAllEventsQuery)on.Queries).AllEvents(Offset.NoOffset())
                .Where(envelope => envelope.PersistenceId == entity.Id), entity, text => text);
        },
        // JournalTests has the query by id, in which Akka.Persistence.Sql gives the stored event.
        ["a query by tag applies event adapters"] = async on =>
        {
            var tag = Entity.NewName();
            await new Entity(on.System).Write(new Pair(tag, "x", "y"));
            await Settled(on, Tagged(on, tag, Offset.NoOffset()), "x", "y");
        },
    };

    static Envelopes CurrentOf(IPlugins on, Entity entity, long from = 0, long to = long.MaxValue) =>
        ((ICurrentEventsByPersistenceIdQuery)on.Queries).CurrentEventsByPersistenceId(entity.Id, from, to);

    static Envelopes Tagged(IPlugins on, string tag, Offset offset) =>
        ((ICurrentEventsByTagQuery)on.Queries).CurrentEventsByTag(tag, offset);

    /// <summary>The contract allows a query by offset to lag behind the writes.</summary>
    static Task<List<EventEnvelope>> Settled(IPlugins on, Envelopes query, params object[] events) => Eventually.Holds(
        string.Join(", ", events), () => query.All(on.System),
        all => all.Select(one => one.Event).SequenceEqual(events));

    static async Task ShouldContinue(IPlugins on, Envelopes query, Entity entity, Func<string, object> eventOf)
    {
        await entity.Write(eventOf("a"));
        var events = query.Take(2).Open(on.System);
        var first = (await events.Next())!;
        await entity.Write(eventOf("b"));
        var second = (await events.Next())!;
        (first.Event, second.Event).ShouldBe(("a", "b"));
        second.Offset.CompareTo(first.Offset).ShouldBePositive();
    }
}
