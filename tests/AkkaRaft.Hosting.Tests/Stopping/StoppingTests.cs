using System.Collections.Concurrent;
using Akka;
using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Hosting.Tests.Options;
using AkkaRaft.Tests.Journals;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.Hosting.Tests.Stopping;

[Collection(nameof(Environment.ExitCode))]
public sealed class StoppingTests : HostedTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_permanent_node_failure_stops_the_host_unless_that_is_disabled(bool stopsHost)
    {
        using var disk = new FaultyDisk();
        var alone = App.Alone();
        var host = await App.Start(akka => akka.AddHocon(disk.Config, HoconAddMode.Append).WithRaft<Counted>(options =>
        {
            alone(options);
            (options.JournalPluginId, options.JournalMaxRestarts) = (FaultyDisk.PluginId, 0);
        }), builder => builder.Services.AddRaft(options => options.StopHostWithNode = stopsHost));
        var raft = host.Services.GetRequiredService<IRaft<Counted>>();
        await raft.Propose(new Increase(1), HostedApp.Patience);

        disk.HoldsWrites = true;
        var lost = raft.Propose(new Increase(1), TimeSpan.FromSeconds(1));
        disk.NextWrite().Fail("the disk has gone");
        await (await raft.GetGroup()).WhenStopped.WaitAsync(HostedApp.Patience);
        await lost.ShouldThrowAsync<RaftException>();

        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        if (stopsHost) await Eventually.Holds("the host stops", () => stopping.IsCancellationRequested);
        else stopping.IsCancellationRequested.ShouldBeFalse();
        if (stopsHost) Environment.ExitCode.ShouldBe(1);
        Environment.ExitCode = 0;   // of the tests' own process
    }

    [Fact]
    public async Task A_host_warns_when_its_node_would_stop_before_the_web_server()
    {
        var log = new Warnings();
        using var host = new HostBuilder()
            .ConfigureWebHost(web => web.UseKestrelCore().UseUrls("http://127.0.0.1:0").Configure(_ => { }))
            .ConfigureLogging(logging => logging.AddProvider(log))
            .ConfigureServices(services => services.AddRaft().AddAkka("story", akka => akka
                .AddHocon("akka.stdout-loglevel = OFF", HoconAddMode.Append).WithRaft<Tally>(App.Alone())))
            .Build();

        await host.StartAsync();
        await host.StopAsync();

        log.Told.ShouldContain(line => line.Contains("AddAkka was called after the web server"));
    }

    [Fact]
    public async Task The_node_and_its_client_outlive_the_actors_of_the_application()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone()));
        var system = host.Services.GetRequiredService<ActorSystem>();
        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        await group.Propose<long>(new Increase(0), HostedApp.Patience);
        var writes = new ConcurrentQueue<Task<long>>();
        Action write = () =>
        {
            var written = group.Propose<long>(new Increase(1), HostedApp.Patience);
            writes.Enqueue(written);
            Task.WaitAny(written);
        };
        foreach (var phase in new[]
            { CoordinatedShutdown.PhaseServiceStop, CoordinatedShutdown.PhaseBeforeActorSystemTerminate })
        {
            CoordinatedShutdown.Get(system)
                .AddTask(phase, "write", () => Task.Run(write).ContinueWith(_ => Done.Instance));
        }

        system.ActorOf(Props.Create(() => new WritesWhenStopped(write)));

        await host.StopAsync();

        await system.WhenTerminated.WaitAsync(HostedApp.Patience);
        (await Task.WhenAll(writes)).ShouldBe([1, 2, 3], ignoreOrder: true);
        (await group.WhenStopped).Cause.ShouldBeNull();
    }

    [Fact]
    public async Task A_shutdown_that_leaves_the_ActorSystem_running_stops_the_node()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone()).AddHocon(
            "akka.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }",
            HoconAddMode.Prepend));
        using var system = host.Services.GetRequiredService<ActorSystem>();
        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();

        await host.StopAsync();

        (await group.WhenStopped.WaitAsync(HostedApp.Patience)).Cause.ShouldBeNull();
        system.WhenTerminated.IsCompleted.ShouldBeFalse();
    }

    sealed class WritesWhenStopped(Action write) : ReceiveActor
    {
        protected override void PostStop() => write();
    }

    /// <summary>It takes no snapshots, for which the journal's plug-in has no store.</summary>
    internal sealed class Counted : RaftStateMachine
    {
        long _value;

        public Counted() => Command<Increase>(increase => _value += increase.By);
    }
}
