using AkkaRaft.Serialization;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    // What a state machine needs to apply any log.
    Capabilities _taken = Capabilities.None;
    bool _isRaised;
    bool _areFaultsOver;

    internal bool HasNextRelease => _options.NextStateMachine is not null;

    internal bool UpgradesLibrary => HasNextRelease && _options.UpgradesLibrary;

    /// <summary>
    /// Restarts a node with the application's next release (<see cref="ClusterOptions.NextStateMachine"/>), unless it
    /// has it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void Upgrade(int node)
    {
        if (ChangeRelease(node, isNext: true)) _counters.Upgrades++;
    }

    /// <summary>
    /// Restarts a node with the older release, unless it has it. If the group uses more than that has, the node stops,
    /// which is no failure: <see cref="Upgrade"/> it, or set <see cref="ClusterOptions.RestartStoppedNodes"/>.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void RollBack(int node)
    {
        if (ChangeRelease(node, isNext: false)) _counters.Rollbacks++;
    }

    /// <summary>Gives all nodes the next release at once.</summary>
    /// <exception cref="InvalidOperationException">There is no next release.</exception>
    public void UpgradeAll()
    {
        foreach (var node in _nodes) Upgrade(node.Number);
    }

    bool ChangeRelease(int number, bool isNext)
    {
        RequireUsable();
        if (_options.NextStateMachine is null)
        {
            throw new InvalidOperationException("The cluster has no next release. Nothing was changed. "
                + "Say NextStateMachine = () => new ...() in ClusterOptions.");
        }

        var node = NodeAt(number);
        if (node.RunsNext == isNext) return false;
        node.RunsNext = isNext;
        GoDown(number, isNext ? "ends, to start with the next release" : "ends, to start with the older release");
        Restart(number);
        return true;
    }

    internal bool IsUpgraded() => Leader is { } leading
        && NodeAt(leading).Machine is { Replicated.Agreed: { } agreed } machine
        && CapabilitiesOf(machine).IsWithin(agreed);

    static Capabilities CapabilitiesOf(RaftStateMachine machine) => new()
    {
        Commands = Capabilities.None.Commands.Union(machine.Definition.Commands.Types.Select(TypeNames.Of)),
        Version = machine.Definition.Versions.Newest,
    };

    /// <summary>
    /// Before the first agreement a leader takes what all members had that it heard; then only what is agreed.
    /// </summary>
    void NoteWhatIsTaken(SimulatedNode leader, IReadOnlyList<LogEntry> entries)
    {
        if (leader.View.State is not { Role: RaftRole.Leader }) return;
        foreach (var entry in entries)
        {
            if (entry is AgreementEntry { Gained: var gained }) _taken = _taken.With(gained);
            else if (entry is CommandEntry command && leader.Machine!.Replicated.Agreed is null)
                _taken = _taken with { Commands = _taken.Commands.Add(command.Command.Manifest) };
        }
    }

    void OnAgreed(Capabilities gained)
    {
        if (gained.Version == 1 || _isRaised || _areFaultsOver) return;
        _isRaised = true;
        _counters.VersionsRaised++;
    }

    /// <summary>Whether the node lacks an ability that the group uses.</summary>
    bool IsTooOld(SimulatedNode node, Exception cause) => _options.NextStateMachine is not null && !node.RunsNext
        && SaysThatItIsTooOld(cause) && node.Machine is { } machine
        && !_taken.IsWithin(CapabilitiesOf(machine) with { Members = _taken.Members });

    static bool SaysThatItIsTooOld(Exception? cause) => cause is not null
        && (cause.Message.Contains("tart a release of the application that has", StringComparison.Ordinal)
            || cause.Message.Contains("has no handler", StringComparison.Ordinal)
            || cause is PayloadUnreadableException || SaysThatItIsTooOld(cause.InnerException));
}
