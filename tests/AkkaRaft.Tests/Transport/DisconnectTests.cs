using Akka.Event;
using Akka.Remote;

namespace AkkaRaft.Tests.Transport;

/// <summary>A client that exits, as each run of the tool does, is not an error at the node.</summary>
public sealed class DisconnectTests : IAsyncLifetime
{
    // Akka.Remote loses its own shutdown notice in a race, about four times in five.
    const int Clients = 5;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData(false, ""), InlineData(true, ""), InlineData(false, TlsSystems.Akkas)]
    public async Task A_system_that_ends_leaves_no_warning_or_error_at_its_peer(bool hasTls, string ofNode)
    {
        var hocon = hasTls ? _systems.Hocon(_systems.Authority.Issue("both")) : TlsSystems.Remoting(0);
        var (node, lines) = _systems.Start($"{hocon}{ofNode}\nakka.log-dead-letters = on");
        var echo = TlsSystems.Echo(node);
        node.EventStream.Subscribe(node.ActorOf(Props.Create(() => new Departures())), typeof(DisassociatedEvent));

        for (var run = 0; run < Clients; run++)
        {
            var (client, _) = _systems.Start(hocon);
            await client.ActorSelection(echo).Ask<int>(run, Patience);
            await client.Terminate();
            await lines.Has($"{client.Provider.DefaultAddress} has left");
        }

        lines.All.Where(line => !line.StartsWith("Info", StringComparison.Ordinal)
            || line.Contains("[InboundPayload]", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    sealed class Departures : ReceiveActor
    {
        public Departures() =>
            Receive<DisassociatedEvent>(gone => Context.GetLogger().Info("{0} has left", gone.RemoteAddress));
    }
}
