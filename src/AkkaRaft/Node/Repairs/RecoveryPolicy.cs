using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>What a node does about a fault of its storage.</summary>
internal enum Recovery
{
    /// <summary>It closes its journals, waits, and reads them again, as after a crash.</summary>
    Restart,

    /// <summary>It keeps running, and replaces the corrupt snapshot by a new one.</summary>
    NewSnapshot,

    /// <summary>
    /// It stores a vote floor (the last entry that it may have acknowledged), discards what is corrupt, and gets the
    /// rest from its peers.
    /// </summary>
    Repair,

    /// <summary>It keeps running from memory, and warns that it could not restart.</summary>
    Warn,

    /// <summary>It only logs and counts the fault.</summary>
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
