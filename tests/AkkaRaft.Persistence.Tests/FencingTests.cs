namespace AkkaRaft.Persistence.Tests;

/// <summary>Snapshots and deletions are refused if the actor's state is stale, and only then.</summary>
public sealed class FencingTests(RaftPlugins plugins) : IClassFixture<RaftPlugins>
{
    readonly ActorSystem _system = plugins.System;
    readonly RaftPersistence _shared = RaftPersistence.Get(plugins.System);

    [Fact]
    public async Task A_stale_writers_snapshot_hides_no_event_of_another()
    {
        var old = await new Entity(_system).Write("a");
        await old.Again().Write("b", "c");
        (await old.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();

        (await old.Do(puppet => puppet.SaveSnapshot("stale"))).ShouldBeOfType<SaveSnapshotFailure>()
            .Cause.ShouldBeOfType<WriterFencedException>();

        (await old.Again().State()).Events.ShouldBe(["a", "b", "c"]);
    }

    [Fact]
    public async Task A_snapshot_after_a_rejection_fences_a_running_writer_that_would_use_its_number()
    {
        var first = await new Entity(_system).Write("a");
        var second = first.Again();
        await second.State();
        (await first.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();
        await first.Snapshot("a");

        (await second.TryWrite("hidden")).ShouldBeOfType<Failed>().Cause.ShouldBeOfType<WriterFencedException>();

        await first.Write("c");
        (await first.Again().State()).Events.ShouldBe(["c"]);
    }

    [Fact]
    public async Task A_stale_writer_deletes_no_events()
    {
        var old = await new Entity(_system).Write("a");
        await old.Again().Write("b");

        (await old.Do(puppet => puppet.DeleteMessages(1))).ShouldBeOfType<DeleteMessagesFailure>()
            .Cause.ShouldBeOfType<WriterFencedException>();

        (await old.Again().State()).Events.ShouldBe(["a", "b"]);
    }

    [Fact]
    public async Task A_stale_writer_deletes_no_snapshots()
    {
        var old = await new Entity(_system).Write("a");
        await old.Snapshot("kept");
        await old.Again().Write("b");

        (await old.Do(puppet => puppet.DeleteSnapshot(1))).ShouldBeOfType<DeleteSnapshotFailure>()
            .Cause.ShouldBeOfType<WriterFencedException>();

        (await old.Again().State()).Snapshot.ShouldNotBeNull();
    }

    [Fact]
    public async Task A_snapshot_after_a_rejection_may_overtake_a_write()
    {
        var (entity, held) = (await new Entity(_system).Write("a"), new TaskCompletionSource<bool>());
        (await entity.TryWrite(new Unwritable())).ShouldBeOfType<Rejected>();
        _ = _shared.EventLanes.Run(entity.Id, () => held.Task);
        entity.Actor.Tell((Action<Puppet>)(puppet => puppet.PersistAsync("c", _ => { })));
        await entity.State();
        // The journal's mailbox is in order, so it has taken the write when this recovery ends.
        await new Entity(_system).State();

        await entity.Snapshot("a");

        held.SetResult(true);
        (await entity.Again().State()).Events.ShouldBe(["c"]);
    }

    [Fact]
    public async Task The_first_write_of_an_actor_may_overtake_its_snapshot()
    {
        var (entity, held) = ((await new Entity(_system).Write("a")).Again(), new TaskCompletionSource<bool>());
        await entity.State();
        _ = _shared.SnapshotLanes.Run(entity.Id, () => held.Task);
        entity.Actor.Tell((Action<Puppet>)(puppet => puppet.SaveSnapshot("a")));
        await entity.State();
        // As above, for the snapshot store.
        await new Entity(_system).State();

        await entity.Write("b");

        held.SetResult(true);
        (await entity.Again().State()).Snapshot.ShouldNotBeNull();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_deletion_after_the_load_of_a_snapshot_fails_a_recovery_that_missed_a_newer_one(bool isNewer)
    {
        var (entity, persistence) = (await new Entity(_system).Write("a"),
            Akka.Persistence.Persistence.Instance.Apply(_system));
        await entity.Snapshot("a");
        using var inbox = Inbox.Create(_system);
        inbox.Send(persistence.SnapshotStoreFor(""),
            new LoadSnapshot(entity.Id, SnapshotSelectionCriteria.Latest, long.MaxValue));
        (await inbox.ReceiveAsync(Entity.Patience)).ShouldBeOfType<LoadSnapshotResult>();
        await entity.Write("b");
        if (isNewer) await entity.Snapshot("ab");
        await entity.DeleteTo(2);

        inbox.Send(persistence.JournalFor(""),
            new ReplayMessages(2, long.MaxValue, long.MaxValue, entity.Id, inbox.Receiver));

        (await inbox.ReceiveAsync(Entity.Patience))
            .ShouldBeOfType(isNewer ? typeof(ReplayMessagesFailure) : typeof(RecoverySuccess));
    }
}
