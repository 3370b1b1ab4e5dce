using Akka.Actor;
using AkkaRaft;

var system = ActorSystem.Create("counter", HoconFile.Read("counter.conf").WithFallback(Raft.RemotingConfig()));
var group = Raft.Get(system).Start(Props.Create(() => new Counter()), RaftSettings.Create(system));
await group.WhenReady;
Console.WriteLine("Ready. A number is added; an empty line shows the total.");
while (Console.ReadLine() is { } line)
{
    try
    {
        if (long.TryParse(line, out var amount)) await group.Propose<long>(new Add(amount));
        var total = await group.Query<long>(new Get());
        Console.WriteLine($"total {total}, leader {(await group.GetStatus()).Leader}");
    }
    catch (RaftException problem)
    {
        Console.WriteLine(problem.Message);
    }
}

await system.Terminate();

public sealed record Add(long Amount);

public sealed record Get;

public sealed class Counter : RaftStateMachine
{
    long _value;

    public Counter()
    {
        Command<Add>(add => _value += add.Amount);   // on every node, in log order; the result goes to the proposer
        Query<Get>(_ => _value);                     // on the leader, once a majority has confirmed that it still leads
        Snapshot(() => _value, v => _value = v);     /// replaces the log before it, which is then deleted
    }
}
