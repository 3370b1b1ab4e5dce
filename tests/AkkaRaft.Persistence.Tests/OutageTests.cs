using Akka.Persistence.Journal;
using Akka.Streams.Dsl;

namespace AkkaRaft.Persistence.Tests;

[Slow]
public sealed class OutageTests
{
    const string Impatient = "akka.persistence.raft.request-timeout = 1s";

    [Fact]
    public async Task A_failover_stops_no_actor_on_other_nodes_or_clients_and_no_query_skips_an_event()
    {
        const int Each = 40;
        await using var group = new Group(3, Abrupt.Termination);
        List<ActorSystem> nodes = [group.Node(1), group.Node(2), group.Node(3)];
        var client = group.Client();
        var leader = nodes[int.Parse((await Group.NodeOf(nodes[0]).Client.FindLeader(Entity.Patience)).Node.Value,
            CultureInfo.InvariantCulture) - 1];
        var survivors = nodes.Where(node => node != leader).Append(client).ToList();
        var entities = survivors.SelectMany(system => Enumerable.Range(0, 5).Select(_ => new Entity(system))).ToList();
        var queries = survivors.Select(system =>
            system.Queries().EventsByTag("tag", Offset.NoOffset()).Take(entities.Count * Each).All(system)).ToList();

        var halfway = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var writes = Task.WhenAll(entities.Select(async entity =>
        {
            foreach (var one in Streams.Texts(Each))
            {
                if (one is "e20") await halfway.Task;
                await entity.Write(new Tagged(one, ["tag"]));
            }
        }));
        await Eventually.Holds("half of the events", async () =>
            (await client.Queries().CurrentAllEvents(null).All(client)).Count == entities.Count * 19);
        // The leader commits the next writes, and stops before it has answered them.
        Group.PauseMachine(leader);
        var before = (await Group.NodeOf(leader).GetStatus()).LastEntry.Index;
        halfway.SetResult();
        await Eventually.Holds("a write in the log", async () =>
            (await Group.NodeOf(leader).GetStatus()).LastEntry.Index > before);
        await leader.Terminate();

        await writes;
        foreach (var seen in await Task.WhenAll(queries))
        {
            foreach (var entity in entities)
                seen.Where(one => one.PersistenceId == entity.Id).Select(one => one.Event)
                    .ShouldBe(Streams.Texts(Each));
        }
    }

    [Fact]
    public async Task A_write_with_an_unknown_outcome_is_a_failure_and_actors_work_again_as_soon_as_the_group_does()
    {
        await using var group = new Group(1, Impatient);
        var node = group.Node();
        var entities =
            await Eventually.Holds("actors that have written", () => Written(node, 20), all => all.Count == 20);

        var tried = 0;
        using (Group.PauseMachine(node))
        {
            var before = (await Group.NodeOf(node).GetStatus()).LastEntry.Index;
            Failed failed;
            // A write that the node gets to only after its deadline never enters the log.
            do failed = (await entities[tried++].TryWrite("b")).ShouldBeOfType<Failed>();
            while ((await Group.NodeOf(node).GetStatus()).LastEntry.Index == before);
            failed.Cause.ShouldBeOfType<OutcomeUnknownException>();
            (await Task.WhenAll(entities.Skip(tried).Select(entity => entity.TryWrite("b"))))
                .ShouldAllBe(one => one is Failed);
        }

        // With Akka's circuit breakers this would take 30 s.
        await Eventually.Holds("an actor that writes", () => Written(node, 1), all => all.Count == 1,
            TimeSpan.FromSeconds(25));
        var patient = group.Client(Group.Patient);
        (await new Entity(patient, entities[tried - 1].Id).State()).Events.ShouldBe(["a", "b"]);
    }

    [Fact]
    public async Task A_write_waits_while_the_group_is_overloaded()
    {
        await using var group = new Group(1, "akka.raft.client.max-pending-requests = 1");
        var node = group.Node();
        var entity = await new Entity(node).Write("a");
        var client = Group.NodeOf(node).Client;

        Task write;
        using (Group.PauseMachine(node))
        {
            _ = client.Propose(Array.Empty<byte>(), Entity.Patience);
            await Should.ThrowAsync<OverloadedException>(() => client.Propose(Array.Empty<byte>()));
            write = entity.Write("b");
            // The check is refused again and again until its timeout, and so is the write.
            (await Health(node)).Exception.ShouldBeOfType<OverloadedException>();
            write.IsCompleted.ShouldBeFalse();
        }

        await write;
    }

