using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Tells a peer whether the commands that threw there changed the state here (<see cref="FailureConfirmations"/>).
/// </summary>
internal sealed class FailureWitness(NodeContext context, ActiveNode node, PeerLinks peers,
    FailureConfirmations confirmations, StateDoubt doubt)
{
    // The latest request of each member, until all of it is answered.
    readonly List<(OutcomeRequest Request, int Answered)> _waiting = [];

    RecentWrites? _writes;
    LogIndex _applied = node.State.Applied;

    /// <summary>Records the machine's progress, held-back output included, or replicas could deadlock.</summary>
    public void OnProgress(LogIndex upTo, RecentWrites? writes) => (_applied, _writes) = (upTo, writes);

    public void OnRequest(OutcomeRequest request)
    {
        _waiting.RemoveAll(old => old.Request.From == request.From);
        if (peers.AddressOf(request.From) is not null) _waiting.Add((request, 0));
    }

    public void AnswerWaiting()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            var (request, answered) = _waiting[i];
            answered = request.Term == node.State.Term ? Answer(request, answered) : request.Commands.Count;
            if (answered == request.Commands.Count) _waiting.RemoveAt(i);
            else _waiting[i] = (request, answered);
        }
    }

    int Answer(OutcomeRequest request, int answered)
    {
        // A replica whose own state may lack a write (is in doubt) answers after it has replayed its log. Abstaining
        // would let the leader decide alone.
        if (doubt is { IsInDoubt: true, IsPersistent: false }) return answered;
        var abstains = node.Condition.IsSuspect;
        if (answered == request.Commands.Count || (!abstains && request.Commands[answered] > _applied)) return answered;
        // After an unconfirmed failure this state proves nothing, unless the asking leader has that failure too: it
        // decides in log order. A leader vouches only for what it has decided.
        var leads = node.State.Role == RaftRole.Leader;
        var unsure = leads ? confirmations.Unconfirmed : confirmations.Unconfirmed.Except(request.Commands);
        var end = unsure.FirstOrDefault(_applied.Next);
        List<(LogIndex, ReplicaOutcome)> outcomes = [.. request.Commands.Skip(answered)
            .TakeWhile(command => abstains || command < end)
            .Select(command => (command, abstains ? ReplicaOutcome.Abstained : OutcomeOf(command)))];
        if (outcomes.Count > 0)
            context.Tell(peers.AddressOf(request.From), new OutcomeReply(context.Id, request.Term, outcomes));
        return answered + outcomes.Count;
    }

    ReplicaOutcome OutcomeOf(LogIndex command) => _writes?.HasWritten(command, node.State.Applying) switch
    {
        true => ReplicaOutcome.Changed,
        false => ReplicaOutcome.Unchanged,
        null => ReplicaOutcome.Forgotten,
    };
}
