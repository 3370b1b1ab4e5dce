using System.ComponentModel;

namespace AkkaRaft;

/// <summary>The condition of a node's state machine.</summary>
/// <param name="Condition">Whether it can serve.</param>
/// <param name="Trouble">What is wrong, with the handler's name and what to do; null if nothing. A healthy machine may
/// have it too, as when the replicas cannot be compared.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftMachineStatus(RaftMachineCondition Condition, string? Trouble)
{
    /// <summary>Nothing is wrong.</summary>
    public static readonly RaftMachineStatus Healthy = new(RaftMachineCondition.Healthy, null);

    /// <summary>Why the node only replicates and votes, and runs no handlers; null if it runs them.</summary>
    public string? Standby { get; init; }

    /// <summary>Why its build cannot serve or migrate without a person; null if it can.</summary>
    public string? HeldBuild { get; init; }

    /// <summary>Names a handler of each command type that the group holds; null if it holds none.</summary>
    public string? HeldHandlers { get; init; }

    /// <summary>One line for logs.</summary>
    public override string ToString() => Trouble ?? "its state machine is healthy";
}
