using Akka.Hosting;
using AkkaRaft.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.OrderService;

/// <summary>One hosted node. It prints its log, and <see cref="Ready"/> when a deployment may go on.</summary>
internal static class Program
{
    public const string SystemName = "orders";
    public const string Ready = "The node is ready.";

    static async Task Main(string[] arguments)
    {
        var builder = Host.CreateApplicationBuilder(arguments);
        builder.Logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.TimestampFormat = "HH:mm:ss.fff ";
        });
        // Each probe of a node that is not ready yet would be logged.
        builder.Logging.AddFilter("Microsoft", LogLevel.None);
        builder.Services.AddSingleton(new Deployment(builder.Configuration.GetValue<Changes>(nameof(Changes))));
        builder.Services.AddHealthChecks();
        builder.Services.AddRaft();
        builder.Services.AddAkka(SystemName, akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger())
            .WithRaft<Orders>(builder.Configuration.GetSection("Raft")));

        using var host = builder.Build();
        await host.StartAsync();
        await WhenReady(host.Services.GetRequiredService<HealthCheckService>());
        await Console.Out.WriteLineAsync(Ready);
        await host.WaitForShutdownAsync();
    }

    static async Task WhenReady(HealthCheckService checks)
    {
        while (await checks.CheckHealthAsync(check => check.Tags.Contains("ready"))
            is { Status: HealthStatus.Unhealthy }) await Task.Delay(100);
    }
}
