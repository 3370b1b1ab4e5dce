using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Dashboard;
using AkkaRaft.Hosting;
using OpenTelemetry.Metrics;
using Raft.Service1;

var builder = WebApplication.CreateBuilder(args);
builder.AddRaft<SeatMachine>();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("AkkaRaft").AddPrometheusExporter());

var app = builder.Build();
app.MapRaft();
// Outside Development, the dashboard needs a ReadPolicy: see AkkaRaft's docs/dashboard.md.
app.MapRaftDashboard("/raft", options => app.Configuration.Bind("Dashboard", options));

// Metrics are not for the service's callers, so they have a port of their own. Kestrel must listen there too.
var metricsPort = app.Configuration.GetValue<int?>("MetricsPort");
app.UseOpenTelemetryPrometheusScrapingEndpoint(http => http.Request.Path == "/metrics"
    && (metricsPort is null ? app.Environment.IsDevelopment() : http.Connection.LocalPort == metricsPort));

// A retry with the same Idempotency-Key header gets the first answer. MapRaft turns a refusal into status 422.
app.MapPut("/seats/{seat}", (string seat, string buyer, HttpRequest request, IRaft<SeatMachine> seats) =>
    seats.Propose(new Reserve(seat, buyer).WithIdempotencyKey(request.IdempotencyKey())));
app.MapGet("/seats/{seat}", async (string seat, IRaft<SeatMachine> seats) =>
    await seats.Query(new BuyerOf(seat)) is { } buyer ? Results.Text(buyer) : Results.NotFound());

// Server-sent events: the buyer now, and again whenever it changes. The stream continues through a failover.
app.MapGet("/seats/{seat}/live", (string seat, IRaft<SeatMachine> seats, CancellationToken stop) =>
    TypedResults.ServerSentEvents(seats.Watch(new BuyerOf(seat), stop).Select(buyer => buyer ?? "")));
app.Run();
