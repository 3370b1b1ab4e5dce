using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;
using AkkaRaft.Hosting.Tests.Options;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Tests.Guest;

public sealed class RemotingTests : HostedTest
{
    [Theory]
    [InlineData("enable-pooling = false", true)]
    [InlineData("server-socket-worker-pool.pool-size-max = 4", false)]
    public async Task A_setting_that_only_DotNetty_has_keeps_DotNetty(string setting, bool isBeforeWithRaft)
    {
        var log = new Warnings();
        var hocon = $"{SocketSettings.Section}.{setting}";
        var host = await App.Start(akka => akka
                .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
                .AddHocon(isBeforeWithRaft ? hocon : "unused = 0", HoconAddMode.Append)
                .WithRaft<Tally>(App.Alone())
                .AddHocon(hocon, HoconAddMode.Append),
            builder => builder.Logging.AddProvider(log));

        var raft = host.Services.GetRequiredService<IRaft<Tally>>();
        (await raft.Propose<long>(new Increase(1), HostedApp.Patience)).ShouldBe(1);
        await Eventually.Holds("the log says why",
            () => log.Told.Any(line => line.Contains("keeps its own transport, DotNetty") && line.Contains(hocon)));
    }

    [Theory]
    [InlineData("unused = 0", 20)]
    [InlineData("akka.actor.provider = remote", 124)]
    [InlineData("akka { actor.provider = remote, remote.transport-failure-detector.acceptable-heartbeat-pause = 5m }",
        304)]
    [InlineData("akka { actor.provider = remote, remote.dot-netty.tcp.stalled-after = 30s }", 30)]
    public void An_application_with_its_own_remoting_keeps_connections_as_long_as_without_Raft(
        string hocon, int seconds)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "story").AddHocon(hocon, HoconAddMode.Append);

        akka.WithRaft<Tally>(App.Alone()).WithRaftClient<Tally>();

        SocketSettings.StalledAfterOf(akka.Configuration.Value).ShouldBe(TimeSpan.FromSeconds(seconds));
    }
}
