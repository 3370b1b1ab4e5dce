using Akka.Hosting;
using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddRaft(host => host.DrainTime = builder.Configuration.GetValue<TimeSpan>("DrainTime"));
builder.Services.AddAkka("counter", akka => akka.WithRaft<Counter>(builder.Configuration.GetSection("Raft")));

var app = builder.Build();
app.UseRaft();
app.MapHealthChecks("/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });
app.MapGet("/", (IRaft<Counter> counter) => counter.Query(new Get()));
app.MapPost("/{amount}", (long amount, IRaft<Counter> counter) => counter.Propose(new Add(amount)));
app.Run();

public sealed record Add(long Amount) : IRaftCommand<long>;

public sealed record Get : IRaftQuery<long>;

public sealed class Counter : RaftStateMachine
{
    long _value;

    public Counter()
    {
        Command<Add>(add => _value += add.Amount);
        Query<Get>(_ => _value);
        Snapshot(() => _value, value => _value = value);
    }
}
