using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>Node to itself: pass the admitted requests to the core as one batch.</summary>
internal sealed record Flush : INoSerializationVerificationNeeded
{
    public static readonly Flush Instance = new();
}

internal sealed record ReopenJournals : INoSerializationVerificationNeeded
{
    public static readonly ReopenJournals Instance = new();
}

/// <summary>Any earlier process of this node has stopped sending by now: open the log journal.</summary>
internal sealed record OpenLog : INoSerializationVerificationNeeded
{
    public static readonly OpenLog Instance = new();
}

/// <summary>A child did not end within <c>stop-timeout</c>.</summary>
internal sealed record StopOverdue : INoSerializationVerificationNeeded
{
    public static readonly StopOverdue Instance = new();
}

/// <summary>Application to group to node: finish all writes and stop.</summary>
internal sealed record StopNode : INoSerializationVerificationNeeded
{
    public static readonly StopNode Instance = new();
    public static readonly StopNode WithoutTransfer = new() { MayTransfer = false };

    /// <summary>Whether a leader transfers leadership first.</summary>
    public bool MayTransfer { get; init; } = true;
}

/// <summary>Asks a leader to transfer leadership. <c>Done</c> completes after that or its timeout.</summary>
internal sealed record TransferBeforeStop(TaskCompletionSource Done) : INoSerializationVerificationNeeded;

/// <summary>Application to group to node: requests the node's progress. Answered in every state.</summary>
internal sealed record TellProgress(TaskCompletionSource<NodeProgress> Answer) : INoSerializationVerificationNeeded;

/// <summary>How current a node is, for readiness checks.</summary>
/// <param name="Status">Its status.</param>
/// <param name="Age">The time since it was last known to have applied all committed entries; null if never.</param>
/// <param name="Silence">The time since it heard from a leader, led or started; null unless it is running.</param>
internal sealed record NodeProgress(RaftStatus Status, TimeSpan? Age, TimeSpan? Silence)
    : INoSerializationVerificationNeeded;

/// <summary>
/// Application to group to node: a node's <c>host:port</c> in an address book, such as Akka.Cluster's members; null if
/// it was removed there. It affects only where messages are sent, and no rule of Raft.
/// </summary>
internal sealed record PeerAddressHint(NodeId Node, string? Address) : INoSerializationVerificationNeeded;

internal sealed record TransferOverdue : INoSerializationVerificationNeeded
{
    public static readonly TransferOverdue Instance = new();
}

/// <summary>Node to itself: a leader whose journal failed has ended its transfer, and restarts.</summary>
internal sealed record RestartAfterTransfer : INoSerializationVerificationNeeded
{
    public static readonly RestartAfterTransfer Instance = new();
}

internal sealed record NodeIsReady(RaftNodeReady Ready) : INoSerializationVerificationNeeded;

internal sealed record NodeFailed(Exception Cause) : INoSerializationVerificationNeeded;
