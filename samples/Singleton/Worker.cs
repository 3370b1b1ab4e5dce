using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Coordination;

namespace AkkaRaft.Samples.Singleton;

/// <summary>
/// The singleton, and each sharded entity. It prints its writes; a real one would send them to a database, with the
/// token, and the database would refuse a lower token than it has seen.
/// </summary>
internal sealed class Worker : ReceiveActor, IWithTimers
{
    readonly string _name;
    readonly long _token;

    public Worker(string name)
    {
        _name = name;
        _token = RaftLease.Token(Context);
        Receive<Tick>(_ => Write());
        Receive<string>(_ => { });   // an order's id, which has started its entity
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("write", new Tick(), TimeSpan.FromMilliseconds(200));
        Write();
    }

    protected override void PostStop() => Console.WriteLine($"stopped {_name} {_token}");

    void Write()
    {
        var now = Stopwatch.GetTimestamp();
        // The check saves needless work. Only the token is safe: the process may be paused right after the check.
        if (RaftLease.IsHeld(Context, _token)) Console.WriteLine($"write {_name} {_token} {now}");
    }

    sealed record Tick;
}