    [Fact]
    public async Task At_a_cold_start_recoveries_wait_for_the_group_and_do_not_hold_up_its_own_journals()
    {
        await using var group = new Group(1, "akka.persistence.raft.mode = client");
        var system = group.Node(1);
        var recoveries = Task.WhenAll(Enumerable.Range(0, 500).Select(_ => new Entity(system).State()));
        (await Health(system)).Status.ShouldBe(PersistenceHealthStatus.Unhealthy);

        Raft.Get(system).Start(Props.Create(() => new PersistenceMachine()),
            RaftSettings.Create(system, "persistence"));

        await recoveries;
        await Eventually.Holds("a healthy journal", () => Health(system),
            health => health.Status == PersistenceHealthStatus.Healthy);
    }

    [Fact]
    public async Task The_first_read_waits_longer_than_the_request_timeout()
    {
        await using var group = new Group();
        var client = group.Client("akka.persistence.raft.request-timeout = 100ms");
        var ids = client.Queries().CurrentPersistenceIds().All(client);
        (await Health(client)).Status.ShouldBe(PersistenceHealthStatus.Unhealthy);

        group.Node();

        (await ids).ShouldBeEmpty();
    }

    [Fact]
    public async Task After_a_recovery_that_lost_events_their_actors_fail_and_projections_continue()
    {
        await using var group = new Group(2);
        var (first, second, client) = (group.Node(1), group.Node(2), group.Client());
        var entity = await new Entity(client).Write("kept");
        await Task.WhenAll(first.Terminate(), second.Terminate());
        var (data, old) = (Path.Combine(group.Folder.FullName, "1"), Path.Combine(group.Folder.FullName, "old"));
        foreach (var file in Directory.GetFiles(data, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(old, Path.GetRelativePath(data, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        (first, second) = (group.Node(1), group.Node(2));
        await entity.Write("lost", "lost");
        var projection = client.Queries().AllEvents(Offset.NoOffset()).Open(client);
        var byId = client.Queries().EventsByPersistenceId(entity.Id, 3, long.MaxValue).Open(client);
        for (var count = 0; count < 3; count++) await projection.Next();
        await byId.Next();
        await Task.WhenAll(first.Terminate(), second.Terminate());

        Directory.Delete(data, recursive: true);
        Directory.Move(old, data);
        var offline = group.Idle();
        await using (var node = await RaftOfflineNode.Open(offline, RaftSettings.Create(offline, "persistence")))
            await node.Recover(new NodeId("1"));
        await offline.Terminate();
        group.Node(1);

        // The first command may find that the client's session has ended.
        await Eventually.Holds("a write", () => Written(client, 1), all => all.Count == 1);
        (await entity.Do(puppet => puppet.SaveSnapshot("lost"))).ShouldBeOfType<SaveSnapshotFailure>()
            .Cause.ShouldBeOfType<WriterFencedException>();
        (await entity.TryWrite("late")).ShouldBeOfType<Failed>().Cause.ShouldBeOfType<WriterFencedException>();
        (await entity.Again().State()).Events.ShouldBe(["kept"]);
        (await projection.Next())!.Event.ShouldBe("a");
        await Should.ThrowAsync<InvalidOperationException>(byId.Next());
    }

    static Task<PersistenceHealthCheckResult> Health(ActorSystem system) =>
        Akka.Persistence.Persistence.Instance.Apply(system).CheckJournalHealthAsync(RaftPersistence.JournalPluginId);

    /// <summary>Those of some new actors that could recover and write.</summary>
    static async Task<List<Entity>> Written(ActorSystem system, int count)
    {
        var entities = Enumerable.Range(0, count).Select(_ => new Entity(system)).ToList();
        var writes = entities.ConvertAll(entity => entity.Write("a"));
        await ((Task)Task.WhenAll(writes)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. entities.Where((_, place) => writes[place].IsCompletedSuccessfully)];
    }
}
