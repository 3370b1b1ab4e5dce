using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.AddRaft<Counter>();

var app = builder.Build();
app.MapRaft();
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
