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

public sealed class Counter : TransactionalStateMachine
{
    public Counter()
    {
        var total = Cell("total", 0L);
        Command((Add add) => total.Value += add.Amount);
        Query((Get _) => total.Value);
    }
}
