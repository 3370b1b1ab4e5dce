using System.ComponentModel;

namespace AkkaRaft;

/// <summary>The software of a node.</summary>
/// <param name="Number">Its release of AkkaRaft, as in "0.7.0"; null if not reported.</param>
/// <param name="NewestFormat">The newest format that it reads (docs/internals/formats.md).</param>
/// <param name="MachineVersion">The newest version of its state machine; 0 if unknown.</param>
internal sealed record RaftReleaseStatus(string? Number, int NewestFormat, int MachineVersion)
{
    /// <summary>
    /// A hash of the compiled state machine and its libraries. Local reads and rebalancing need equal builds. Null for
    /// a peer, and while the node recovers.
    /// </summary>
    public string? Build { get; init; }

    internal static string Current { get; } = typeof(RaftReleaseStatus).Assembly.GetName().Version!.ToString(3);
}

/// <summary>The versions that the group uses, and what keeps it from newer ones.</summary>
/// <param name="Format">The format of the newest entry in the node's log (docs/internals/formats.md).</param>
/// <param name="MachineVersion">The state machine's version, as far as the node has applied the log.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftUpgradeStatus(int Format, int MachineVersion) : IPortableData
{
    /// <summary>Whether handlers run only on the leader, as far as the node has applied the log.</summary>
    public bool IsTransactional { get; init; }

    /// <summary>From a leader: unused capabilities of its newest members, with the members that lack them.</summary>
    public IReadOnlyList<string> HeldUp { get; init; } = [];

    /// <summary>One line for logs.</summary>
    public override string ToString() =>
        $"format {Format}, state machine version "
        + $"{MachineVersion}{(IsTransactional ? ", transactional" : "")}"
        + $"{string.Concat(HeldUp.Select(waiting => $"; {waiting}"))}";
}
