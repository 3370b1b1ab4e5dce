namespace AkkaRaft.Persistence.Tests.Slicing;

[Slow]
public sealed class GroupOutageTests
{
    [Fact]
    public async Task Writes_to_one_group_pass_those_that_wait_for_the_other()
    {
        await using var groups = new TwoGroups();
        groups.StartNodes();
        var client = groups.Client();
        var (low, high) = (new Entity(client, TwoGroups.IdIn(0)), new Entity(client, TwoGroups.IdIn(512)));
        await Task.WhenAll(low.Write("a"), high.Write("a"));
        var held = new TaskCompletionSource();
        _ = RaftPersistence.Get(client).EventLanes.Run(high.Id, () => held.Task);

        var waiting = high.Write("b");
        foreach (var one in Streams.Texts(20)) await low.Write(one);

        waiting.IsCompleted.ShouldBeFalse();
        held.SetResult();
        await waiting;
    }

    [Fact]
    public async Task A_process_starts_while_a_group_is_down_and_that_groups_actors_fail_at_once_until_it_is_back()
    {
        await using var groups = new TwoGroups();
        var (_, second) = groups.StartNodes();
        var (low, high, before) = (TwoGroups.IdIn(0), TwoGroups.IdIn(512), groups.Client());
        await Task.WhenAll(new Entity(before, low).Write("low"), new Entity(before, high).Write("high"));
        await second.Terminate();

        var client = groups.Client(more: $$"""
            {{TwoGroups.Impatient}}
            akka.persistence {
              raft.startup-timeout = 10m
              journal.raft { circuit-breaker.call-timeout = 11m, recovery-event-timeout = 11m }
              snapshot-store.raft.circuit-breaker.call-timeout = 11m
            }
            """);
        // If each of these waited for the request timeout, they would hold Akka's 50 permits for two minutes.
        var blocked = Enumerable.Range(0, 2000).Select(_ => new Entity(client, TwoGroups.IdIn(512)).State()).ToList();

        (await Recovered(client, low)).ShouldBe(["low"]);
        await Should.ThrowAsync<Exception>(Task.WhenAll(blocked));
        blocked.ShouldAllBe(recovery => recovery.IsFaulted);
        blocked.Count(recovery => recovery.Exception!.InnerException is RaftException).ShouldBeInRange(1, 50);
        blocked[^1].Exception!.InnerException!.Message.ShouldContain("\"second\" has stopped answering");
        var health = await Health(client, PersistenceHealthStatus.Degraded);
        health.Description!.ShouldContain("\"second\" does not");
        health.Description!.ShouldNotContain(health.Exception.ShouldNotBeNull().Message);

        groups.Second.Node();
        (await Recovered(client, high)).ShouldBe(["high"]);
        await Health(client, PersistenceHealthStatus.Healthy);
    }

    [Fact]
    public async Task Until_any_group_answers_a_recovery_waits_longer_than_the_request_timeout()
    {
        await using var groups = new TwoGroups();
        var (first, second) = groups.StartNodes();
        var entity = await new Entity(groups.Client(), TwoGroups.IdIn(0)).Write("a");
        await Task.WhenAll(first.Terminate(), second.Terminate());
        var client = groups.Client(more: TwoGroups.Impatient);

        var recovery = new Entity(client, entity.Id).State();
        // Each check waits for 2 s.
        for (var check = 0; check < 2; check++) await Health(client, PersistenceHealthStatus.Unhealthy);

        recovery.IsCompleted.ShouldBeFalse();
    }

    /// <summary>Starts the actor again, as its supervisor would.</summary>
    static async Task<IReadOnlyList<object>> Recovered(ActorSystem system, string id) =>
        (await Eventually.Holds($"a recovery of {id}", () => new Entity(system, id).State()
            .ContinueWith(done => done.IsCompletedSuccessfully ? done.Result : null, TaskScheduler.Default),
            state => state is not null))!.Events;

    static Task<PersistenceHealthCheckResult> Health(ActorSystem system, PersistenceHealthStatus status) =>
        Eventually.Holds($"a journal that is {status}", () => Akka.Persistence.Persistence.Instance.Apply(system)
            .CheckJournalHealthAsync(RaftPersistence.JournalPluginId), health => health.Status == status);
}
