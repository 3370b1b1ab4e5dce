using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting.Tests.Options;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.Hosting.Tests.Web;

public sealed class UseRaftTests
{
    readonly WebApplicationBuilder _builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());

    public UseRaftTests() => _builder.WebHost.UseKestrelCore();

    [Fact]
    public void Without_AddRaft_it_says_what_is_missing() =>
        Should.Throw<InvalidOperationException>(() => _builder.Build().UseRaft()).Message.ShouldContain("AddRaft");

    [Fact]
    public void A_drain_time_that_leaves_none_to_stop_is_refused()
    {
        _builder.Services.AddRaft(host => host.DrainTime = TimeSpan.FromSeconds(30));

        Should.Throw<RaftSettingsException>(() => _builder.Build().UseRaft()).Errors.ShouldHaveSingleItem()
            .ShouldContain("DrainTime = 00:00:30");
    }

    [Fact]
    public void A_host_that_may_take_for_ever_to_stop_has_time_for_any_drain()
    {
        _builder.Services.AddRaft(host => host.DrainTime = TimeSpan.FromMinutes(5))
            .Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);

        Should.NotThrow(() => _builder.Build().UseRaft());
    }

    [Fact]
    public void Services_that_stop_concurrently_cause_a_warning()
    {
        var log = new Warnings();
        _builder.Logging.AddProvider(log);
        _builder.Services.AddRaft().Configure<HostOptions>(host => host.ServicesStopConcurrently = true);

        _builder.Build().UseRaft();

        log.Told.ShouldHaveSingleItem().ShouldContain("ServicesStopConcurrently");
    }
}
