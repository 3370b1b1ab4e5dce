using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Decides whether a leader that is blocked in a query may start a second state machine.</summary>
/// <remarks>
/// Each node answers its own callers, so one faulty query can block all of them at once, and leave no successor.
/// Writes have stopped then, and a restart from storage is the quickest way to a healthy machine. Nothing is lost:
/// the state is a function of the log, and the old machine's output is ignored. But that machine keeps a thread and
/// its tables until the handler returns, so a node has at most one.
/// </remarks>
internal sealed class MachineReplacement(NodeContext context, ActiveNode node, Agreement agreement)
{
    TimeSpan? _successorsBlockedAt;

    bool AreSuccessorsBlocked => agreement.IsTransactional && node.State.Leadership is { Transfer: null } leader
        && !LeadershipTransfer.HasSuccessor(node.State) && leader.Peers.Values.Any(
            peer => peer.Machine == RaftMachineCondition.Stalled && node.State.Quorum.Contains(peer.Node));

    public void Observe(bool isStalled, TimeSpan now) =>
        _successorsBlockedAt = isStalled && AreSuccessorsBlocked ? _successorsBlockedAt ?? now : null;

    public bool IsAllowed(TimeSpan now) =>
        context.Machine.Activity.Work == MachineWork.Query && context.Children.Abandoned is null && AreSuccessorsBlocked
        // A blocked node may have been elected just now, while its predecessor is starting a new machine.
        && now - _successorsBlockedAt >= context.Settings.StallTimeout;
}
