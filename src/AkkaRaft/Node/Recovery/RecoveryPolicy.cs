using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>What a node does about a fault of its storage.</summary>
internal enum Recovery
{
    /// <summary>Close the journals, wait, and read them again, as after a crash.</summary>
    Restart,

    /// <summary>Keep running, and replace the corrupt snapshot by a new one.</summary>
    NewSnapshot,

    /// <summary>
    /// Store a vote floor (the last entry that may have been acknowledged), discard corrupt data, and get it from
    /// peers.
    /// </summary>
    Repair,

    /// <summary>Keep running from memory, and warn that the node could not restart.</summary>
    Warn,

    /// <summary>Only log and count the fault.</summary>
    Report,

    Stop,
}

/// <summary>The node's situation when a fault occurs.</summary>
/// <param name="IsRunning">The node has its log in memory.</param>
/// <param name="CanRepair">It has two copies of its vote, and can get back what it discards.</param>
/// <param name="Failures">Consecutive failures before this one.</param>
/// <param name="MaxFailures">The limit on consecutive retries.</param>
internal readonly record struct Circumstances(bool IsRunning, bool CanRepair, int Failures, int MaxFailures)
{
    /// <summary>Whether the state machine holds all the data of the corrupt snapshot.</summary>
    public bool HasState { get; init; }
}

/// <summary>The one place that decides what follows from a <see cref="NodeFault"/>.</summary>
internal static class RecoveryPolicy
{
    public static Recovery For(NodeFault fault, Circumstances now)
    {
        var retry = now.Failures < now.MaxFailures ? Recovery.Restart : Recovery.Stop;
        return fault switch
        {
            { Kind: FaultType.Permanent } => Recovery.Stop,
            { Kind: FaultType.Transient } => retry,
            { Kind: FaultType.Rewritten } => Recovery.Report,
            { Component: JournalKind.Snapshots } when now.HasState => Recovery.NewSnapshot,
            // Only a restart finds all that is lost.
            { Component: JournalKind.Snapshots } when now.IsRunning => retry,
            _ when now.IsRunning => now.CanRepair ? retry : Recovery.Warn,
            // A repair discards data. A brief read error on all nodes must not make them all do that.
            { Kind: FaultType.ReadError } when now.Failures + 1 < ReadErrorException.MaxAttempts => retry,
            _ when now.CanRepair => Recovery.Repair,
            { Kind: FaultType.ReadError } => retry,
            _ => Recovery.Stop,
        };
    }
}
