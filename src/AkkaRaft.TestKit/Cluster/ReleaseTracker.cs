using AkkaRaft.Serialization;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Tracks the command types and version that a group uses, to recognize a release that is too old.</summary>
internal sealed class ReleaseTracker
{
    // What a state machine needs to apply any log.
    Capabilities _used = Capabilities.None;

    /// <summary>Whether the group has agreed on all capabilities of the leader's state machine.</summary>
    public static bool IsUpgraded(SimulatedNode leader) =>
        leader.Machine is { Replicated.Agreed: { } agreed } machine && CapabilitiesOf(machine).IsWithin(agreed);

    /// <summary>
    /// An agreement entry records the command types and version (capabilities) that all members share. Before the first
    /// one a leader accepts commands that all members report; after it, only agreed ones.
    /// </summary>
    public void OnAppended(SimulatedNode leader, IReadOnlyList<LogEntry> entries)
    {
        if (leader.View.State is not { Role: RaftRole.Leader }) return;
        foreach (var entry in entries)
        {
            if (entry is AgreementEntry { Gained: var gained }) _used = _used.With(gained);
            else if (entry is CommandEntry { IsTransaction: false } command
                && leader.Machine!.Replicated.Agreed is null)
                _used = _used with { Commands = _used.Commands.Add(command.Command.Manifest) };
        }
    }

    /// <summary>Whether the node lacks a capability that the group uses.</summary>
    public bool IsTooOld(SimulatedNode node, Exception cause) => !node.RunsNext
        && BlamesRelease(cause) && node.Machine is { } machine
        && !_used.IsWithin(CapabilitiesOf(machine) with { Members = _used.Members });

    static Capabilities CapabilitiesOf(RaftStateMachine machine) => new()
    {
        Commands = Capabilities.None.Commands.Union(machine.Definition.Commands.Types.Select(TypeNames.Of)),
        Version = machine.Definition.Versions.Newest,
        IsTransactional = machine.Definition.TransactionsSince is not null,
    };

    static bool BlamesRelease(Exception? cause) => cause is not null
        && (cause.Message.Contains("tart a release of the application that has", StringComparison.Ordinal)
            || cause.Message.Contains("has no handler", StringComparison.Ordinal)
            || cause.Message.Contains("A group cannot switch back", StringComparison.Ordinal)
            || cause is PayloadUnreadableException || BlamesRelease(cause.InnerException));
}
