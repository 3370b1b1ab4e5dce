namespace AkkaRaft.Persistence.Tests.Contract;

/// <summary>What the documentation of <c>AsyncWriteJournal</c> and <c>IAsyncRecovery</c> promises to actors.</summary>
internal static class JournalContract
{
    public static readonly Dictionary<string, Func<IPlugins, Task>> Rules = new()
    {
        ["an unknown id has no events and the number 0"] = async on =>
        {
            var state = await new Entity(on.System).State();
            (state.Events.Count, state.Snapshot, state.Highest).ShouldBe((0, null, 0));
        },
        ["a recovery replays the id's events in order"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b");
            await new Entity(on.System, $"{entity.Id}x").Write("other");
            await entity.Write("c");
            await ShouldRecover(entity.Again(), 3, "a", "b", "c");
        },
        ["a recovery honors its upper bound and its limit, and still gives the highest number"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b", "c", "d");
            await ShouldRecover(entity.Again(new Recovery(SnapshotSelectionCriteria.Latest, 3)), 4, "a", "b", "c");
            await ShouldRecover(entity.Again(new Recovery(SnapshotSelectionCriteria.Latest, 3, 2)), 4, "a", "b");
            await ShouldRecover(entity.Again(new Recovery(SnapshotSelectionCriteria.Latest, 3, 0)), 4);
            await ShouldRecover(await entity.Again(Recovery.None).Write("e"), 5);
        },
        ["a recovery continues after the snapshot"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b");
            await entity.Snapshot("ab");
            (await ShouldRecover((await entity.Write("c")).Again(), 3, "c")).Snapshot!.Snapshot.ShouldBe("ab");
        },
        ["asynchronous writes keep their order"] = async on =>
        {
            var (entity, events) = (new Entity(on.System), Streams.Texts(1200));
            await entity.Do(puppet => puppet.PersistEach([.. events]));
            await ShouldRecover(entity.Again(), events.Length, events);
        },
        ["deleted events are not replayed"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b", "c");
            await entity.DeleteTo(2);
            await entity.DeleteTo(1);
            await ShouldRecover(entity.Again(), 3, "c");
        },
        ["the highest number survives the deletion of all events"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b");
            await entity.DeleteTo(long.MaxValue);
            await ShouldRecover(entity.Again(), 2);
            await ShouldRecover((await entity.Again().Write("c")).Again(), 3, "c");
        },
        ["a deletion beyond the highest number does not raise it, or reach later events"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a", "b");
            var journal = Akka.Persistence.Persistence.Instance.Apply(on.System).JournalFor("");
            await journal.Ask<DeleteMessagesSuccess>(asker => new DeleteMessagesTo(entity.Id, long.MaxValue, asker),
                Entity.Patience, CancellationToken.None);
            await ShouldRecover((await entity.Again().Write("c")).Again(), 3, "c");
        },
        ["an atomic write with an unserializable event stores nothing"] = async on =>
        {
            var entity = await new Entity(on.System).Write("a");
            (await entity.TryWrite("b", new Unwritable())).ShouldNotBeOfType<long>();
            await ShouldRecover(entity.Again(), 1, "a");
        },
        ["a second writer of a number fails"] = async on =>
        {
            var first = await new Entity(on.System).Write("a");
            var second = first.Again();
            await second.State();
            await first.Write("b");
            (await second.TryWrite("c")).ShouldBeOfType<Failed>();
            await ShouldRecover(first.Again(), 2, "a", "b");
        },
        ["event adapters apply"] = async on => await ShouldRecover(
            (await new Entity(on.System).Write(new Pair("tag", "x", "y"))).Again(), 1, "x", "y"),
        ["an actor reference in an event stays valid"] = async on =>
        {
            var entity = new Entity(on.System);
            await ShouldRecover((await entity.Write(new Handshake(entity.Actor))).Again(), 1,
                new Handshake(entity.Actor));
        },
    };

    static async Task<Recovered> ShouldRecover(Entity entity, long highest, params object[] events)
    {
        var state = await entity.State();
        state.Events.ShouldBe(events);
        state.Highest.ShouldBe(highest);
        return state;
    }
}
