using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Paces the <see cref="RowAudit"/> of this node's tables, and keeps its latest result.</summary>
internal sealed class UnreadableRows(NodeContext context, ActiveNode node, MachineStarted machine)
{
    static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(1);

    // The audit needs a second thread, which would make a simulation unrepeatable.
    readonly bool _isOn = machine.TablesSince is not null && !RaftSetup.Of(context.System).IsSimulated;

    RowAudit? _audit;
    IActorRef? _audited;
    (TimeSpan Time, LogIndex Applied) _lastRound = (context.Now.Monotonic, LogIndex.Zero);

    /// <inheritdoc cref="RowAudit.Problem" />
    public string? Problem { get; private set; }

    public void OnRestored() => _audit = null;

    public void OnTick()
    {
        if (!_isOn) return;
        if (context.Options.Marker is { IsAuditFatal: true })
        {
            Problem = "two of its processes in a row ended while they decoded stored rows, so it no longer checks its "
                + "rows. A constructor or converter probably overflows the stack, which the output of those processes "
                + "shows. No data is lost. Deploy a build that fixes it.";
            return;
        }

        // A machine that was replaced may never end its round.
        if (!context.Children.Machine.Equals(_audited)) (_audit, _audited) = (null, context.Children.Machine);
        if (_audit is { IsRunning: true }) return;
        if (_audit is not null) Problem = _audit.Problem;
        var pause = RoundInterval * Math.Max(1, (_audit?.Bytes ?? 0) / RowAudit.RoundBytes);
        if (context.Now.Monotonic - _lastRound.Time < pause
            || (_audit is { IsComplete: true } && _lastRound.Applied == node.State.Applied)) return;
        _lastRound = (context.Now.Monotonic, node.State.Applied);
        (_audit ??= new RowAudit(context.Options.Codec, context.Options.Marker)).IsRunning = true;
        context.Children.Machine.Tell(new AuditRows(_audit), context.Self);
    }
}
