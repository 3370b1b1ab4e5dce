using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.AddRaft<Seats>();  // this process is a node

var app = builder.Build();
app.MapRaft();             // errors as HTTP statuses, and health endpoints
app.MapPut("/{seat}", (string seat, string buyer, IRaft<Seats> seats) => seats.Propose(new Reserve(seat, buyer)));
app.MapGet("/{seat}", (string seat, IRaft<Seats> seats) => seats.Query(new BuyerOf(seat)));
app.MapGet("/{seat}/live", (string seat, IRaft<Seats> seats, CancellationToken stop) =>
    TypedResults.ServerSentEvents(seats.Watch(new BuyerOf(seat), stop)));  // the answer, and each change of it
app.Run();

public sealed record Reserve(string Seat, string Buyer) : IRaftCommand<bool>;

public sealed record BuyerOf(string Seat) : IRaftQuery<string>;

public sealed class Seats : TransactionalStateMachine
{
    public Seats()
    {
        var buyers = Table<string, string>("buyers");                  // replicated and durable
        Command((Reserve c) => buyers.TryAdd(c.Seat, c.Buyer));        // a serializable transaction
        Query((BuyerOf q) => buyers.GetValueOrDefault(q.Seat) ?? "");  // linearizable
    }
}
