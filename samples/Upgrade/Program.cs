using Akka.Actor;
using AkkaRaft;

var system = ActorSystem.Create("stock", HoconFile.Read("stock.conf").WithFallback(Raft.RemotingConfig()));
var group = Raft.Get(system).Start(Props.Create(() => new Stock()), RaftSettings.Create(system));
await group.WhenReady;
Console.WriteLine("Ready. An empty line ends this node.");
while (Console.ReadLine() is { Length: > 0 } line)
{
    string answer;
    try
    {
        answer = line switch
        {
            "count" => $"{await group.Query(new Count())} pieces",
            "status" => $"{(await group.Client.GetStatus((await group.Client.FindLeader()).Node)).Upgrade}",
            _ => Orders.Find(line) is { } command ? $"{await group.Propose(command)} pieces" : "what?",
        };
    }
    catch (RaftException problem)
    {
        answer = $"{problem.GetType().Name}: {problem.Message}";
    }

    Console.WriteLine($"{line}: {answer}");
}

await system.Terminate();
