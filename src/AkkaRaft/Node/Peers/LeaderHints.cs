using Akka.Actor;
using Akka.Event;
using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>Tells clients who leads, and logs and publishes changes of role and leader.</summary>
internal sealed class LeaderHints(NodeContext context, ActiveNode node, PeerLinks peers, Agreement agreement,
    LeaderSubscribers subscribers)
{
    public LeaderHint Current => node.State.Leader is { } leader
        ? new LeaderHint(node.State.Term, leader, peers.AddressOf(leader))
            { KeepsOrder = KeepsOrder, ReadsPacked = ReadsPacked }
        : Nobody;

    public LeaderHint Nobody => LeaderHint.Nobody(node.State.TermAndVote.DurableTerm);

    bool KeepsOrder => agreement.IsTransactional || node.State.LastMoment.Rules.OrdersCommands;

    // Until the format is committed, a member that was rolled back may still become the leader.
    bool ReadsPacked => node.State.MomentOf(node.State.CommitIndex).Format >= PackedCalls.Version;

    // This node may know a new address before the log has it.
    LeaderReply Reply => new(context.Id, Current)
    {
        Members = [.. node.State.Configuration.Members.Select(member =>
            new RaftMember(member.Id, peers.HostAndPortOf(member.Id) ?? member.Address))],
    };

    public void OnWhoLeads(IActorRef client)
    {
        node.Step(CheckLeadership.Instance);
        client.Tell(Reply);
        subscribers.Add(client, context.Now.Monotonic);
    }

    public void OnRoleChanged(RoleChange changed)
    {
        if (changed.From == changed.To) return;
        context.Log.Info("node {0}: {1} -> {2} in term {3}: {4}", context.Id, changed.From, changed.To, changed.Term,
            changed.Reason);
        context.Publish(new Events.RoleChanged(changed.From, changed.To, changed.Term, changed.Reason));
        if (changed.To == RaftRole.Leader) peers.ExpectAnswers(context.Now.Monotonic);
        // A client that learns of the next leader abandons its requests here, so the replies of earlier turns
        // must go out first.
        if (changed.From == RaftRole.Leader) context.Bundler.Run();
    }

    public void OnLeaderChanged(LeaderChange changed)
    {
        if (changed.Leader is not { } leader)
        {
            context.Log.Info("node {0}: no leader is known in term {1}", context.Id, changed.Term);
            context.Publish(new Events.LeaderChanged(null, changed.Term, null));
            return;
        }

        context.Log.Info("node {0}: node {1} leads term {2}", context.Id, leader, changed.Term);
        context.Publish(new Events.LeaderChanged(leader, changed.Term, peers.AddressOf(leader)));
        context.Metrics.Follows(changed.Term);
        foreach (var subscriber in subscribers.Take(context.Now.Monotonic))
            context.Bundler.TellNow(subscriber, Reply, context.Self);
    }
}
