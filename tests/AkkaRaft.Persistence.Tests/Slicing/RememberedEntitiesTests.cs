using Akka.Cluster.Sharding;
using Akka.Event;

namespace AkkaRaft.Persistence.Tests.Slicing;

/// <summary>A shard whose remembered entities are in one group would stop its entities of all groups with it.</summary>
public sealed class RememberedEntitiesTests : IAsyncLifetime
{
    const string Remedy = "remember-entities-store = ddata";

    readonly TwoGroups _groups = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _groups.DisposeAsync();

    [Theory]
    [InlineData("state-store-mode = ddata, remember-entities-store = eventsourced", true)]
    [InlineData("state-store-mode = persistence, remember-entities-store = ddata", true)]
    [InlineData("state-store-mode = ddata, remember-entities-store = ddata", false)]
    [InlineData("remember-entities-store = eventsourced, journal-plugin-id = akka.persistence.journal.inmem", false)]
    [InlineData("remember-entities-store = eventsourced, remember-entities = off", false)]
    public void Several_groups_refuse_to_start_with_remembered_entities(string sharding, bool isRefused)
    {
        var system = _groups.Client(
            more: $"akka.extensions = []\nakka.cluster.sharding {{ remember-entities = on, {sharding} }}");

        var error = Record.Exception(() => RaftPersistence.Get(system));

        if (isRefused) error.ShouldBeOfType<ConfigurationException>().Message.ShouldContain(Remedy);
        else error.ShouldBeNull();
    }

    [Fact, Slow]
    public async Task A_region_that_is_set_up_in_code_starts_no_shard()
    {
        _groups.StartNodes();
        var system = _groups.Client(more: Warnings.On + "akka.actor.provider = cluster");
        var refusal = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe<Error>(system.ActorOf(Props.Create(() => new Listener(refusal))));
        var cluster = Akka.Cluster.Cluster.Get(system);
        await cluster.JoinAsync(cluster.SelfAddress);
        var sharding = ClusterSharding.Get(system);
        var region = await sharding.StartAsync("accounts", _ => Props.Empty,
            ClusterShardingSettings.Create(system).WithRememberEntities(true)
                .WithStateStoreMode(StateStoreMode.Persistence), HashCodeMessageExtractor.Create(1, _ => null));

        region.Tell(new ShardingEnvelope("one", "hello"));

        (await refusal.Task.WaitAsync(Entity.Patience)).Message.ShouldContain(Remedy);
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(TaskCompletionSource<Exception> refusal) => Receive<Error>(error =>
        {
            if (error.Cause is ConfigurationException cause) refusal.TrySetResult(cause);
        });
    }
}
