namespace AkkaRaft.TestKit.Kernel;

/// <summary>
/// Keeps a host's state machine from running, as a slow handler does. The node's other actors keep running.
/// </summary>
/// <remarks>
/// The stall ends when the node takes its next batch of commands, so that the machine applies a command while the node
/// handles its retry. On real threads that race is common; at a time chosen in advance it would take a match to within
/// microseconds.
/// </remarks>
internal sealed class MachineStall(SimulatedHost host)
{
    /// <summary>How much longer it lasts if no command arrives.</summary>
    static readonly TimeSpan LongestOverrun = TimeSpan.FromSeconds(1);

    readonly List<Action> _held = [];

    string? _machine;
    TimeSpan? _until;

    /// <summary>The machine that never runs again in this process; null if none.</summary>
    public string? Hung { get; set; }

    public bool Blocks(string actor) => actor == Hung || (_until is not null && actor == _machine);

    /// <summary>Blocks this actor. A machine that replaces it is another actor, and runs.</summary>
    public void Begin(string machine, TimeSpan duration)
    {
        if (machine != _machine) End();
        _machine = machine;
        var until = host.Kernel.Now + duration;
        if (until <= _until) return;
        _until = until;
        host.Kernel.At(until + LongestOverrun, host.Key, host, () =>
        {
            if (_until == until) End();
        });
    }

    /// <param name="actor">The blocked machine.</param>
    /// <param name="schedule">Schedules its work again, which may then have to wait for a slow handler.</param>
    public void Hold(string actor, Action schedule)
    {
        if (actor != Hung) _held.Add(schedule);
    }

    public void OnCommands()
    {
        if (host.Kernel.Now >= _until) End();
    }

    public void End()
    {
        _until = null;
        foreach (var schedule in _held) schedule();
        _held.Clear();
    }
}
