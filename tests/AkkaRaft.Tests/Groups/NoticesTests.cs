using System.Collections.Concurrent;
using Akka.Event;

namespace AkkaRaft.Tests.Groups;

/// <summary>Once for an actor system, not for each group.</summary>
public sealed class NoticesTests : IAsyncLifetime
{
    const string Gate = "akka.remote.retry-gate-closed-for = 5s";

    readonly LocalCluster _cluster = new(2, more: Gate);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task A_warning_of_the_remoting_comes_once_for_each_actor_system()
    {
        foreach (var node in new[] { 1, 2 })
        {
            var system = _cluster.NewSystem(node);
            var heard = new ConcurrentQueue<string>();
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(heard))), typeof(Warning));
            foreach (var group in new[] { "orders", "stock", "prices" })
                Raft.Get(system).Start(Props.Create(() => new Tally()),
                    RaftSettings.Create(system).WithGroupId(new GroupId(group)));

            system.Log.Warning("the last one");
            await Eventually.Holds("all warnings are there", () => heard.Contains("the last one"),
                TimeSpan.FromSeconds(30));
            heard.Count(text => text.StartsWith(Gate, StringComparison.Ordinal)).ShouldBe(1);
        }
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<string> heard) =>
            Receive<Warning>(warning => heard.Enqueue($"{warning.Message}"));
    }
}
