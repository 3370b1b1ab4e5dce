using AkkaRaft.AspNetCore;
using AkkaRaft.Dashboard;
using AkkaRaft.Hosting;
using AkkaRaft.Samples.Orders;
using OpenTelemetry.Metrics;

var builder = WebApplication.CreateBuilder(args);
builder.AddRaft<OrderBook>();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("AkkaRaft").AddPrometheusExporter());

var app = builder.Build();
app.MapRaft();
app.MapRaftDashboard("/raft");
app.MapOrders();

// Metrics are not for the service's callers, so they have a port of their own. Kestrel must listen there too.
var metricsPort = app.Configuration.GetValue<int?>("MetricsPort");
app.UseOpenTelemetryPrometheusScrapingEndpoint(http => http.Request.Path == "/metrics"
    && (metricsPort is null ? app.Environment.IsDevelopment() : http.Connection.LocalPort == metricsPort));
app.Run();
