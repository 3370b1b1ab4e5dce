using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class OutboxHostingTests
{
    [Fact]
    public async Task Each_attempt_has_a_scope_and_a_failed_message_degrades_only_its_own_check()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var scopes = new List<Sender>();
        builder.Services.AddHealthChecks();
        builder.Services.AddRaft();
        builder.Services.AddScoped<IOutboxHandler<string>>(_ => new Sender(scopes));
        builder.Services.AddAkka("mail", akka => akka.WithRaft<Mailbox>(options =>
            (options.OutboxMaxAttempts, options.OutboxBackoffMin) = (2, TimeSpan.FromMilliseconds(1))));
        builder.Services.UseInMemoryRaft();
        using var host = builder.Build();
        await host.StartAsync();
        var health = host.Services.GetRequiredService<HealthCheckService>();

        await host.Services.GetRequiredService<IRaft<Mailbox>>().Propose("hello", TimeSpan.FromMinutes(1));

        var report = await Eventually.Holds("it has failed",
            () => health.CheckHealthAsync(check => check.Tags.Contains("actions")),
            found => found.Status == HealthStatus.Degraded);
        report.Entries.Values.Single().Description.ShouldNotBeNull().ShouldContain("akkaraft outbox retry --failed");
        await Eventually.Holds("it is ready", async () =>
            (await health.CheckHealthAsync(check => check.Tags.Contains("ready"))).Status == HealthStatus.Healthy);
        scopes.Distinct().Count().ShouldBe(2);
        await host.StopAsync();
    }

    public sealed class Mailbox : TableStateMachine
    {
        public Mailbox()
        {
            var mails = Outbox<string>();
            Command((string text) => mails.Send(text));
        }
    }

    sealed class Sender(List<Sender> disposed) : IOutboxHandler<string>, IDisposable
    {
        public Task<object?> Deliver(string message, OutboxContext context, CancellationToken cancellationToken) =>
            throw new IOException("down");

        public void Dispose() => disposed.Add(this);
    }
}
