using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Service1;

var builder = WebApplication.CreateBuilder(args);
var raft = builder.Configuration.GetSection("Raft");
var canCancel = builder.Configuration["Release"] == "cancels";
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Services.AddHealthChecks();
builder.Services.AddRaft(host => host.DrainTime = builder.Configuration.GetValue<TimeSpan>("DrainTime"));
builder.Services.AddAkka(raft["ClusterId"]!, akka =>
{
    akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger());
    _ = canCancel ? akka.WithRaft<ClosingSeatMachine>(raft) : akka.WithRaft<SeatMachine>(raft);
    if (builder.Configuration["Release"] == "2") akka.WithRaft<SeatMachine>(raft, "balcony");
});

var app = builder.Build();
app.UseRaft();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapGet("/why", async (HealthCheckService health) =>
    (await health.CheckHealthAsync(check => check.Tags.Contains("ready"))).Entries.First().Value.Description ?? "");
app.MapGet("/leader", async () => $"{(await Status()).Leader}");
app.MapGet("/heard", async () => (await Status()).Peers.Count(peer => peer.HeardAgo is not null));
app.MapPut("/{group}/{seat}", async (string group, string seat) =>
    await (await Of(group)).Propose(new Reserve(seat, "ann")) is { Buyer: "ann" });
app.MapGet("/{group}/{seat}", async (string group, string seat) =>
    await (await Of(group)).Query(new BuyerOf(seat)) ?? "");
app.MapDelete("/{group}", async (string group) => await (await Of(group)).Propose(new CancelAll()));
app.Run();

async Task<AkkaRaft.RaftStatus> Status() => await (await Of("default")).GetStatus();

Task<AkkaRaft.RaftGroup> Of(string group) => canCancel
    ? app.Services.GetRequiredKeyedService<IRaft<ClosingSeatMachine>>(group).GetGroup()
    : app.Services.GetRequiredKeyedService<IRaft<SeatMachine>>(group).GetGroup();
