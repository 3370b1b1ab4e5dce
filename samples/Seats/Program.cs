using Akka.Actor;
using AkkaRaft;

var system = ActorSystem.Create("seats", HoconFile.Read("seats.conf").WithFallback(Raft.RemotingConfig()));
var group = Raft.Get(system).Start(Props.Create(() => new Seats()), RaftSettings.Create(system));
await group.WhenReady;
Console.WriteLine("Ready. Type a seat and a name, such as: A1 ann");
while (Console.ReadLine()?.Split(' ', 2) is [var seat, .. var name])
{
    try
    {
        if (name is [var buyer] && !await group.Propose(new Reserve(seat, buyer))) Console.WriteLine("Too late.");
        var owner = await group.Query(new BuyerOf(seat)) ?? "nobody";
        Console.WriteLine($"{seat} belongs to {owner}, leader {(await group.GetStatus()).Leader}");
    }
    catch (RaftException problem)
    {
        Console.WriteLine(problem.Message);
    }
}

await system.Terminate();

public sealed record Reserve(string Seat, string Buyer) : IRaftCommand<bool>;

public sealed record BuyerOf(string Seat) : IRaftQuery<string?>;

public sealed class Seats : TransactionalStateMachine
{
    public Seats()
    {
        var buyers = Table<string, string>("buyers");                // replicated and durable
        Command((Reserve c) => buyers.TryAdd(c.Seat, c.Buyer));      // a serializable transaction
        Query((BuyerOf q) => buyers.GetValueOrDefault(q.Seat));      // linearizable
    }
}
