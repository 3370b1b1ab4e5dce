using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Has this node's machine run its trial, while no other member runs one.</summary>
/// <remarks>
/// A step may hang or end its process, and must not do that to a majority. So a node first reports its claim, and
/// begins only if no other claim has arrived two heartbeats later. Of two claims the leader's stays, or else that of
/// the lower id. A lost handshake defeats this, but then two deaths end all further trials.
/// </remarks>
internal sealed class TrialTurn(NodeContext context, ActiveNode node, Agreement agreement, MigrationMajority majority)
{
    TimeSpan? _claimedAt;
    IActorRef? _machine;

    /// <summary>Whether the machine has a request without an answer.</summary>
    public bool IsRunning => _machine?.Equals(context.Children.Machine) == true;

    public bool IsClaimed => _claimedAt is not null || IsRunning;

    public void Advance(bool isWanted)
    {
        if (IsRunning) return;
        var rivals = isWanted ? Rivals() : [];
        var mustYield = _claimedAt is null ? rivals.Count > 0 : rivals.Exists(GoesFirst);
        if (!isWanted || mustYield)
        {
            _claimedAt = null;
            return;
        }

        _claimedAt ??= context.Monotonic;
        if (rivals.Count > 0 || MayStillHearOfRival()) return;
        _claimedAt = null;
        _machine = context.Children.Machine;
        context.Machine.Run(new RunTrial(agreement.Mine));
    }

    /// <summary>Makes the build untried again.</summary>
    public void Forget()
    {
        _machine = context.Children.Machine;
        _machine.Tell(new ForgetTrial(), context.Self);
    }

    public void OnEnded(IActorRef machine)
    {
        if (machine.Equals(_machine)) _machine = null;
    }

    List<NodeId> Rivals()
    {
        var rivals = majority.InSteps;
        // Only steps are so dangerous that they wait for a member which has died in them.
        if (!context.Machine.Fitness.NeedsMigration) rivals.RemoveAll(peer => !majority.Answers(peer));
        return rivals;
    }

    bool MayStillHearOfRival() => node.State.Configuration.Members.Length > 1
        && context.Monotonic < _claimedAt + (2 * context.Settings.HeartbeatInterval);

    bool GoesFirst(NodeId other) =>
        other == node.State.Leader || (node.State.Role != RaftRole.Leader && other.CompareTo(context.Id) < 0);
}
