using AkkaRaft.TestKit.Planning;

namespace AkkaRaft.TestKit;

/// <summary>
/// A fault that no profile includes; add it with <see cref="Faults.Plus(Fault[])"/>. It occurs in half of the seeds.
/// </summary>
public sealed class Fault
{
    // FaultKinds has no bit left, so each new fault is a property here. Its name selects its random stream.
    Fault(string name, Func<ApplicationPlanner, IEnumerable<PlannedAction>> plan) => (Name, Plan) = (name, plan);

    /// <summary>A handler of a machine with tables throws once, on one replica, after it has made its writes.</summary>
    public static Fault HandlerThrowsOnce { get; } = new(nameof(HandlerThrowsOnce), plan => plan.HandlerFailures());

    /// <summary>A transactional handler is stopped in the middle of its work, as at its time limit.</summary>
    public static Fault StoppedHandler { get; } = new(nameof(StoppedHandler), plan => plan.HandlerStops());

    /// <summary>A state machine hangs until its process is restarted.</summary>
    public static Fault StateMachineHang { get; } = new(nameof(StateMachineHang), plan => plan.Hangs())
    {
        // With the default timeout, few hangs would be detected while other faults are still active.
        Setting = PlannedSetting.Of("stall-timeout = 500ms"),
    };

    /// <summary>Processes are short of CPU, so they bundle messages and skip ticks.</summary>
    public static Fault BusyProcesses { get; } = new(nameof(BusyProcesses), plan => plan.BusyPeriods());

    /// <summary>A live leader seems to have died: its connections close, and its port refuses new ones.</summary>
    public static Fault FalseAlarms { get; } = new(nameof(FalseAlarms), plan => plan.FalseAlarms());

    /// <summary>Handlers are so slow that the group cannot serve all clients within their timeouts.</summary>
    public static Fault Overload { get; } = new(nameof(Overload), plan => plan.SlowHandlers());

    internal string Name { get; }

    internal Func<ApplicationPlanner, IEnumerable<PlannedAction>> Plan { get; }

    /// <summary>A setting that makes the fault more effective. Most seeds have it.</summary>
    internal PlannedSetting? Setting { get; private init; }

    /// <summary>The fault's name.</summary>
    public override string ToString() => Name;
}
