using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>
/// Sends and gets the pulses of this process, and wakes its nodes: one timer and one message for all groups.
/// </summary>
internal sealed class HeartbeatActor : UntypedActor, IWithTimers
{
    /// <summary>No group's actor has such a name (<see cref="NodePath.GroupName"/>).</summary>
    public const string Name = "akkaraft-pulses";

    readonly HeartbeatCoalescer _book;
    readonly TimeProvider _time;
    readonly Func<string, ICanTell> _processAt;
    readonly Dictionary<string, ICanTell> _processes = [];

    public HeartbeatActor(HeartbeatCoalescer book, TimeProvider time, Func<string, ICanTell> processAt)
    {
        _book = book;
        _time = time;
        _processAt = processAt;
    }

    public static Props Props(HeartbeatCoalescer book, TimeProvider time, Func<string, ICanTell> processAt) =>
        Akka.Actor.Props.Create(typeof(HeartbeatActor), book, time, processAt);

    public ITimerScheduler Timers { get; set; } = null!;

    TimeSpan Now => _time.GetElapsedTime(0);

    protected override void PreStart() => Wait();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Beat:
                Do(_book.OnTick(Now));
                Wait();
                break;
            case CoalescedHeartbeat heartbeat:
                Do(_book.OnHeartbeat(heartbeat, Now));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    void Wait() => Timers.StartSingleTimer(nameof(Beat), Beat.Instance, _book.Interval);

    void Do(HeartbeatWork work)
    {
        foreach (var node in work.ToTick) node.Tell(Tick.Instance, Self);
        foreach (var (to, heartbeat) in work.ToSend) ProcessAt(to).Tell(heartbeat, Self);
    }

    ICanTell ProcessAt(string address)
    {
        if (!_processes.TryGetValue(address, out var process)) _processes[address] = process = _processAt(address);
        return process;
    }

    sealed record Beat : INoSerializationVerificationNeeded
    {
        public static readonly Beat Instance = new();
    }
}
