using AkkaRaft.Hosting.Tests.Groups;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Health;

[Collection(nameof(Environment.ExitCode))]
public sealed class HungMachineTests : HostedTest
{
    readonly TaskCompletionSource _release = new();

    [Fact]
    public async Task A_node_is_not_live_until_its_hung_handler_returns()
    {
        var host = await StartHanging(stopsHost: false);

        var hung = await Becomes(host, HealthStatus.Unhealthy, "is stuck");

        // A handler's description can include the name of a timer, which is the application's data.
        var handler = $"the handler of command {typeof(Increase)}";
        hung.Entries.Values.Single().Description!.ShouldNotContain(handler);
        var group = await host.Services.GetRequiredService<IRaft<Hanging>>().GetGroup();
        (await group.GetStatus()).Machine.Trouble.ShouldNotBeNull().ShouldContain(handler);

        _release.SetResult();
        await Becomes(host, HealthStatus.Healthy);
    }

    [Fact, Slow]
    public async Task A_host_stops_if_no_probe_restarts_its_hung_node()
    {
        var host = await StartHanging(stopsHost: true);

        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await Eventually.Holds("the host stops", () => stopping.IsCancellationRequested);

        Environment.ExitCode.ShouldBe(1);
    }

    public override Task DisposeAsync()
    {
        _release.TrySetResult();
        Environment.ExitCode = 0;
        return base.DisposeAsync();
    }

    static Task<HealthReport> Becomes(IHost host, HealthStatus status, string reason = "") =>
        Eventually.Holds($"live is {status} {reason}", () => host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Contains("live")), report => report.Status == status
            && $"{report.Entries.Values.Single().Description}".Contains(reason, StringComparison.Ordinal));

    async Task<IHost> StartHanging(bool stopsHost)
    {
        var node = App.Alone() + (options => options.StallTimeout = TimeSpan.FromMilliseconds(50));
        var host = await App.Start(akka => akka.WithRaft<Hanging>(node), builder => builder.Services
            .AddSingleton(_release).AddRaft(options => options.StopHostWithNode = stopsHost).AddHealthChecks());
        _ = host.Services.GetRequiredService<IRaft<Hanging>>().Propose(new Increase(1), HostedApp.Patience);
        return host;
    }

    internal sealed class Hanging : TransactionalStateMachine
    {
        public Hanging(TaskCompletionSource release) => Command((Increase _) => release.Task.Wait());
    }
}
