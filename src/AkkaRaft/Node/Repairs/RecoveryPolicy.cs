using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>What a node does about a fault of its storage.</summary>
internal enum Recovery
{
    /// <summary>It closes its journals, waits, and reads them again, as after a crash.</summary>
    Restart,

    /// <summary>It goes on, and takes a snapshot in place of the corrupt one.</summary>
    NewSnapshot,

    /// <summary>It stores a floor, discards what is corrupt, and gets the rest from its peers.</summary>
    Repair,

    /// <summary>It goes on with what it has in memory, and says so: it could not start again.</summary>
    Warn,

    /// <summary>It only logs and counts the fault.</summary>
    Report,

    Stop,
}

/// <summary>What decides besides the fault.</summary>
/// <param name="IsRunning">The node has its log in memory.</param>
/// <param name="CanRepair">It has stored its vote twice, and will get back what it discards.</param>
/// <param name="Failures">Consecutive failures before this one.</param>
/// <param name="MaxFailures">So many are retried.</param>
internal readonly record struct Circumstances(bool IsRunning, bool CanRepair, int Failures, int MaxFailures)
{
    /// <summary>Its state machine has all that its snapshot has.</summary>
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
            // Only a start finds out all that is lost.
            { Component: JournalKind.Snapshots } when now.IsRunning => retry,
            _ when now.IsRunning => now.CanRepair ? retry : Recovery.Warn,
            // A repair discards data. An error that all nodes have for a moment must not make them all do so.
            { Kind: FaultType.ReadError } when now.Failures + 1 < ReadErrorException.MaxAttempts => retry,
            _ when now.CanRepair => Recovery.Repair,
            { Kind: FaultType.ReadError } => retry,
            _ => Recovery.Stop,
        };
    }
}
