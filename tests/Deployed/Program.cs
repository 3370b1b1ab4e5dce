using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Raft.Service1;

var builder = WebApplication.CreateBuilder(args);
var raft = builder.Configuration.GetSection("Raft");
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Services.AddHealthChecks();
builder.Services.AddRaft(host => host.DrainTime = builder.Configuration.GetValue<TimeSpan>("DrainTime"));
builder.Services.AddAkka(raft["ClusterId"]!, akka =>
{
    akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()).WithRaft<SeatMachine>(raft);
    if (builder.Configuration["Release"] == "2") akka.WithRaft<SeatMachine>(raft, "balcony");
});

var app = builder.Build();
app.UseRaft();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapPut("/{group}/{seat}", (string group, string seat) => Of(group).Propose(new Reserve(seat, "ann")));
app.MapGet("/{group}/{seat}", async (string group, string seat) => await Of(group).Query(new BuyerOf(seat)) ?? "");
app.Run();

IRaft<SeatMachine> Of(string group) => app.Services.GetRequiredKeyedService<IRaft<SeatMachine>>(group);
