using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>
/// Sends and receives the coalesced heartbeats of this process, and ticks its quiescent nodes: one timer, and one
/// message per remote process, for all groups.
/// </summary>
internal sealed class HeartbeatActor(HeartbeatCoalescer coalescer, TimeProvider time, Func<string, ICanTell> processAt)
    : UntypedActor, IWithTimers
{
    readonly Dictionary<string, ICanTell> _processes = [];
    readonly Bundler _bundler = Bundler.Of(Context.System);

    public static Props Props(HeartbeatCoalescer coalescer, TimeProvider time, Func<string, ICanTell> processAt) =>
        Akka.Actor.Props.Create(typeof(HeartbeatActor), coalescer, time, processAt);

    public ITimerScheduler Timers { get; set; } = null!;

    TimeSpan Now => time.GetElapsedTime(0);

    protected override void PreStart() => ScheduleBeat();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Beat:
                Execute(coalescer.OnTick(Now));
                ScheduleBeat();
                break;
            case CoalescedHeartbeat heartbeat:
                Execute(coalescer.OnHeartbeat(heartbeat, Now));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    void ScheduleBeat() => Timers.StartSingleTimer(nameof(Beat), Beat.Instance, coalescer.Interval);

    void Execute(HeartbeatWork work)
    {
        foreach (var node in work.ToTick) node.Tell(Tick.Instance, Self);
        foreach (var (to, heartbeat) in work.ToSend) _bundler.TellNow(ProcessAt(to), heartbeat, Self);
    }

    ICanTell ProcessAt(string address)
    {
        if (!_processes.TryGetValue(address, out var process)) _processes[address] = process = processAt(address);
        return process;
    }

    sealed record Beat : INoSerializationVerificationNeeded
    {
        public static readonly Beat Instance = new();
    }
}
