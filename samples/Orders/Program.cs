using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Dashboard;
using AkkaRaft.Hosting;
using AkkaRaft.Samples.Orders;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using OpenTelemetry.Metrics;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("AkkaRaft").AddPrometheusExporter());
builder.Services.AddRaft(host => host.DrainTime = builder.Configuration.GetValue<TimeSpan>("DrainTime"));
builder.Services.AddAkka("orders", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger())
    .WithRaft<OrderBook>(builder.Configuration.GetSection("Raft")));

var app = builder.Build();
app.UseRaft();
app.MapHealthChecks("/live", new HealthCheckOptions { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });
app.MapPrometheusScrapingEndpoint();   // /metrics
app.MapRaftDashboard("/raft");
app.MapOrders();
app.Run();
