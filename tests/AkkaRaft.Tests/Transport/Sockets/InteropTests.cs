using Akka.Remote;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>Interoperability with Akka.Remote's own transport.</summary>
public sealed class InteropTests : IAsyncLifetime
{
    /// <summary>With its envelope, it barely fits into a frame.</summary>
    const int Largest = 127_000;

    const string Akkas = TlsSystems.Akkas;
    const string Ours = "";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    [InlineData(Ours, Ours)]
    [InlineData("\nakka.remote.dot-netty.tcp.few-threads = off", Akkas)]
    public async Task Messages_of_all_sizes_go_both_ways(string caller, string called)
    {
        var (here, _) = _systems.Start(TlsSystems.Remoting(0) + caller);
        var (there, _) = _systems.Start(TlsSystems.Remoting(0) + called);
        var echo = here.ActorSelection(TlsSystems.Echo(there));

        foreach (var size in new[] { 1, 1_000, 64 * 1024, 100_000, Largest })
        {
            var sent = Enumerable.Range(0, size).Select(place => (byte)(place * 7 >> 2)).ToArray();
            (await echo.Ask<byte[]>(sent, Patience)).SequenceEqual(sent).ShouldBeTrue();
        }

        var many = await Task.WhenAll(Enumerable.Range(0, 500).Select(number => echo.Ask<int>(number, Patience)));
        many.ShouldBe(Enumerable.Range(0, 500));
    }

    [Theory]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    public async Task TLS_is_the_same_over_both(string caller, string called)
    {
        var (here, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("here")) + caller);
        var (there, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("there")) + called);
        var large = new string('x', 120_000);

        (await here.ActorSelection(TlsSystems.Echo(there)).Ask<string>(large, Patience)).ShouldBe(large);
    }

    /// <summary>As in a rolling upgrade: the other system is not notified of the shutdown.</summary>
    [Theory]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    public async Task System_that_restarts_at_its_port_with_the_other_transport_is_reachable(string before,
        string after)
    {
        var port = FreePort.Next();
        var (here, _) = _systems.Start(TlsSystems.Remoting(0) + before);
        var (old, _) = _systems.Start(TlsSystems.Remoting(port) + before);
        var echo = here.ActorSelection(TlsSystems.Echo(old));
        (await echo.Ask<int>(1, Patience)).ShouldBe(1);

        await old.Terminate();
        TlsSystems.Echo(_systems.Start(TlsSystems.Remoting(port) + after).System);

        await Eventually.Holds("the new one answers", () => Answers(echo), Patience);
    }

    [Theory]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    public async Task Quarantined_system_is_notified_and_shut_out(string who, string whom)
    {
        var (here, _) = _systems.Start(TlsSystems.Remoting(0) + who);
        var (there, _) = _systems.Start(TlsSystems.Remoting(0) + whom);
        var hears = Inbox.Create(there);
        there.EventStream.Subscribe(hears.Receiver, typeof(ThisActorSystemQuarantinedEvent));
        var echo = here.ActorSelection(TlsSystems.Echo(there));
        (await echo.Ask<int>(1, Patience)).ShouldBe(1);

        ((IRemoteActorRefProvider)here.Provider)
            .Quarantine(there.Provider.DefaultAddress, AddressUidExtension.Uid(there));

        var back = there.ActorSelection(TlsSystems.Echo(here));
        var heard = hears.ReceiveAsync(Patience);
        await Eventually.Holds("it hears of it when it calls", () =>
        {
            back.Tell(1);
            return heard.IsCompleted;
        }, Patience);
        (await heard).ShouldBeOfType<ThisActorSystemQuarantinedEvent>()
            .RemoteAddress.ShouldBe(here.Provider.DefaultAddress);
        (await Answers(echo)).ShouldBeFalse();
    }

    static async Task<bool> Answers(ActorSelection echo)
    {
        try
        {
            return await echo.Ask<int>(1, TimeSpan.FromMilliseconds(500)) == 1;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
