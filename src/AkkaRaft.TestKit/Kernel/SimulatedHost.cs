using Akka.Actor;
using Akka.Actor.Setup;
using AkkaRaft.Serialization;
using AkkaSettings = Akka.Actor.Settings;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>One simulated process with its ActorSystem, from boot to crash.</summary>
internal sealed class SimulatedHost
{
    readonly List<Job> _heldJobs = [];
    readonly List<SimulationEvent> _heldEvents = [];

    long _taskSequence;

    public SimulatedHost(SimulationKernel kernel, Address address, HostClock clock, Network.SimulatedNetwork network)
    {
        Kernel = kernel;
        Address = address;
        Clock = clock;
        Network = network;
        Name = address.Host!;
        Key = StableHash.Of(Name);
        Tasks = new HostTaskScheduler(this);
        Time = new HostTimeProvider(this);
        MachineStall = new MachineStall(this);
        HandlerTime = new HandlerTime(this);
    }

    static readonly SharedHyperion Shared = new();

    /// <summary>The host that is booting: Akka builds its scheduler before the setup reaches it.</summary>
    [ThreadStatic]
    static SimulatedHost? _booting;

    public static SimulatedHost Booting =>
        _booting ?? throw new InvalidOperationException("A simulated ActorSystem is created by the simulation only.");

    public SimulationKernel Kernel { get; }

    public Address Address { get; }

    public string Name { get; }

    /// <summary>Orders this host's simultaneous events. The same in every test process.</summary>
    public ulong Key { get; }

    public HostClock Clock { get; }

    public TimeProvider Time { get; }

    public Network.SimulatedNetwork Network { get; }

    public HostTaskScheduler Tasks { get; }

    public MachineStall MachineStall { get; }

    public HandlerTime HandlerTime { get; }

    public ActorSystem? System { get; private set; }

    public bool IsUp { get; private set; } = true;

    public bool IsPaused { get; private set; }

    public int Pauses { get; private set; }

    /// <summary>Shares Hyperion's compiled code: much quicker, nearly equivalent.</summary>
    public bool SharesCode { get; init; } = true;

    public Action<TraceLine>? Trace { get; set; }

    public ActorSystem Boot(params Setup[] setups)
    {
        Kernel.RunAs(this, () =>
        {
            _booting = this;
            try
            {
                var own = Cluster.HostConfig.Bootstrap.And(new SimulationSetup(this));
                var setup = setups.Aggregate(SharesCode ? own.And(Shared) : own, (all, next) => all.And(next));
                System = ActorSystem.Create(Address.System, setup);
            }
            finally
            {
                _booting = null;
            }
        });
        return System!;
    }

    /// <summary>Drops all work, without terminating the ActorSystem, which would send messages.</summary>
    public void Crash()
    {
        IsUp = false;
        Kernel.Drop(this);
        _heldJobs.Clear();
        _heldEvents.Clear();
    }

    /// <summary>Pauses the process, as a garbage collection does: the clock runs on, and messages wait.</summary>
    public void Pause()
    {
        if (!IsUp || IsPaused) return;
        IsPaused = true;
        Pauses++;
        Kernel.HoldReady(this);
    }

    public void Resume()
    {
        if (!IsPaused) return;
        IsPaused = false;
        if (!IsUp) return;
        _heldJobs.ForEach(Kernel.Release);
        _heldEvents.ForEach(Kernel.Release);
        _heldJobs.Clear();
        _heldEvents.Clear();
    }

    public void Hold(Job job) => _heldJobs.Add(job);

    public void Hold(SimulationEvent held) => _heldEvents.Add(held);

    public ulong NextTaskKey() => StableHash.Mix(Key, (ulong)++_taskSequence);
}

/// <summary>Passes the host to the components that Akka creates by reflection.</summary>
internal sealed class SimulationSetup(SimulatedHost host) : Setup
{
    public SimulatedHost Host => host;

    public static SimulatedHost HostOf(AkkaSettings settings)
    {
        var setup = settings.Setup.Get<SimulationSetup>();
        return setup.HasValue
            ? setup.Value.Host
            : throw new InvalidOperationException("This part of the simulation runs in simulated ActorSystems only.");
    }
}
