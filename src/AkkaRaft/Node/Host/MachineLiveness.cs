using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Tells a node's host when the state machine has been stuck for so long that it needs a restart.</summary>
/// <remarks>
/// .NET cannot abort a handler, so only a new process ends one that never returns. Meanwhile the node keeps unapplied
/// entries in memory, and stores no more once its backlog is full. If that happens to a majority, all writes stop.
/// </remarks>
internal sealed class MachineLiveness(RaftSettings settings)
{
    public const int StallsUntilHung = 12;

    /// <summary>A restart repeats some work, so ending it too early would turn a slow run into a crash loop.</summary>
    const int StallsOfRepeatedWork = 10 * StallsUntilHung;

    /// <summary>A liveness probe gets this many times as long to restart a hung leader.</summary>
    const int GraceFactor = 5;

    readonly TaskCompletionSource<string> _givenUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile string? _whyHung;

    /// <summary>Why the node is not live; null while it is.</summary>
    public string? WhyHung => _whyHung;

    /// <summary>Completes, with the reason, when a host should no longer wait for the handler or a probe.</summary>
    public Task<string> WhenGivenUp => _givenUp.Task;

    public void Update(MachineActivity activity, TimeSpan stalledFor, bool isLeader, bool isBacklogFull)
    {
        // A long version step may have ended since its stall was measured, so one observation must not stop a host.
        var wasHung = _whyHung is not null;
        var overdue = activity.IsMigrating ? stalledFor - settings.MigrationTimeout : stalledFor;
        var stalls = overdue / settings.StallTimeout;
        var limit = activity.Work switch
        {
            MachineWork.Transaction or MachineWork.Query or MachineWork.Message => StallsUntilHung,
            // A version step or a restore takes as long as the state is large, and would begin again at each start.
            MachineWork.Entry or MachineWork.Restore => double.PositiveInfinity,
            _ => StallsOfRepeatedWork,
        };
        var why = _whyHung = stalls < limit ? null
            : _whyHung ?? $"The state machine of node {settings.NodeId} has been stuck in {activity} for more than "
            + $"{Phrase.Time(stalledFor)}. Restart the process, and fix that code. If the code is only slow, raise "
            + $"{settings.PathOf(activity.IsMigrating ? SettingKeys.MigrationTimeout : SettingKeys.StallTimeout)}.";

        // Repeated work is slow on all replicas at once, so all hosts would stop, and again after each start.
        if (!wasHung || why is null || limit != StallsUntilHung) return;
        // A follower that still stores entries may be needed for the quorum. A node that still leads has no successor.
        if (isLeader ? stalls >= GraceFactor * limit : isBacklogFull) _givenUp.TrySetResult(why);
    }
}
