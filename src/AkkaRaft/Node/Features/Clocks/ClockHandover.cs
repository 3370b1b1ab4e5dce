using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>
/// Makes a leader with a skewed wall clock hand over, because its handlers store that clock's time. It stays unless a
/// voter is fit to lead, and is known to have a right clock.
/// </summary>
/// <remarks>
/// The leadership may come back: only this node's build may be able to run some command. So the pause between two
/// attempts doubles until the clock is right again.
/// </remarks>
internal sealed class ClockHandover(NodeContext context, ActiveNode node, ClockWatch clocks, Agreement agreement,
    TransferRequests transfers, LeaderMigration migration) : INodeFeature
{
    static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    (TimeSpan At, TimeSpan Pause) _last;

    public void OnTick()
    {
        var (state, clock) = (node.State, context.ClockStatus);
        if (clock is { Skew: not null, IsSkewed: false }) _last = default;
        if (clock is not { IsSkewed: true, Skew: { } skew } || state.Leadership is not { Transfer: null, Change: null }
            || migration.IsUnderWay || state.Now.Monotonic - _last.At < _last.Pause
            || LeaderFitness.Successors(state).FirstOrDefault(IsBetter) is not { } target) return;
        // A transfer that fails has blocked writes for an election timeout.
        var pause = _last == default ? 3 * context.Settings.ElectionTimeoutMax : 2 * _last.Pause;
        _last = (state.Now.Monotonic, pause < LongestPause ? pause : LongestPause);
        context.Log.Warning("node {0}: its clock is {1} {2} that of the majority, so node {3} should lead. Check the "
            + "time synchronization of this machine.", context.Id, Phrase.Time(skew.Duration()),
            skew > TimeSpan.Zero ? "ahead of" : "behind", target.Node);
        transfers.BeginTransfer(TransferLeadership.ByItself, target.Node);
    }

    bool IsBetter(Progress peer) => LeaderFitness.IsFit(node.State, peer) && clocks.SkewOf(peer.Node) is not null
        && agreement.StateOf(peer.Node) <= BuildState.Serves;
}
