using System.Net;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Web;

/// <summary><c>builder.AddRaft</c> and <c>app.MapRaft</c>.</summary>
public sealed class TwoLinesTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("shop", "Raft:SystemName=shop", "Raft:ClusterId=orders.2")]
    [InlineData("orders", "Raft:SystemName=", "Raft:ClusterId=orders")]
    [InlineData("raft")]
    public async Task The_system_has_the_name_that_the_tool_assumes(string name, params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddRaft<Counter>().Services.UseInMemoryRaft();
        builder.Configuration.AddCommandLine(settings);
        using var host = builder.Build();

        await host.StartAsync();

        host.Services.GetRequiredService<ActorSystem>().Name.ShouldBe(name);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_cluster_id_that_cannot_name_a_system_is_refused()
    {
        var builder = Builder("Raft:ClusterId=orders.2");
        builder.AddRaft<Counter>();
        await using var app = builder.Build();

        (await Should.ThrowAsync<RaftSettingsException>(() => app.StartAsync())).Errors.ShouldHaveSingleItem()
            .ShouldContain("Set Raft:SystemName");
    }

    [Theory]
    [InlineData("5s", 5000)]
    [InlineData("00:00:05", 5000)]
    [InlineData("250ms", 250)]
    [InlineData("0", 0)]
    [InlineData("", 0)]
    public async Task The_drain_time_is_a_setting(string text, int milliseconds)
    {
        var builder = Builder($"DrainTime={text}");
        builder.AddRaft<Counter>();
        builder.Services.AddRaft(host => host.StopHostWithNode = false);
        await using var app = builder.Build();

        var options = app.Services.GetRequiredService<RaftHostingOptions>();

        (options.DrainTime.TotalMilliseconds, options.StopHostWithNode).ShouldBe((milliseconds, false));
    }

    [Theory]
    [InlineData("soon", "it must be a time")]
    [InlineData("5", "it must be a time")]
    [InlineData("-5s", "it must be a time")]
    [InlineData("-00:00:05", "it must be a time")]
    [InlineData("infinite", "it must be a time")]
    [InlineData("99999999999999999d", "it must be a time")]
    [InlineData("5s", "Remove one of them")]
    public async Task A_drain_time_that_is_wrong_or_contradicts_the_code_is_refused(string text, string why)
    {
        var builder = Builder($"DrainTime={text}");
        builder.AddRaft<Counter>();
        builder.Services.AddRaft(host => host.DrainTime = TimeSpan.FromSeconds(1));
        await using var app = builder.Build();

        Should.Throw<RaftSettingsException>(() => app.MapRaft()).Errors.ShouldHaveSingleItem().ShouldContain(why);
    }

    [Fact]
    public void A_second_call_or_an_earlier_AddAkka_is_refused()
    {
        var (twice, own) = (Builder(), Builder());
        twice.AddRaft<Counter>();
        own.Services.AddAkka("own", _ => { });

        foreach (var builder in new[] { twice, own })
            Should.Throw<InvalidOperationException>(() => builder.AddRaft<Counter>()).Message.ShouldContain("AddAkka");
    }

    [Fact]
    public async Task A_later_AddAkka_fails_the_start()
    {
        var builder = Builder();
        builder.AddRaft<Counter>();
        builder.Services.AddAkka("own", _ => { }).UseInMemoryRaft();
        await using var app = builder.Build();

        (await Should.ThrowAsync<InvalidOperationException>(() => app.StartAsync())).Message.ShouldContain("AddAkka");
    }

    [Fact]
    public async Task Actors_of_the_callback_find_the_group()
    {
        var builder = Builder();
        IActorRef? counter = null;
        builder.Services.UseInMemoryRaft();
        builder.AddRaft<Counter>(akka => akka.WithActors((_, registry) => counter = registry.Get<Counter>()));
        await using var app = builder.Build();

        await app.StartAsync();

        (await counter.ShouldNotBeNull().Ask<long>(new Add(3), Patience)).ShouldBe(3);
        await app.StopAsync();
    }

    [Fact]
    public async Task The_probes_need_no_user_and_print_no_reasons()
    {
        var builder = Builder();
        builder.AddRaft<Counter>();
        builder.Services.UseInMemoryRaft().AddAuthorizationBuilder()
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAssertion(_ => false).Build());
        builder.Services.AddHealthChecks().AddCheck("own", () => HealthCheckResult.Unhealthy("a reason"), ["ready"]);
        await using var app = builder.Build();
        app.MapRaft();
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        using var ready = await http.GetAsync("/ready");

        ready.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await ready.Content.ReadAsStringAsync()).ShouldBe("Unhealthy");
        (await http.GetStringAsync("/live")).ShouldBe("Healthy");
        await app.StopAsync();
    }

    [Fact]
    public async Task A_test_of_the_service_overrides_its_settings()
    {
        await using var factory = new WebApplicationFactory<Counter>();
        await using var service = factory.WithWebHostBuilder(web => web.UseInMemoryRaft()
            .UseContentRoot(AppContext.BaseDirectory).UseSetting("Raft:GroupId", "sums")
            .ConfigureAppConfiguration(settings => settings.AddCommandLine(["Raft:ClusterId=test", "DrainTime=1ms"])));

        (await service.CreateClient().GetStringAsync("/")).ShouldBe("0");

        var group = await service.Services.GetRequiredService<IRaft<Counter>>().GetGroup();
        group.Settings.GroupId.Value.ShouldBe("sums");
        service.Services.GetRequiredService<ActorSystem>().Name.ShouldBe("test");
        service.Services.GetRequiredService<RaftHostingOptions>().DrainTime.ShouldBe(TimeSpan.FromMilliseconds(1));
        (await service.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Keys
            .ShouldContain("raft-sums-ready");
    }

    static WebApplicationBuilder Builder(params string[] settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { Args = settings });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting();
        return builder;
    }
}
