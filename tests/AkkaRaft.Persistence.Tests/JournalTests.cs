using System.Reflection;
using System.Security.Cryptography;
using Akka.Persistence.Journal;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Plugins;
using AkkaRaft.Persistence.Tests.Contract;

namespace AkkaRaft.Persistence.Tests;

/// <summary>What the journal and the snapshot store promise beyond the contract.</summary>
public sealed class JournalTests(RaftPlugins plugins) : IClassFixture<RaftPlugins>
{
    const int Largest = 16 * 1024 * 1024 - 8 * 1024;

    readonly ActorSystem _system = plugins.System;

    /// <summary>Akka.Persistence.Sql does not, so the contract tests do not require it.</summary>
    [Fact]
    public async Task An_event_adapter_gets_its_manifest_back()
    {
        var entity = await new Entity(_system).Write(new Pair("tag", "x", "manifest"));

        (await entity.Again().State()).Events.ShouldBe(["x", "v2"]);
        (await _system.Queries().CurrentEventsByPersistenceId(entity.Id, 1, 1).Events(_system)).ShouldBe(["x", "v2"]);
    }

    [Fact]
    public async Task After_a_rejection_the_actor_continues_with_a_gap_in_its_numbers()
    {
        var entity = await new Entity(_system).Write("a");

        (await entity.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();
        (await entity.TryWrite("c")).ShouldBe(3L);

        (await entity.Again().State()).Events.ShouldBe(["a", "c"]);
    }

    [Fact]
    public async Task A_rejection_spares_the_other_writes_of_its_batch()
    {
        var entity = new Entity(_system);
        var outcome =
            await entity.Do(puppet => puppet.PersistEach(["a", new Tagged("b", [new string('x', 1025)]), "c"]));

        outcome.ShouldBeOfType<Rejected>().Cause.Message.ShouldContain("Use at most 1024");
        (await entity.Again().State()).Events.ShouldBe(["a", "c"]);
    }

    [Fact]
    public async Task An_id_that_cannot_be_stored_fails_its_recovery()
    {
        await Should.ThrowAsync<ArgumentException>(new Entity(_system, new string('x', 1025)).State);
        await Should.ThrowAsync<ArgumentException>(new Entity(_system, "half \ud800").State);
        await new Entity(_system, new string('\0', 1024)).Write(new Tagged("a", [new string('\0', 1024), ""]));
    }

    [Fact]
    public async Task An_old_writer_cannot_jump_over_a_new_one_by_a_rejection()
    {
        var old = await new Entity(_system).Write("a");
        var next = await old.Again().Write("b");

        (await old.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();
        (await old.TryWrite("late")).ShouldBeOfType<Failed>().Cause.ShouldBeOfType<WriterFencedException>()
            .PersistenceId.ShouldBe(old.Id);

        (await (await next.Write("c")).Again().State()).Events.ShouldBe(["a", "b", "c"]);
    }

    [Fact]
    public async Task Fenced_writers_open_no_circuit_breaker_for_the_others()
    {
        var owner = new Entity(_system);
        var rivals = Enumerable.Range(0, 30).Select(_ => owner.Again()).ToList();
        await Task.WhenAll(rivals.Select(rival => rival.State()));
        await owner.Write("a");

        foreach (var rival in rivals)
            (await rival.TryWrite("b")).ShouldBeOfType<Failed>().Cause.ShouldBeOfType<WriterFencedException>();

        await owner.Write("b");
    }

    [Fact]
    public async Task An_actor_that_restarts_during_a_write_recovers_that_write()
    {
        Action<Puppet> write = puppet => puppet.PersistAsync(new byte[300_000], _ => { });
        for (var round = 0; round < 10; round++)
        {
            var entity = new Entity(_system);
            await entity.State();
            // A large write takes several round trips, so a read would overtake it.
            entity.Actor.Tell(write);
            entity.Actor.Tell((Action<Puppet>)(_ => throw new InvalidOperationException("Restart.")));

            (await entity.State()).Events.Count.ShouldBe(1);
            (await entity.TryWrite("next")).ShouldBe(2L);
        }
    }

    [Fact]
    public async Task Small_and_large_writes_of_one_id_keep_their_order()
    {
        var entity = new Entity(_system);
        int[] sizes = [1, 3_000_000, 2, 50_000, 50_001, 3, 2_000_000, 4];
        await entity.Do(puppet => puppet.PersistEach([.. sizes.Select(size => new byte[size])]));

        (await entity.Again().State()).Events.Select(one => ((byte[])one).Length).ShouldBe(sizes);
    }

    [Fact]
    public async Task The_writes_of_many_actors_share_commands()
    {
        var entities = Enumerable.Range(0, 300).Select(_ => new Entity(_system)).ToList();
        await Task.WhenAll(entities.Select(entity => entity.Write("a")));
        var before = (await Group.NodeOf(_system).GetStatus()).LastEntry.Index;

        using (Group.PauseMachine(_system))
        {
            await Task.WhenAll(entities.Select(entity => entity.Do(puppet =>
            {
                puppet.PersistAsync("b", _ => { });
                puppet.Answer("sent");
            })));
            // The journal's mailbox is in order, so it has taken the writes when it refuses this request.
            await Akka.Persistence.Persistence.Instance.Apply(_system).JournalFor("").Ask<DeleteMessagesFailure>(
                asker => new DeleteMessagesTo(new string('x', 2000), 1, asker), Entity.Patience,
                CancellationToken.None);
        }

        await Task.WhenAll(entities.Select(entity => entity.Again().State()));
        ((await Group.NodeOf(_system).GetStatus()).LastEntry.Index - before).ShouldBeLessThan(entities.Count / 2);
    }

    [Fact, Slow]
    public async Task Writes_and_snapshots_of_nearly_16_MiB_are_stored_and_larger_ones_are_refused()
    {
        var (entity, large) = (new Entity(_system), RandomNumberGenerator.GetBytes(Largest));
        await entity.Write(large);
        ((byte[])(await entity.Again().State()).Events.Single()).SequenceEqual(large).ShouldBeTrue();
        await entity.Snapshot(large);
        ((byte[])(await entity.Again().State()).Snapshot!.Snapshot).SequenceEqual(large).ShouldBeTrue();

        var tooLarge = new byte[16 * 1024 * 1024];
        (await entity.Do(puppet => puppet.SaveSnapshot(tooLarge))).ShouldBeOfType<SaveSnapshotFailure>()
            .Cause.Message.ShouldContain("the limit is 16773120");
        (await entity.TryWrite(tooLarge)).ShouldBeOfType<Rejected>().Cause.ShouldBeOfType<CommandRejectedException>()
            .IsTooLarge.ShouldBeTrue();
        await entity.Write("small");
    }

    [Fact]
    public async Task A_failed_save_leaves_an_earlier_snapshot_of_the_same_number()
    {
        var entity = await new Entity(_system).Write("a");
        await entity.Snapshot("intact");

        (await entity.Do(puppet => puppet.SaveSnapshot(new Unwritable()))).ShouldBeOfType<SaveSnapshotFailure>();

        (await entity.Again().State()).Snapshot.ShouldNotBeNull().Snapshot.ShouldBe("intact");
    }

    [Fact]
    public async Task A_recovery_fails_if_a_deletion_overtakes_it()
    {
        await using var group = new Group(1, $$"""
            akka.persistence.journal.raft {
              event-adapters.gate = "{{typeof(Gate).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.String" = gate }
            }
            """);
        var entity = await new Entity(group.Node()).Write("first", new byte[100_000], new byte[100_000], new byte[1]);

        // In another system, since the gate may block the journal's actor.
        var recovery = new Entity(group.Client(), entity.Id).State();
        await Gate.Reached.Task.WaitAsync(Entity.Patience);
        await entity.DeleteTo(3);
        Gate.Open.Set();

        (await Should.ThrowAsync<InvalidOperationException>(recovery)).Message.ShouldContain("deleted or lost");
    }

    [Fact]
    public async Task A_recovery_fails_if_a_deletion_precedes_its_first_page()
    {
        var entity = await new Entity(_system).Write("a", "b");
        var replay = new Replay(RaftPersistence.Get(_system), ActorRefs.Nobody, entity.Id);
        await replay.ReadHighest(0, CancellationToken.None);

        await entity.DeleteTo(1);

        await Should.ThrowAsync<InvalidOperationException>(replay.ReadEvents(1, 2, 2, _ => { }));
    }

    [Fact]
    public async Task A_write_or_deletion_that_Akka_calls_outside_its_request_fails_instead_of_losing_its_fence()
    {
        const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var entity = await new Entity(_system).Write("a");
        await new Entity(_system).Write("of another actor");
        var plugin = (ActorRefWithCell)Akka.Persistence.Persistence.Instance.Apply(_system).JournalFor("");
        var journal = typeof(ActorCell).GetProperty("Actor", Any)!.GetValue(plugin.Underlying);

        await ShouldFail("WriteMessagesAsync", new List<AtomicWrite> { new(new Persistent("stale", 2, entity.Id)) });
        await ShouldFail("DeleteMessagesToAsync", entity.Id, 1L);

        (await entity.Again().State()).Events.ShouldBe(["a"]);

        async Task ShouldFail(string method, params object[] arguments) =>
            (await Should.ThrowAsync<NotSupportedException>(() => (Task)typeof(RaftJournal).GetMethod(method, Any)!
                .Invoke(journal, BindingFlags.DoNotWrapExceptions, null, [.. arguments, CancellationToken.None],
                    null)!))
            .Message.ShouldContain("cannot be fenced");
    }

    [Fact]
    public async Task A_batch_may_take_longer_than_the_request_timeout_while_it_progresses()
    {
        var (link, writer) = (RaftPersistence.Get(_system).All[0].Link, new Writer(Entity.NewName()));
        var batch = new AppendBatch(PluginSerializer.OfJournal(_system), link, writer);
        for (var number = 1; number <= 200; number++)
            batch.Add(new AtomicWrite(new Persistent(new byte[40_000], number, writer.Id)));
        var batcher = new Batcher(link, new RacingClock(link.Timeouts.Request / 2));

        await batch.Send(batcher, batcher.Now, null);

        (await new Entity(_system, writer.Id).State()).Events.Count.ShouldBe(200);
    }

    [Fact]
    public async Task A_purge_continues_after_its_timer_was_dropped()
    {
        await using var group = new Group();
        var node = group.Node();
        var entity = new Entity(node);
        await Eventually.Holds("a timer to drop", async () =>
        {
            await (await entity.Write(Streams.Texts(20_000))).DeleteTo(long.MaxValue);
            return await Group.NodeOf(node).Client.DropTimers(RaftSelection.Named("purge"), Entity.Patience) == 1;
        });

        await Eventually.Holds("a first page without hidden rows", async () =>
        {
            await entity.DeleteTo(long.MaxValue);
            var page = await RaftPersistence.Get(node).All[0].Link
                .Read(new PageQuery(PageKind.AllEvents, "", 0, long.MaxValue), CancellationToken.None);
            return page.Cursor == page.End;
        });
    }

    [Fact, Slow]
    public async Task Snapshots_are_selected_by_lower_bounds_and_across_pages()
    {
        var store = await SnapshotContract.Store.With(plugins, 1, 2);
        await Task.WhenAll(Enumerable.Range(3, 1100).Select(number => store.Save(number, SnapshotContract.At(9), "x")));

        (await store.Load(new SnapshotSelectionCriteria(long.MaxValue, SnapshotContract.At(2))))!.Snapshot
            .ShouldBe("s2");
        (await store.Load(new SnapshotSelectionCriteria(2, DateTime.MaxValue, 0, SnapshotContract.At(3))))
            .ShouldBeNull();
        await store.Delete(new SnapshotSelectionCriteria(long.MaxValue, DateTime.MaxValue, minSequenceNr: 2));

        (await store.Numbers()).ShouldBe([1]);
        (await _system.Queries().CurrentPersistenceIds().All(_system)).ShouldContain(store.Id);
    }

    /// <summary>Advances at each read.</summary>
    sealed class RacingClock(TimeSpan step) : TimeProvider
    {
        long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Add(ref _ticks, step.Ticks);
    }

    /// <summary>Holds a recovery at its first page.</summary>
    public sealed class Gate : IReadEventAdapter
    {
        public static TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public static ManualResetEventSlim Open { get; } = new();

        public IEventSequence FromJournal(object evt, string manifest)
        {
            Reached.TrySetResult();
            Open.Wait(Entity.Patience);
            return EventSequence.Single(evt);
        }
    }
}
