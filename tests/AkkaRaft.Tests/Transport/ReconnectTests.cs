using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

public sealed class ReconnectTests : IAsyncLifetime
{
    readonly ActorSystem _here = Start();
    readonly ActorSystem _there = Start();

    static ActorSystem Start() => ActorSystem.Create("reconnect", ConfigurationFactory.ParseString("""
        akka.loglevel = ERROR
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """).WithFallback(Raft.RemotingConfig()).WithFallback(Raft.DefaultConfig()));

    /// <summary>Both processes keep running, and neither is quarantined.</summary>
    [Fact]
    public async Task Messages_arrive_through_the_next_connection()
    {
        var there = ((ExtendedActorSystem)_there).Provider.DefaultAddress;
        var closed = new TaskCompletionSource();
        _there.ActorOf(Props.Create(() => new Closed(closed)));
        await Answers(there);

        NodePath.Reconnect((ExtendedActorSystem)_here, $"{there.Host}:{there.Port}");

        await closed.Task.WaitAsync(TimeSpan.FromSeconds(30));
        await Answers(there);
    }

    async Task Answers(Address there)
    {
        var guardian = _here.ActorSelection(new RootActorPath(there) / "user");
        await Eventually.Holds("the other system answers", () =>
            guardian.Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(1))
                .ContinueWith(task => task.IsCompletedSuccessfully));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_here.Terminate(), _there.Terminate());

    sealed class Closed : UntypedActor
    {
        readonly TaskCompletionSource _closed;

        public Closed(TaskCompletionSource closed)
        {
            _closed = closed;
            Context.System.EventStream.Subscribe(Self, typeof(Akka.Remote.DisassociatedEvent));
        }

        protected override void OnReceive(object message) => _closed.TrySetResult();
    }
}
