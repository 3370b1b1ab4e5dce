using Akka.Hosting;
using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Dashboard;
using AkkaRaft.Hosting;
using OpenTelemetry.Metrics;
using Raft.Service1;

var builder = WebApplication.CreateBuilder(args);
var raft = builder.Configuration.GetSection("Raft");
builder.Services.AddHealthChecks();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("AkkaRaft").AddPrometheusExporter());
builder.Services.AddRaft(host => host.DrainTime = builder.Configuration.GetValue<TimeSpan>("DrainTime"));
// The tool akkaraft reads the ActorSystem's name from the same setting.
builder.Services.AddAkka(raft["SystemName"] ?? "the-cluster", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger())
    .WithRaft<SeatMachine>(raft));

var app = builder.Build();
app.UseRaft();
app.MapHealthChecks("/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/ready", new()
{
    Predicate = check => check.Tags.Contains("ready"),
    ResponseWriter = (http, report) => http.Response.WriteAsync(
        string.Join('\n', [$"{report.Status}", .. report.Entries.Values.Select(check => check.Description)])),
});
app.MapPrometheusScrapingEndpoint();
app.MapRaftDashboard("/raft");

// A retry with the same Idempotency-Key header gets the first answer. UseRaft turns a refusal into status 422.
app.MapPut("/seats/{seat}", (string seat, string buyer, HttpRequest request, IRaft<SeatMachine> seats) =>
    seats.Propose(new Reserve(seat, buyer).WithIdempotencyKey(request.IdempotencyKey())));
app.MapGet("/seats/{seat}", async (string seat, IRaft<SeatMachine> seats) =>
    await seats.Query(new BuyerOf(seat)) is { } buyer ? Results.Text(buyer) : Results.NotFound());
app.Run();
