namespace AkkaRaft.Node;

/// <summary>
/// Works out when the state machine's wait after a restore ends, for the status and the metrics. Only a leader can: a
/// follower of an idle group does not hear the group clock advance.
/// </summary>
/// <param name="context">The node's environment.</param>
/// <param name="node">The node's core.</param>
/// <param name="declared">The whole wait; null if the machine has none.</param>
internal sealed class RestoreWaitWatch(NodeContext context, ActiveNode node, RaftRestoreWait? declared)
{
    TimeSpan? _restoredAt;
    bool _hasEnded;

    public void Advance()
    {
        // A group in an old format notices its restore only when this leader has upgraded it.
        if (declared is null || _hasEnded || context.Machine.Actions.RestoredAt == _restoredAt) return;
        if ((_restoredAt = context.Machine.Actions.RestoredAt) is not { } restoredAt) return;
        var now = context.Monotonic;
        var endsAt = now + (restoredAt + declared.Left - GroupClock.At(node.State, now));
        context.Machine.RestoreWait = () =>
            endsAt - context.Monotonic is { Ticks: > 0 } left ? declared with { Left = left } : null;
    }

    public void End() => (_hasEnded, context.Machine.RestoreWait) = (true, null);
}
