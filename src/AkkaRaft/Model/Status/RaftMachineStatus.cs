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

    /// <summary>One line for logs.</summary>
    public override string ToString() => Trouble ?? "its state machine is healthy";
}
